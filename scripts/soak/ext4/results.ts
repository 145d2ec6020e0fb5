// Repeats a program on the simulated hosts, one step in each second, with the faults that it has met on ext4.
import type { FileSystemName } from '../../../src/simulation/files/disk-files.ts';
import type { Simulation } from '../../../src/simulation/simulation.ts';
import { runScripts } from '../../../test/helpers/file-scripts.ts';
import { temporaryFolder } from '../../../test/helpers/temporary-folder.ts';
import { isEvent, type Observed } from './programs.ts';

const SEPARATOR = '---';
const folder = temporaryFolder((remove) => process.on('exit', remove));

function injectBefore({ call, result }: Observed['steps'][number], simulation: Simulation): void {
  const { disk } = simulation.nodeNamed('db');
  const [name, pages] = call.split(' ');
  if (name === 'fill') disk.freePages = Number(pages);
  if (name === 'free') disk.freePages = undefined;
  disk.syncErrors.clear();
  if (result.endsWith('EIO')) disk.syncErrors.add(() => true);
}

/** Describes the first call whose result differs; undefined if there is none. */
export async function compareResults({ steps }: Observed, fileSystem: FileSystemName): Promise<string | undefined> {
  const calls = steps.map(({ call }) => `sleep 1; ${isEvent(call) ? '' : call}; print ${SEPARATOR}`);
  const script = ['mkdir files; chdir files', ...calls].join(';');
  const at = Object.fromEntries(steps.map((step, i) => [1000 * i + 900, (simulation: Simulation) => injectBefore(step, simulation)]));
  for (const host of ['command', 'node'] as const) {
    if (host === 'node' && /allocate|reserve|punch/.test(script)) continue;
    const results = (await runScripts(host, [script], { fileSystem, at, folder })).lines.join('').split(SEPARATOR);
    const i = steps.findIndex(({ result }, index) => result !== results[index]);
    if (i >= 0) return `${steps[i]!.call} gives [${steps[i]!.result}] on ext4, but [${results[i]}] with ${host}()`;
  }
  return undefined;
}
