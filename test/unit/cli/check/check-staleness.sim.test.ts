import { expect, test } from 'vitest';
import { drawPlan, simulate } from '../../../helpers/bundled.ts';
import { checkContent, linesOf } from '../../../helpers/check-content.ts';

/** The writer of 1, 2 and 3 reads 1, three lines after the end of the second write. */
const UNTIMED = linesOf(
  ...[1, 2, 3].flatMap((value) => [`0 invoke write ${value}`, `0 ok write ${value}`]),
  '0 invoke read',
  '0 ok read 1',
);
/** With a second between two lines. */
const TIMED = UNTIMED.split('\n')
  .map((line, i) => line.replace('{', `{"time":${i * 1e9},`))
  .join('\n');

test.each([
  ['1', 1, 'at least 2 versions behind'],
  ['2', 0, 'holds'],
  ['3', 2, 'vacuous'],
  ['2.5s', 1, 'had taken effect 3 s before'],
  ['3s', 0, 'holds'],
  ['soon', 254, 'expected a duration'],
])('--max-staleness %s exits with %i', async (bound, expected, words) => {
  const { code, out, err } = await checkContent('lag.jsonl', TIMED, '--max-staleness', bound);
  expect(out + err).toContain(words);
  expect(code).toBe(expected);
});

test('a time bound requires timestamps', async () => {
  expect((await checkContent('lag.jsonl', UNTIMED, '--max-staleness', '1s')).err).toContain('has no timestamps');
});

test('--workload session-guarantees names the guarantee that is broken', async () => {
  expect((await checkContent('lag.jsonl', UNTIMED, '--workload', 'session-guarantees')).out).toContain(
    'read-your-writes: violated',
  );
});

/** A single client exercises only these. */
const SESSIONS = [
  '--workload=session-guarantees',
  ...['read-your-writes', 'monotonic-reads', 'no-phantom-values'].map((name) => `--guarantee=${name}`),
];

const write = (value: number, outcome = 'ok'): string[] => [`0 invoke write ${value}`, `0 ${outcome} write ${value}`];
const reads = (...values: unknown[]): string[] =>
  values.flatMap((value) => ['0 invoke read', `0 ok read ${String(value)}`]);

test.each([
  ['back to an initial 0', 1, [...write(1), ...reads(1, 0)]],
  ['of a failed write', 1, [...write(1), ...write(2, 'fail'), ...reads(2)]],
  ['back from a write of unknown outcome', 1, [...write(1), ...write(2, 'info'), ...reads(2, 1)]],
  ['to and fro between overlapping writes', 1, ['1 invoke write 2', ...write(1), '1 ok write 2', ...reads(1, 2, 1)]],
  ['back after a timeout', 1, [...write(1), ...reads(1), '0 invoke read', '0 info read', ...reads(null)]],
  ['without a write of unknown outcome', 0, [...write(1), ...write(2, 'info'), ...reads(1, 1)]],
])('reads %s exit with %i', async (_, code, lines) => {
  for (const flags of [SESSIONS, ['--max-staleness', '0']])
    expect(await checkContent('h.jsonl', linesOf(...lines), ...flags)).toMatchObject({ code });
});

test('an initial 0 that is written later needs --initial', async () => {
  const history = linesOf(...reads(0), ...write(1), ...reads(1), ...write(0), ...reads(0));
  for (const flags of [SESSIONS, ['--max-staleness', '0']]) {
    expect(await checkContent('h.jsonl', history, ...flags, '--initial', '0')).toMatchObject({ code: 0 });
    expect((await checkContent('h.jsonl', history, ...flags)).out).toContain('set it with --initial');
  }
});

test.each([
  ['dynamodb', null, ['get', 'read', 'write', 'cas', 'delete'].flatMap((f) => ['--only', f])],
  ['evcache', 'as-shipped', ['--cache']],
])('histories of %s are checked, and in partitions some are stale', async (system, variant, options) => {
  for (const flags of [SESSIONS, ['--max-staleness', '0']]) {
    const codes = new Set<number>();
    for (let seed = 1; seed <= 40 && !codes.has(1); seed++) {
      const request = {
        system,
        variant,
        seed,
        preset: 'split-brain',
        outsideFaultModel: null,
        operations: 200,
      } as const;
      const lines = simulate(drawPlan(request)).history.operations.map((line) => JSON.stringify(line));
      const { code, err } = await checkContent('run.jsonl', lines.join('\n'), ...flags, ...options);
      expect(err).toBe('');
      codes.add(code);
    }
    expect(codes).toContain(1);
  }
});

test('a miss is stale unless the store is a cache', async () => {
  const content = linesOf(...write(1), ...reads(1, 1, null));
  for (const flags of [SESSIONS, ['--max-staleness', '0']]) {
    expect(await checkContent('h.jsonl', content, ...flags)).toMatchObject({ code: 1 });
    expect(await checkContent('h.jsonl', content, ...flags, '--cache')).toMatchObject({ code: 0 });
  }
});
