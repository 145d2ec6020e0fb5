import { describe, expect, test } from 'vitest';
import { convergedValues, type ConvergedValuesOptions } from '../../src/checkers/convergence/converged-values.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';
import {
  type Call,
  ELEMENT,
  historyOfCalls,
  laggingOutcomes,
  logicalOutcomes,
  registerOutcomes,
  setOutcomes,
  siblingOutcomes,
  subsets,
} from '../helpers/slow/converged-values.ts';

const HISTORIES = scaled(4_000);

/** Calls by three clients at two nodes, with any outcomes and overlaps. Writes have the values 1, 2, and so on. */
function drawCalls(random: Random, fs: readonly Call['f'][]): Call[] {
  const clients = [0, 1, 2].map((process) => ({ process, free: 0 }));
  return fs.map((f, i) => {
    const client = random.pick(clients);
    const { process } = client;
    // The last digits keep all times distinct.
    const start = 20 * (client.free + random.below(4)) + 2 * i;
    const end = start + 1 + 20 * random.pick([0, 0, 1, 3]);
    const type = f === 'read' ? 'ok' : random.pick(['ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail'] as const);
    client.free = Math.ceil(end / 20);
    if (type === 'info') client.process += clients.length;
    const value = { write: i + 1, cas: i + 1, delete: null, add: ELEMENT, remove: ELEMENT, read: random.chance(50) }[f];
    return { f, value, process, node: random.pick(['a', 'b']), start, end, type };
  });
}

function drawKinds(random: Random, kinds: readonly Call['f'][], most: number): Call['f'][] {
  return Array.from({ length: 1 + random.below(most) }, () => random.pick(kinds));
}

const drawWrites = (random: Random): Call[] =>
  drawCalls(random, drawKinds(random, ['write', 'write', 'write', 'delete'], 5));

const withRepeats = (random: Random, calls: readonly Call[]): Call[] =>
  calls.map((call) => (call.f === 'write' ? { ...call, value: 1 + random.below(3) } : call));

/** A history without its final read, and for each value of that read, whether some execution ends with it. */
type Draw = (random: Random) => readonly [calls: readonly Call[], finals: readonly (readonly [unknown, boolean])[]];

/** Fails on any false alarm, and if the check finds less than `share` of the wrong values. */
function expectAgreement(options: ConvergedValuesOptions, draw: Draw, share = 1): void {
  const { check } = convergedValues(options);
  const counts = { right: 0, wrong: 0, found: 0 };
  for (const seed of seeds(HISTORIES)) {
    const [calls, finals] = draw(new Random(seed));
    // Skip histories that are impossible even without their final read.
    for (const [final, isRight] of finals.some(([, is]) => is) ? finals : []) {
      const isViolated = check(historyOfCalls(calls, final)).verdict === 'violated';
      if (isRight || share === 1) expect(isViolated, JSON.stringify({ final, calls })).toBe(!isRight);
      counts[isRight ? 'right' : 'wrong']++;
      if (isViolated) counts.found++;
    }
  }
  expect(Math.min(counts.right, counts.wrong)).toBeGreaterThan(HISTORIES / 10);
  expect(counts.found / counts.wrong).toBeGreaterThanOrEqual(share);
}

describe.each(['last-writer-wins', 'cache'] as const)('%s agrees with brute force', (conflicts) => {
  test.each([
    {},
    { timestamps: 'arbitrary' },
    { timestamps: 'client' },
    { clockErrorMicros: 0 },
    { clockErrorMicros: 30 },
    { clockErrorMicros: 0, timestamps: 'client' },
    { clockErrorMicros: 30, timestamps: 'client' },
  ] satisfies Partial<ConvergedValuesOptions>[])('%j', (clocks: Partial<ConvergedValuesOptions>) => {
    expectAgreement({ ...clocks, conflicts }, (random) => {
      const calls = random.chance(70) ? drawWrites(random) : withRepeats(random, drawWrites(random));
      const stamper = clocks.timestamps === 'client' ? 'client' : 'server';
      const outcomes = registerOutcomes(calls, clocks.clockErrorMicros ?? Infinity, stamper);
      if (conflicts === 'cache') outcomes.push(null);
      return [calls, [null, 1, 2, 3, 4, 5].map((final) => [final, outcomes.includes(final)])];
    });
  });
});

test('without a bound, a history passes exactly if right clocks explain it', () => {
  const { check } = convergedValues({ conflicts: 'last-writer-wins' });
  let undecided = 0;
  for (const seed of seeds(HISTORIES)) {
    const calls = drawWrites(new Random(seed));
    const [exact, any] = [registerOutcomes(calls, 0, 'server'), registerOutcomes(calls, Infinity, 'server')];
    for (const final of [null, 1, 2, 3, 4, 5]) {
      const isUnknown = check(historyOfCalls(calls, final)).verdict === 'unknown';
      expect(isUnknown, JSON.stringify({ final, calls })).toBe(any.includes(final) && !exact.includes(final));
      if (isUnknown) undecided++;
    }
  }
  expect(undecided).toBeGreaterThan(HISTORIES / 10);
});

test('logical timestamps agree with brute force', () => {
  const draw: Draw = (random) => {
    const fs = drawKinds(random, ['write', 'write', 'read'], 5);
    const drawn = drawCalls(random, fs).map((call) =>
      call.f === 'read' ? { ...call, value: random.pick([null, 1, 2]) } : call,
    );
    const calls = random.chance(70) ? drawn : withRepeats(random, drawn);
    const outcomes = logicalOutcomes(calls);
    return [calls, [null, 1, 2, 3, 4, 5].map((final) => [final, outcomes.includes(final)])];
  };
  // The check lets a write that timed out win, and draws nothing from a read that several writes explain.
  expectAgreement({ conflicts: 'last-writer-wins', timestamps: 'logical' }, draw, 0.98);
});

test('earlier reads, deletes and cas agree with brute force', () => {
  const { check } = convergedValues({ conflicts: 'last-writer-wins' });
  let right = 0;
  for (const seed of seeds(HISTORIES)) {
    const random = new Random(seed);
    const calls = drawCalls(random, drawKinds(random, ['write', 'write', 'cas', 'cas', 'read', 'delete'], 5)).map(
      (call) => ({
        ...call,
        value: random.pick({ read: [null, 1, 2, 3], delete: [null] }[call.f] ?? [1, 2, 3]),
        ...(call.f === 'cas' && { expected: random.pick([null, 1, 2, 3]) }),
      }),
    );
    const outcomes = laggingOutcomes(calls);
    for (const final of [null, 1, 2, 3]) {
      const isRight = check(historyOfCalls(calls, final)).verdict !== 'violated';
      expect(isRight, JSON.stringify({ final, calls })).toBe(outcomes.includes(final));
      if (isRight) right++;
    }
  }
  expect(right).toBeGreaterThan(HISTORIES / 2);
});

describe('siblings agree with brute force', () => {
  const drawSiblings =
    (listingPercent: number, repeats = false): Draw =>
    (random) => {
      const writes = repeats ? withRepeats(random, drawWrites(random)) : drawWrites(random);
      // A write lists values that it may have read, so two writes never list each other.
      const placed = writes.map((call) => ({ call, at: random.pick([call.start, call.end]) }));
      const calls = placed.map(({ call, at }) => {
        const earlier = placed.filter((one) => one.at < at && one.call.f === 'write' && one.call.type !== 'fail');
        const replaces = earlier.filter(() => random.chance(40)).map((one) => Number(one.call.value));
        return random.chance(listingPercent) ? { ...call, replaces } : call;
      });
      const outcomes = new Set(
        siblingOutcomes(calls).map((values) => String([...new Set(values)].sort((a, b) => a - b))),
      );
      const values = [...new Set(calls.flatMap(({ value }) => (typeof value === 'number' ? [value] : [])))];
      return [calls, subsets(values.sort((a, b) => a - b)).map((final) => [final, outcomes.has(String(final))])];
    };
  test('if every write lists what it replaces', () => expectAgreement({ conflicts: 'siblings' }, drawSiblings(100)));
  test('if none does', () => expectAgreement({ conflicts: 'siblings' }, drawSiblings(0)));
  test('if some do', () => expectAgreement({ conflicts: 'siblings' }, drawSiblings(50), 0.98));
  test('if values repeat', () => expectAgreement({ conflicts: 'siblings' }, drawSiblings(50, true), 0.9));
});

describe.each([
  ['add-wins', ['add']],
  ['remove-wins', ['remove']],
  ['add-or-remove-wins', ['add', 'remove']],
] as const)('%s agrees with brute force', (conflicts, winners) => {
  const drawSet =
    (reads: readonly 'read'[]): Draw =>
    (random) => {
      const fs = drawKinds(random, ['add', 'remove'], 4);
      for (const read of reads) fs.splice(1 + random.below(fs.length), 0, read);
      const calls = drawCalls(random, fs);
      const outcomes = setOutcomes(calls, winners);
      return [calls, [true, false].map((isPresent) => [isPresent ? [ELEMENT] : [], outcomes.has(isPresent)])];
    };
  test('on updates alone', () => expectAgreement({ conflicts }, drawSet([])));
  test('on acknowledged calls that take turns', () =>
    expectAgreement({ conflicts }, (random) => {
      const fs = [
        ...drawKinds(random, ['add', 'remove'], 3),
        'read' as const,
        random.pick(['add', 'remove', 'read'] as const),
      ];
      const calls = drawCalls(random, fs).map((call, i): Call => ({
        ...call,
        process: 0,
        type: 'ok',
        start: 2 * i,
        end: 2 * i + 1,
      }));
      const outcomes = setOutcomes(calls, winners);
      return [calls, [true, false].map((isPresent) => [isPresent ? [ELEMENT] : [], outcomes.has(isPresent)])];
    }));
  // The check judges each read by itself, and lets a store lose what it never acknowledged.
  test('with earlier reads', () => expectAgreement({ conflicts }, drawSet(['read', 'read']), 0.85));
});
