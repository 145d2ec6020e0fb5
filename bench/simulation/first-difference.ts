// Plants listed bugs in a copy of the checkout, and finds, shrinks and explains each as a user would. Prints where the
// faulty function is among those that `explain --against` names, for two references: the correct code, and a reformatted
// copy of it, in which every function looks changed.
// Run: npm run bench -- first-difference [COUNT]
import { createHash } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { LISTED_BUGS, mutantOf, titleOf } from '../../scripts/mutation/listed-bugs.ts';
import type { Explanation } from '../../src/search/explain/explanation.ts';
import { functionAt } from '../../src/search/explain/source-code.ts';
import { runCapcheck } from '../support/run-capcheck.ts';

const COUNT = Number(process.argv[2] ?? 20);
/** Detections in 100 runs. Rarer bugs would spend the time on the search. */
const MIN_RATE = 15;
const MAX_PER_SYSTEM = 2;
const BUILD_INPUTS = [
  'src',
  'scripts',
  'vendor',
  'histories/schema',
  'package.json',
  'tsconfig.json',
  'tsconfig.base.json',
];

const rows = readFileSync('scripts/mutation/listed-bugs/results.md', 'utf8')
  .split('\n')
  .map((row) => row.split('|').map((cell) => cell.trim()));
const rates = new Map(rows.map((cells) => [cells[1], Number(cells[4])]));
const hashOf = (text: string): string => createHash('sha1').update(text).digest('hex');
const pool = LISTED_BUGS.filter((bug) => 'file' in bug)
  .filter((bug) => rates.get(titleOf(bug))! >= MIN_RATE)
  .sort((a, b) => (hashOf(a.bug) < hashOf(b.bug) ? -1 : 1));
const bySystem = Map.groupBy(pool, ({ system }) => system);
const bugs = pool.filter((bug) => bySystem.get(bug.system)!.indexOf(bug) < MAX_PER_SYSTEM).slice(0, COUNT);

const folder = mkdtempSync(join(tmpdir(), 'capcheck-bench-'));
const [checkout, reformatted] = [join(folder, 'checkout'), join(folder, 'reformatted')];
for (const path of [...BUILD_INPUTS, 'dist']) cpSync(path, join(checkout, path), { recursive: true });
cpSync('src/models', reformatted, { recursive: true });
symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
symlinkSync(resolve('node_modules'), join(checkout, 'node_modules'));
for (const path of readdirSync(reformatted, { recursive: true, encoding: 'utf8' }).filter((one) => one.endsWith('.ts')))
  writeFileSync(join(reformatted, path), readFileSync(join(reformatted, path), 'utf8').replaceAll('\n', ' \n'));

/** The positions of the faulty function and of its file among the suspects, from 1; 0 if absent. */
async function ranksAgainst(reference: string, caseFile: string, file: string, name?: string): Promise<number[]> {
  const effort = ['--futures', '1', '--rerun-steps', '2'];
  const { document } = await runCapcheck(checkout, ['explain', caseFile, '--against', reference, ...effort], {
    cwd: checkout,
  });
  const { comparison } = document as Explanation;
  const suspects = comparison?.kind === 'differs' ? comparison.suspects : [];
  const inFile = suspects.map(({ place }) => place.startsWith(`${file}:`));
  return [suspects.findIndex((one, i) => inFile[i] && one.name === name) + 1, inFile.indexOf(true) + 1];
}

const table: number[][] = [];
try {
  console.log(
    '| bug | function | file | function, reformatted | file, reformatted |\n| --- | ---: | ---: | ---: | ---: |',
  );
  for (const bug of bugs) {
    const { file, line, start, end, text } = mutantOf(bug);
    const correct = readFileSync(file, 'utf8');
    writeFileSync(join(checkout, file), correct.slice(0, start) + text + correct.slice(end));
    const out = mkdtempSync(join(folder, 'report-'));
    await runCapcheck(checkout, ['run', bug.system, '--bail', '--out', out], { cwd: checkout });
    const cases = readdirSync(join(out, 'cases')).sort();
    const caseFile = join(out, 'cases', cases.find((name) => name.endsWith('.shrunk.json')) ?? cases[0]!);
    // A constant is in no function, so it counts as a miss.
    const name = functionAt({ file: resolve(file), line })?.name;
    const ranks = [
      ...(await ranksAgainst(resolve('.'), caseFile, file, name)),
      ...(await ranksAgainst(reformatted, caseFile, file, name)),
    ];
    table.push(ranks);
    console.log(`| ${titleOf(bug)} | ${ranks.map((rank) => rank || '–').join(' | ')} |`);
    writeFileSync(join(checkout, file), correct);
  }
  const totals = [0, 1, 2, 3].map((column) => table.filter((ranks) => ranks[column]! > 0).length);
  console.log(`| among the first five, of ${table.length} | ${totals.join(' | ')} |`);
} finally {
  rmSync(folder, { recursive: true });
}
