// One table of tests: each kind of claim through each door, correct and with one bug. The programs are in
// test/fixtures/table.
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runBuiltCli } from './run-built-cli.ts';
import { requirePrograms } from './run-variant.ts';
import { temporaryFolder } from './temporary-folder.ts';

const FILE = fileURLToPath(new URL('../fixtures/table/tests.ts', import.meta.url));

/** The guarantee that finds each service's bug, and the same for a model with a bug of that kind. */
const ROWS = {
  register: { guarantee: 'linearizable', model: ['dynamodb', 'consistent-read-at-follower', 'linearizable-regions'] },
  set: { guarantee: 'set-full', model: ['dynamo', 'no-anti-entropy', 'convergence'] },
  payments: { guarantee: 'charged-once', model: ['stripe', 'no-recovery-points', 'exactly-once-charge'] },
  transactions: { guarantee: 'external-consistency', model: ['spanner', 'no-commit-wait', 'external-consistency'] },
} as const;

const COLUMNS = ['model', 'node', 'maelstrom-typescript', 'maelstrom-python', 'command'] as const;

type Cell = readonly [row: keyof typeof ROWS, column: (typeof COLUMNS)[number]];

/** A cell takes several seconds, so only these run for each change. */
export const MAIN_CELLS: readonly Cell[] = [
  ['payments', 'maelstrom-typescript'],
  ['transactions', 'node'],
  ['transactions', 'maelstrom-python'],
];

export const OTHER_CELLS: readonly Cell[] = (Object.keys(ROWS) as Cell[0][])
  .flatMap((row) => COLUMNS.map((column): Cell => [row, column]))
  .filter((cell) => !MAIN_CELLS.some((main) => main.join() === cell.join()));

/** Enough for every bug. The search stops at the first failure. */
const BUG_RUNS = 200;

/** @param correctRuns the number of runs in which a correct system must exercise its guarantee, and keep all others */
export function testCells(
  cells: readonly Cell[],
  correctRuns: (column: Cell[1]) => number,
  flags: readonly string[] = [],
): void {
  for (const [row, column] of cells)
    test.for(['correct', 'bug'] as const)(`${row} as ${column}: %s`, async (variant, context) => {
      if (column === 'maelstrom-python' || column === 'command') requirePrograms(context, ['python3'], 'run');
      const hasBug = variant === 'bug';
      const [model, modelBug, modelGuarantee] = ROWS[row].model;
      const guarantee = column === 'model' ? modelGuarantee : ROWS[row].guarantee;
      // A model's invariants would find its bug first, so ask for the guarantee alone.
      const subject =
        column === 'model'
          ? [model, ...(hasBug ? ['--variant', modelBug, '--guarantee', guarantee] : [])]
          : [FILE, '--variant', `${row}-${column}-${variant}`];
      const search = [
        '--seeds',
        `1..${hasBug ? BUG_RUNS : correctRuns(column)}`,
        '--bail',
        '--no-shrink',
        '--workers',
        '1',
      ];
      const { code, out, err } = await runBuiltCli(['run', ...subject, ...search, '--verbose', ...flags], {
        cwd: temporaryFolder(context.onTestFinished),
        signal: context.signal,
      });
      expect(err + out).toMatch(new RegExp(`${guarantee}\\S* +${hasBug ? 'violated' : 'holds'}`));
      expect(code, out).toBe(hasBug ? 1 : 0);
    });
}
