import { fileURLToPath } from 'node:url';
import type { Signature } from '../../search/shrink/signature.ts';
import { runProcess } from '../../support/run-process.ts';
import type { ReplayDocument } from '../cases/replay.ts';

/**
 * Replays a case with `command`, the entry file of the CLI, in a new process. Returns true if the run is equal and
 * fails in the same way.
 *
 * @param module the file that exports the system, unless it is bundled
 * @throws Error when the process cannot be started, or ends without output. The message has its standard error.
 */
export async function reproducesInNewProcess(
  command: URL,
  path: string,
  signature: Signature,
  module?: string,
): Promise<boolean> {
  const args = [...process.execArgv, fileURLToPath(command), 'replay', path, '--json'];
  if (module !== undefined) args.push(`--module=${module}`);
  const { code, out, err } = await runProcess(process.execPath, args);
  if (out === '') throw new Error(`the replay of ${path} exited with ${code}: ${err}`);
  return isSameFailure(JSON.parse(out) as ReplayDocument, signature);
}

function isSameFailure({ isSameRun, results: [result] }: ReplayDocument, { guarantee, kind }: Signature): boolean {
  const anomalies = result?.guarantees.find(({ name }) => name === guarantee)?.anomalies ?? [];
  return isSameRun && anomalies.some((anomaly) => anomaly.kind === kind);
}
