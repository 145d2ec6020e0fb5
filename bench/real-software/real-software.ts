// Searches for publicly reported bugs in the last version that has each and in the first that does not, and tests current
// releases. Exits with 1 if a verdict differs from the recorded one; --write records the results instead.
// Needs Linux, perf, a build, Redis, PostgreSQL and the installers that the entries name. The temporary folders keep the reports.
// Run: npm run bench -- real-software [PROJECT[/ENTRY]…] [--only bad|good|release] [--capcheck CHECKOUT] [--install-only] [--no-shrink] [--write]
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { UnknownNameError } from '../../src/support/unknown-name-error.ts';
import { type Entry, idOf, readEntries, readResult, writeResult } from './entries.ts';
import { install } from './install.ts';
import { search } from './search.ts';

const KINDS = ['bad', 'good', 'release'];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string' },
    capcheck: { type: 'string', default: '.' },
    'install-only': { type: 'boolean', default: false },
    'no-shrink': { type: 'boolean', default: false },
    write: { type: 'boolean', default: false },
  },
});
if (values.only !== undefined && !KINDS.includes(values.only))
  throw new UnknownNameError('kind of version', values.only, KINDS);
const capcheck = resolve(values.capcheck);
const entries = readEntries();

function select(name: string): Entry[] {
  const selected = entries.filter((entry) => name === entry.folder || name === idOf(entry));
  if (selected.length === 0) throw new UnknownNameError('entry', name, entries.map(idOf));
  return selected;
}

async function measure(entry: Entry, version: string): Promise<void> {
  const installation = install(entry, version, capcheck);
  console.log(`  in ${installation.cwd}`);
  if (values['install-only']) return;
  const result = await search(entry, installation, capcheck, !values['no-shrink']);
  console.log(`  ${result.verdict}: ${result.runs} runs, ${result.cpuSeconds} CPU seconds`);
  // Without shrinking, the size of the recorded case stays.
  const shrunk = result.verdict === 'violated' && readResult(entry, version)?.shrunk;
  if (values.write) writeResult(entry, version, { ...result, ...(shrunk && !result.shrunk && { shrunk }) });
  const recorded = readResult(entry, version)?.verdict ?? 'none';
  if (result.verdict !== recorded) throw new Error(`the recorded verdict is ${recorded}`);
}

const searches = (positionals.length > 0 ? positionals.flatMap(select) : entries).flatMap((entry) =>
  Object.entries<string>('release' in entry ? { release: entry.release } : { bad: entry.bad, good: entry.good })
    .filter(([kind]) => kind === (values.only ?? kind))
    .map(([kind, version]) => ({ entry, kind, version })),
);
if (searches.length === 0) throw new Error(`no selected entry has a version for --only ${values.only}`);

for (const { entry, kind, version } of searches) {
  console.log(`${idOf(entry)} ${version} (${kind})`);
  await measure(entry, version).catch((error: unknown) => {
    console.error(`  ${String(error)}`);
    process.exitCode = 1;
  });
}
