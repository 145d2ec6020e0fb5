// Whatever a table calls its columns and words, neither the first command nor an only suggestion gives a wrong verdict.
import { expect, test } from 'vitest';
import { jsonLinesOf } from '../helpers/calls.ts';
import { checkContent } from '../helpers/check-content.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

type Row = Record<string, unknown>;

/** One of the usual names, or nonsense. */
function nameFrom(random: Random, ...usual: readonly string[]): string {
  if (random.chance(60)) return random.pick(usual);
  return Array.from({ length: 3 }, () => random.pick('bdgklmz'.split('')) + random.pick('aiou'.split(''))).join('');
}

function csvOf(rows: readonly Row[]): string {
  const cellOf = (cell: unknown) =>
    typeof cell === 'object' && cell !== null ? `"${JSON.stringify(cell)}"` : ((cell as string | number | null) ?? '');
  return [Object.keys(rows[0]!), ...rows.map(Object.values)].map((cells) => `${cells.map(cellOf).join()}\n`).join('');
}

/** Returns whether some command gave the verdict. */
async function expectNoWrongVerdict(table: string, flags: readonly string[], expected: number): Promise<boolean> {
  const first = await checkContent('h.csv', table, ...flags);
  const text = first.out + first.err;
  expect([expected, 2, 254], table + text).toContain(first.code);
  const codes = [];
  for (const [, line] of text.matchAll(/try: npx capcheck check \S+ (.*)/g)) {
    const words = line!.match(/'[^']*'|\S+/g)!.map((word) => word.replaceAll("'", ''));
    codes.push((await checkContent('h.csv', table, ...words)).code);
  }
  expect(codes, table + text).not.toContain(254);
  if (codes.length === 1) expect([expected, 2], table + text).toContain(codes[0]);
  return first.code === expected || codes.includes(expected);
}

test.for(['register', 'set', 'counter', 'fifo-queue'])('calls of a %s', async (spec) => {
  const { subject } = subjects.find((one) => one.spec === spec)!;
  const decided = [];
  for (const seed of seeds(scaled(300))) {
    const random = new Random(seed);
    const history = randomHistory(subject, { operations: 16, clients: 3, unknown: 8, failing: 8, wrong: 4 }, seed);
    const lines = jsonLinesOf(history.operations.map((entry) => ({ ...entry, time: undefined })));
    const { code } = await checkContent('h.jsonl', lines, '--spec', spec);
    const name = (...usual: string[]) => nameFrom(random, ...usual);
    const [call, end, client, op] = [
      name('call', 'start'),
      name('return', 'end'),
      name('process', 'worker'),
      name('f', 'op'),
    ];
    const [value, result, outcome] = [name('value', 'arg'), name('result', 'got'), name('status', 'state', 'type')];
    const words = { ok: name('OK', '200', 'fine'), fail: name('FAILED', '409', 'busy'), info: name('TIMEOUT', '504') };
    const fs = new Map<string, string>();
    const rows = history.invocations.map(({ invoke, completion, outcome: ended }) => ({
      [call]: 1_800_000_000_000 + invoke.index,
      [end]: completion && 1_800_000_000_000 + completion.index,
      [client]: `c${invoke.process}`,
      [op]: fs.getOrInsertComputed(invoke.f, (f) => name(f, f.toUpperCase())),
      [value]: invoke.value,
      [result]:
        ended === 'ok' && JSON.stringify(completion!.value) !== JSON.stringify(invoke.value) ? completion!.value : null,
      [outcome]: words[ended],
    }));
    if (code < 2) decided.push(await expectNoWrongVerdict(csvOf(rows), ['--spec', spec], code));
  }
  expect(decided.filter(Boolean).length).toBeGreaterThan(decided.length / 3);
});

test('stored charges', async () => {
  const decided = [];
  for (const seed of seeds(scaled(300))) {
    const random = new Random(seed);
    const name = (...usual: string[]) => nameFrom(random, ...usual);
    const [order, amount, status] = [
      random.pick(['order', 'order_id', 'invoice']),
      name('amount', 'total'),
      name('status', 'paid'),
    ];
    const [paid, unpaid] =
      status === 'paid' || random.chance(30) ? [true, false] : [name('paid', 'SETTLED'), name('void', 'expired')];
    const rows = Array.from({ length: 10 }, (_, i) => ({ i: random.chance(15) ? 0 : i, isPaid: random.chance(70) }));
    const made = rows.filter(({ isPaid }) => isPaid).map(({ i }) => i);
    const table = csvOf(
      rows.map(({ i, isPaid }, id) => ({ id, [order]: `o${i}`, [amount]: 5 + i, [status]: isPaid ? paid : unpaid })),
    );
    const expected = Number(new Set(made).size < made.length);
    if (made.length > 0)
      decided.push(await expectNoWrongVerdict(table, ['-w', 'payments', '--rows', 'charges'], expected));
  }
  expect(decided.filter(Boolean).length).toBeGreaterThan(decided.length / 3);
});
