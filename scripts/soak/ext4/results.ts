// Repeats a program on the simulated hosts, two steps in each second, with the faults that it has met on ext4.
import { mkdtempSync } from 'node:fs';
import { type FileSystemName, PAGE_BYTES } from '../../../src/simulation/disk-files.ts';
import type { Simulation } from '../../../src/simulation/simulation.ts';
import { runScripts } from '../../../test/helpers/file-scripts.ts';
import { temporaryFolder } from '../../../test/helpers/temporary-folder.ts';
import { isEvent, type Observed } from './programs.ts';

const SEPARATOR = '---';
const root = temporaryFolder((remove) => process.on('exit', remove));

function injectBefore({ call, result }: Observed['steps'][number], simulation: Simulation): void {
  const { disk } = simulation.nodeNamed('db');
  const [name, pages] = call.split(' ');
  if (name === 'fill') disk.freePages = Number(pages);
  if (name === 'free') disk.freePages = undefined;
  disk.hasShortWrites = !result.endsWith('ENOSPC');
  disk.syncErrors.clear();
  if (result.endsWith('EIO')) disk.syncErrors.add(() => true);
}

/**
 * Some calls that change nothing, such as a rejected append, make ext4 zero the rest of a file's last page again. Its next
 * sync can then fail, while the model has nothing to write.
 */
function agrees({ result, size }: Observed['steps'][number], simulated: string | undefined): boolean {
  return result === simulated || (result === 'sync: EIO' && simulated === '' && size % PAGE_BYTES !== 0);
}

/** Describes the first call whose result differs; undefined if there is none. */
export async function compareResults({ steps }: Observed, fileSystem: FileSystemName): Promise<string | undefined> {
  const calls = steps.map(({ call }) => `sleep 0.5; ${isEvent(call) ? '' : call}; print ${SEPARATOR}`);
  const script = ['mkdir files; chdir files', ...calls].join(';');
  const at = Object.fromEntries(
    steps.map((step, i) => [500 * i + 450, (simulation: Simulation) => injectBefore(step, simulation)]),
  );
  // Node hosts cache the files that they load by their paths.
  const folder = mkdtempSync(`${root}/`);
  for (const host of ['command', 'node'] as const) {
    if (host === 'node' && /allocate|reserve|punch/.test(script)) continue;
    const results = (await runScripts(host, [script], { fileSystem, at, folder })).lines.join('').split(SEPARATOR);
    const i = steps.findIndex((step, index) => !agrees(step, results[index]));
    if (i >= 0) return `${steps[i]!.call} gives [${steps[i]!.result}] on ext4, but [${results[i]}] with ${host}()`;
  }
  return undefined;
}
