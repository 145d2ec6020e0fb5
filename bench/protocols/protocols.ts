// The CPU time that a default search takes to find published protocol bugs, as whole processes with one worker. A miss
// counts as two minutes. With --against, an earlier build searches for the same bugs. Each of --repeat searches has other seeds.
//
// BUGS is a JSON list of { file, variant }, whose files are in its folder. Default: the eight bugs in models/.
// Run: npm run bench -- protocols [BUGS] [--against COMMIT|CHECKOUT] [--repeat N]
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildCommit, HERE } from '../support/build-commit.ts';
import { runCapcheck } from '../support/run-capcheck.ts';

const MISS_SECONDS = 120;

interface Bug {
  readonly file: string;
  readonly variant: string;
}

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { against: { type: 'string' }, repeat: { type: 'string', default: '1' } },
});
const [list = join(HERE, 'bench/protocols/models/bugs.json')] = positionals;
const bugs = JSON.parse(readFileSync(list, 'utf8')) as readonly Bug[];

/** A module in which the bug is part of the system itself. The name of a system seeds its plans. */
function moduleOf({ file, variant }: Bug, round: number): string {
  return `import { defineSystem } from 'capcheck';
import * as exported from './${file}';
const systems = exported.systems ?? [exported.default];
const { name, definition, mechanismsOf } = systems.find(({ variants }) => variants.some(({ name }) => name === '${variant}'));
const mechanisms = mechanismsOf('${variant}');
export default defineSystem({ ...definition, name: name + '${round === 0 ? '' : `-${round}`}', variants: [], mechanisms });
`;
}

/** The CPU seconds until the first violation; undefined for a miss. */
async function find(checkout: string, bug: Bug, round: number): Promise<number | undefined> {
  // A model can import 'capcheck' only from inside the package.
  mkdirSync(join(checkout, 'reports'), { recursive: true });
  const folder = mkdtempSync(join(checkout, 'reports/protocols-'));
  try {
    cpSync(dirname(list), folder, { recursive: true });
    writeFileSync(join(folder, 'bug.ts'), moduleOf(bug, round));
    const args = ['run', 'bug.ts', '--bail', '--no-shrink'];
    const { document, cpuSeconds } = await runCapcheck(checkout, args, { cwd: folder, maxSeconds: MISS_SECONDS });
    return (document as { verdict: string }).verdict === 'violated' ? cpuSeconds : undefined;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const scratch = mkdtempSync(join(tmpdir(), 'capcheck-protocols-'));
try {
  const checkouts = [HERE];
  if (values.against !== undefined) {
    const isBuilt = existsSync(join(values.against, 'dist'));
    if (!isBuilt) buildCommit(values.against, scratch);
    checkouts.push(isBuilt ? resolve(values.against) : scratch);
  }
  const printRow = (name: string, cells: readonly string[]): void =>
    console.log(name.padEnd(44) + cells.map((cell) => cell.padStart(12)).join(''));
  printRow('', ['this build', 'earlier'].slice(0, checkouts.length));
  const results: (number | undefined)[][] = [];
  const rounds = Array.from({ length: Number(values.repeat) }, (_, round) => round);
  for (const { bug, round } of rounds.flatMap((one) => bugs.map((each) => ({ bug: each, round: one })))) {
    // The builds run at the same time, so that noise affects them equally.
    const row = await Promise.all(checkouts.map((checkout) => find(checkout, bug, round)));
    results.push(row);
    printRow(
      `${bug.file} ${bug.variant}`,
      row.map((seconds) => (seconds === undefined ? 'missed' : `${seconds.toFixed(1)} s`)),
    );
  }
  const columns = checkouts.map((_, i) => results.map((row) => row[i]));
  // A geometric mean weighs a quick bug as much as a slow one.
  const means = columns.map((times) =>
    times.reduce<number>((product, seconds) => product * (seconds ?? MISS_SECONDS) ** (1 / times.length), 1),
  );
  printRow(
    'found',
    columns.map((times) => `${times.filter(Boolean).length} of ${results.length}`),
  );
  printRow(
    'geometric mean',
    means.map((seconds) => `${seconds.toFixed(1)} s`),
  );
  if (means.length > 1) console.log(`The earlier build takes ${(means[1]! / means[0]!).toFixed(1)} times as long.`);
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
