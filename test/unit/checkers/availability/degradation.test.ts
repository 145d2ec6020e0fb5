import { describe, expect, test } from 'vitest';
import {
  binomialTail,
  boundsRule,
  type OutcomeBounds,
  whyDegraded,
} from '../../../../src/checkers/availability/degradation.ts';
import { addOutcomes, tallyOutcomes } from '../../../../src/checkers/availability/outcome-counts.ts';
import { Cluster } from '../../../../src/checkers/core/cluster/cluster.ts';
import type { Declarations } from '../../../../src/history/declarations.ts';
import type { History } from '../../../../src/history/history.ts';
import { checkOptions } from '../../../../src/support/options.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { Recording } from '../../../helpers/recording.ts';

const ALONE = { grudge: { s1: ['s2', 's3'], s2: ['s1'], s3: ['s1'] } };
const OPERATIONS: Declarations = { put: { access: 'write', requires: 'any-server', rejections: ['sold out'] } };
const COMPLETIONS = {
  '+': ['ok', {}],
  '~': ['ok', { isDegraded: true }],
  '-': ['fail', { error: 'sold out' }],
  '?': ['fail', { error: 'timeout' }],
} as const;

/** A run with one request of s1's client for each of the `COMPLETIONS`. From `[` to `]`, s1 is cut off. A step
 * that follows `>` is a request of s2's client. */
function runOf(script: string): History {
  const recording = new Recording().declare(OPERATIONS);
  for (const [i, step] of script.split('').entries())
    if (step === '[') recording.start('partition', 1, ALONE);
    else if (step === ']') recording.stop('partition', 1);
    else if (step !== '>') {
      const client = script[i - 1] === '>' ? 1 : 0;
      const [type, extra] = COMPLETIONS[step as keyof typeof COMPLETIONS];
      recording.invoke(client, 'put', ['x', 1]).complete(client, type, undefined, extra);
    }
  return recording.history();
}

function doubtAbout(scripts: readonly string[], bounds?: OutcomeBounds): string | undefined {
  const counts = scripts.map(runOf).flatMap((history) => tallyOutcomes(history, Cluster.of(history)!, new Set()));
  return whyDegraded(addOutcomes(counts), OPERATIONS, bounds);
}

const times = (count: number, script: string): readonly string[] => Array.from({ length: count }, () => script);

test('a common rejection that doubles on a minority side needs a bound, and the message has it', () => {
  expect(doubtAbout(times(20, '++-++[+-+-+]++-++'))).toBe(
    'put was rejected with "sold out" in 40 of 100 requests on a minority side, but in 40 of 200 requests without faults. ' +
      'If the design intends that, declare maxPercentInFaults: { put: { "sold out": 40 } }',
  );
});

test.each([
  ['fallbacks appear in a few requests', times(20, '+++++[++~++]')],
  ['fallbacks outlast the fault', times(20, '+++++[++~++]++~++')],
  ['rejections begin with a fault that never ends', times(20, '+++++[++-++')],
  ['rejections never end, and runs without faults have none', [...times(20, '+++[---]---'), '+++++++++']],
  ['a shop also says "sold out" early, when it is cut off', times(20, '+++[--+]+++---')],
  ['a shop that is selling out rejects more on the minority side', times(20, '+++[->+->+->+]---++')],
  ['the only run leaves no doubt', [`${'+'.repeat(20)}[${'-'.repeat(15)}+]${'+'.repeat(20)}`]],
])('there is a doubt if %s', (_, scripts) => {
  expect(doubtAbout(scripts)).toContain('maxPercentInFaults');
});

test.each([
  ['rejections are as common without faults', times(50, '+-+[-++]++-')],
  ['a shop sells out during the fault', [...times(50, '++++[++--]----'), '++++++------']],
  ['rejections are common only early in a run', times(50, '----[--++]++++')],
  ['a few runs have a few more', times(3, '+++[+-+]+++')],
  ['one of many runs has a long burst', [`${'+'.repeat(50)}[${'-'.repeat(50)}`, ...times(39, '++[++')]],
])('there is no doubt if %s', (_, scripts) => {
  expect(doubtAbout(scripts)).toBeUndefined();
});

test('stray failures that only faults cause need a bound too', () => {
  const quorum: Declarations = { put: { access: 'write', requires: 'quorum' } };
  const history = runOf('++++[++?+');
  const owed = new Set(history.invocations.slice(4));
  const counts = addOutcomes(times(20, '').flatMap(() => tallyOutcomes(history, Cluster.of(history)!, owed)));
  expect(whyDegraded(counts, quorum)).toMatch(/^put went unanswered in 20 of 80 requests after the failover time/);
  expect(whyDegraded(counts, quorum, { put: { unanswered: 25 } })).toBeUndefined();
});

describe('a bound', () => {
  const RUNS = times(40, '+++++[+-~-+]+++++');

  test('settles only the outcome that it names', () => {
    expect(doubtAbout(RUNS, { put: { 'sold out': 40 } })).toMatch(/{ put: { "sold out": 40, fallback: 20 } }$/);
    expect(doubtAbout(RUNS, { put: { 'sold out': 40, fallback: 20 } })).toBeUndefined();
  });

  test('is enforced, even if faults are not the cause', () => {
    expect(doubtAbout(RUNS, { put: { 'sold out': 25, fallback: 20 } })).toContain('the claim allows only 25%');
    expect(doubtAbout(times(40, '+-[+-]+-'), { put: { 'sold out': 25 } })).toContain('the claim allows only 25%');
  });

  test('is not exceeded by chance', () => {
    expect(doubtAbout(['+++[-+-]'], { put: { 'sold out': 40 } })).toBeUndefined();
  });

  test.each([
    [{ get: { fallback: 5 } }, '"bounds.get"'],
    [{ put: { soldout: 5 } }, 'Did you mean "bounds.put.sold out"?'],
    [{ put: { unanswered: 5 } }, '"bounds.put.unanswered"'],
    [{ put: { fallback: 101 } }, 'a number from 0 to 100'],
    [{ put: 30 }, 'must be an object'],
  ])('is refused if it could not apply: %j', (bounds, message) => {
    expect(() => checkOptions('shop', { bounds }, { bounds: boundsRule(OPERATIONS) })).toThrow(message);
  });
});

describe('of 40 searches of a random shop', () => {
  /** Rejections come in bursts, at a rate that differs between runs, until the shop sells out. */
  function drawRun(random: Random, extraPercentWhenAlone: number): string {
    const [start, length, stock, percent] = [3 + random.below(12), 12, 15 + random.below(30), random.below(40)];
    let isRejected = false;
    const steps = Array.from({ length: 40 }, (_, i): string => {
      if (i === 0 || random.percent(50)) isRejected = random.percent(percent);
      const isAlone = i >= start && i < start + length;
      return i >= stock || isRejected || (isAlone && random.percent(extraPercentWhenAlone)) ? '-' : '+';
    });
    return steps
      .toSpliced(start + length, 0, ']')
      .toSpliced(start, 0, '[')
      .join('');
  }

  function countDoubts(extraPercentWhenAlone: number): number {
    const random = new Random('shop');
    const search = () => Array.from({ length: 40 }, () => drawRun(random, extraPercentWhenAlone));
    return Array.from({ length: 40 }, search).filter((scripts) => doubtAbout(scripts) !== undefined).length;
  }

  test('hardly any doubts one that faults do not affect', () => expect(countDoubts(0)).toBeLessThanOrEqual(1));

  test('most doubt one that also says it when it is cut off', () => expect(countDoubts(50)).toBeGreaterThan(20));
});

test('the binomial tail agrees with counting all outcomes, and does not underflow', () => {
  const n = 8;
  const successes = Array.from({ length: 2 ** n }, (_, bits) => bits.toString(2).replaceAll('0', '').length);
  for (const p of [0, 0.3, 0.5, 1])
    for (let k = 0; k <= n; k++) {
      const counted = successes.reduce((sum, i) => sum + (i >= k ? p ** i * (1 - p) ** (n - i) : 0), 0);
      expect(binomialTail(k, n, p)).toBeCloseTo(counted, 10);
    }
  expect(binomialTail(50_001, 100_001, 0.5)).toBeCloseTo(0.5, 5);
});
