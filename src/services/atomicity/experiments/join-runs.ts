import type { RunOutput } from '../../../definition/run.ts';
import { History } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';

/**
 * Combines several runs into one by concatenating their histories.
 *
 * @param label distinguishes their logs, as in `api.copy-2`
 */
export function joinRuns(runs: readonly RunOutput[], label: 'copy' | 'shard'): RunOutput {
  const operations: Operation[] = [];
  for (const { history } of runs) {
    const startTime = operations.at(-1)?.time ?? 0;
    const firstProcess = operations.reduce(
      (max, { process }) => (typeof process === 'number' ? Math.max(max, process + 1) : max),
      0,
    );
    for (const entry of history.operations) {
      const process = typeof entry.process === 'number' ? firstProcess + entry.process : entry.process;
      operations.push({ ...entry, process, index: operations.length, time: startTime + entry.time });
    }
  }
  const endings = runs.flatMap(({ ending }) => ending ?? []);
  const ending = endings.find(({ type }) => type !== 'stopped') ?? endings[0];
  const { isSimulated, engines, environment } = runs[0]!;
  return {
    history: new History(operations),
    output: runs.flatMap(({ output = [] }, i) =>
      output.map((line) => ({ ...line, node: `${line.node}.${label}-${i + 1}` })),
    ),
    ...(ending && { ending }),
    ...(isSimulated && { isSimulated }),
    ...(engines && { engines }),
    ...(environment && { environment }),
  };
}
