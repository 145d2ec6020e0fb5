import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { checkContent } from '../../../helpers/check-content.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../fixtures/histories/${name}`, import.meta.url));

const EVENTS = [
  '"process":0,"type":"invoke","f":"write","value":1',
  '"process":0,"type":"ok","f":"write","value":1',
  '"process":0,"type":"invoke","f":"write","value":2',
  '"process":0,"type":"ok","f":"write","value":2',
  '"process":1,"type":"invoke","f":"read","value":null',
  '"process":1,"type":"ok","f":"read","value":1',
];

/** A read that begins two steps after its value was overwritten. */
function staleByTwoSteps(timeOf: (step: number) => number | bigint): string {
  return EVENTS.map((event, i) => `{"time":${timeOf(2 * i)},${event}}\n`).join('');
}

const checkStaleness = (content: string, bound: string, ...flags: readonly string[]) =>
  checkContent('h.jsonl', content, '--max-staleness', bound, ...flags);

/** With steps of 1 ms, the read violates a bound of 1 ms and respects one of 3 ms. */
async function expectStepsOfOneMillisecond(content: string, ...flags: readonly string[]): Promise<string> {
  const [tight, loose] = [
    await checkStaleness(content, '1ms', ...flags),
    await checkStaleness(content, '3ms', ...flags),
  ];
  expect([tight.code, loose.code]).toEqual([1, 0]);
  return loose.out;
}

const FIRST_TRY = (unit: string): unknown => expect.stringMatching(`meant:\\n.* --time-unit ${unit}\\n`);

const [MINUTE, DAY] = [60, 86_400];

test.each([0, 1.5, 10 * MINUTE, 20 * MINUTE, 29 * MINUTE, 120 * MINUTE, 12 * DAY, 20 * DAY, 50 * DAY, 120 * DAY, -DAY])(
  'nanoseconds of a monotonic clock that shows %d s',
  async (uptime) => {
    const content = staleByTwoSteps((step) => BigInt(uptime * 1000 + step) * 1_000_000n);
    await expectStepsOfOneMillisecond(content, '--time-unit', 'ns');
    // Only times that count from the start of the run follow Jepsen's convention.
    const { code, out } = await checkStaleness(content, '3ms');
    expect([code, out]).toEqual(uptime >= 0 && uptime <= 10 * MINUTE ? [0, expect.anything()] : [2, FIRST_TRY('ns')]);
  },
);

const NOW = 1_714_731_015;

test.each<readonly [clock: string, timeOf: (step: number) => number, unit: string]>([
  ['Date.now()', (step) => NOW * 1000 + step, 'milliseconds'],
  ['performance.timeOrigin + performance.now()', (step) => NOW * 1000 + 0.25 + step, 'milliseconds'],
  ['time.time()', (step) => NOW + step / 1000, 'seconds'],
])('the unit of %s is inferred and printed', async (_, timeOf, unit) => {
  expect(await expectStepsOfOneMillisecond(staleByTwoSteps(timeOf))).toContain(`assumed: times are in ${unit};`);
});

test.each<readonly [clock: string, timeOf: (step: number) => number, unit: string]>([
  ['performance.now()', (step) => 35.25 + step, 'ms'],
  ['UnixMicro()', (step) => NOW * 1e6 + step * 1000, 'us'],
  ['time.monotonic()', (step) => 1200 + step / 1000, 's'],
])('the unit of %s has rivals, so it is suggested and decides nothing', async (_, timeOf, unit) => {
  const content = staleByTwoSteps(timeOf);
  const results = [await checkStaleness(content, '1ms'), await checkStaleness(content, '3ms')];
  expect(results).toContainEqual(expect.objectContaining({ code: 2, out: FIRST_TRY(unit) }));
  await expectStepsOfOneMillisecond(content, '--time-unit', unit);
});

test('whole seconds since 1970 are inferred', async () => {
  const content = staleByTwoSteps((step) => NOW + step);
  expect(await checkStaleness(content, '500ms')).toMatchObject({ code: 1 });
  expect(await checkStaleness(content, '3s')).toMatchObject({ code: 0 });
});

test.each<readonly [unit: string, timeOf: (step: number) => number]>([
  ['ms', (step) => 10 + step],
  ['us', (step) => step * 1000],
  ['s', (step) => step / 1000],
  ['ns', (step) => NOW * 1e6 + step * 1e6],
])('--time-unit %s replaces the inference', async (unit, timeOf) => {
  expect(await expectStepsOfOneMillisecond(staleByTwoSteps(timeOf), '--time-unit', unit)).not.toContain('times are in');
});

test('--time-unit applies to mapped calls and returns', async () => {
  const calls = [1, 2].map((value) => ({ process: 0, f: 'write', value, from: value * 2, to: value * 2 + 1 }));
  const content = JSON.stringify([...calls, { process: 1, f: 'read', result: 1, from: 7, to: 8 }]);
  await expectStepsOfOneMillisecond(content, '--map', 'from=call,to=return', '--time-unit', 'ms');
});

test('a field named time inside a value does not affect the unit', async () => {
  const fault = '{"time":0,"process":"nemesis","type":"info","f":"bump","value":{"time":1.5}}\n';
  await expectStepsOfOneMillisecond(fault + staleByTwoSteps((step) => step * 1e6));
});

test('a monotonic clock after 20 minutes: a long history gets a verdict, and a short one the right verdict', async () => {
  const long = await runCliHere('check', fixture('monotonic-20min-long.jsonl'), '--spec', 'register', '--independent');
  expect(long.code).toBe(1);
  expect(long.out).toContain('0.005 s');
  const short = await runCliHere(
    'check',
    fixture('monotonic-20min-short.jsonl'),
    '--max-staleness',
    '500ms',
    '--time-unit',
    'ns',
  );
  expect(short.code).toBe(0);
});

test("the unit is printed unless the times look like Jepsen's", async () => {
  const assumed = async (timeOf: (step: number) => number): Promise<unknown> => {
    const { out } = await checkContent('h.jsonl', staleByTwoSteps(timeOf), '--spec', 'register', '--json');
    return (JSON.parse(out) as { results: { assumed?: unknown }[] }).results[0]!.assumed;
  };
  expect(await assumed((step) => 2e9 + step * 1e5)).toBeUndefined();
  for (const timeOf of [(step: number) => step * 5, (step: number) => 5e12 + step * 1e5])
    expect(await assumed(timeOf)).toMatchObject([{ text: 'times are in nanoseconds; if not, set --time-unit' }]);
});

test.each([
  ['h.jsonl', '', ['--time-unit', 'minutes'], 'minutes'],
  [
    'h.jsonl',
    '',
    ['--time-unit', 'ms', '--no-renumber'],
    'cannot be used with --map, --rename, --time-unit, --date-order or --sort',
  ],
  ['h.txt', '0\t:invoke\t:read\tnil\n', ['--time-unit', 'ms'], 'does not apply to the format jepsen-text'],
])('a time unit that cannot be applied is an error: %s %j %j', async (name, content, flags, message) => {
  const { code, err } = await checkContent(name, content, '--spec', 'register', ...flags);
  expect(code).toBe(254);
  expect(err).toContain(message);
});
