import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import type { Spec } from '../../src/checkers/linearizability/spec.ts';
import { type SpecName, specNames, specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { withExtraOperations } from '../../src/checkers/linearizability/specs/extra-operations.ts';
import { compareWithBruteForce, shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory, type Subject } from '../helpers/linearizability/random-history.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { collectionSubject, registerSubject, subjects, withSizes } from '../helpers/linearizability/subjects.ts';
import { scaled } from '../helpers/scale.ts';

const HISTORIES_PER_SPEC = scaled(10_000);
const MIN_SHARE = 0.1;

// A polynomial checker may be wrong only where calls that it supports meet calls that it doesn't.
test.each(specNames)('one subject mixes all operations of %s', (name) => {
  const random = new Random(1);
  const mixes = subjects
    .filter(({ spec }) => spec === name)
    .map(({ subject }) => new Set(Array.from({ length: 500 }, (_, unique) => subject.request(random, unique).f)));
  expect(mixes).toContainEqual(new Set(specOf(name).operations));
});

describe('every verdict and certificate agrees with brute force', () => {
  test.each(subjects)('$name', ({ spec, subject }) => {
    const sharing = subjects.filter((other) => other.spec === spec).length;
    const histories = Math.ceil(HISTORIES_PER_SPEC / sharing);
    const tally = compareWithBruteForce(subject, specOf(spec), 0, histories);
    expect(tally.holds + tally.violated).toBe(histories);
    expect(tally.holds).toBeGreaterThan(histories * MIN_SHARE);
    expect(tally.violated).toBeGreaterThan(histories * MIN_SHARE);
  });
});

// A search watches for changes in place only if it doesn't know the function.
test.each(subjects)('the step of $name changes nothing in place', ({ spec: name, subject }) => {
  const spec = specOf(name);
  const watched: Spec = { ...spec, step: (state, call) => spec.step(state, call) };
  for (let seed = 0; seed < scaled(300); seed++) {
    const history = randomHistory(subject, shapeOf(seed), seed);
    expect(() => checkLinearizability(history, { spec: watched, generic: true, trustHints: true })).not.toThrow();
  }
});

describe('also with swaps', () => {
  test.each([
    ['register', ['read', 'swap'], undefined],
    ['cas-register', ['read', 'write', 'cas', 'swap'], undefined],
    ['cas-register', ['read', 'write', 'cas', 'swap'], 3],
  ] as const)('%s with %j', (name, fs, distinct) => {
    const histories = scaled(5_000);
    const spec = withExtraOperations(specOf(name), fs);
    const tally = compareWithBruteForce(registerSubject(fs, distinct), spec, 0, histories);
    expect(Math.min(tally.holds, tally.violated)).toBeGreaterThan(histories * MIN_SHARE);
    if (distinct === undefined) expect(tally.polynomial).toBe(histories);
  });
});

describe.each(['stack', 'priority-queue'] as const)('a %s with takes of unknown outcome', (spec) => {
  const { subject } = subjects.find((one) => one.spec === spec)!;

  test('agrees with the plain search', () => {
    const verdicts = Array.from({ length: scaled(3_000) }, (_, seed) => {
      const shape = { operations: 16, clients: 3, unknown: 15, failing: 0, wrong: 10 * (seed % 2) };
      const history = randomHistory(subject, shape, seed);
      const [fast, plain] = [false, true].map((generic) => checkLinearizability(history, { spec, generic }));
      expect(fast!.verdict, `seed ${seed}`).toBe(plain!.verdict);
      return fast!.verdict;
    });
    expect(verdicts).toEqual(expect.arrayContaining(['holds', 'violated']));
  });

  test.each([
    ['holds', 0],
    ['violated', 1],
  ])('a long history %s without a search', (expected, wrong) => {
    const history = randomHistory(subject, { operations: 3_000, clients: 5, unknown: 2, failing: 0, wrong }, 1);
    const { verdict, exercised } = checkLinearizability(history, { spec, explain: false });
    expect([verdict, exercised['searchedKeys']]).toEqual([expected, 0]);
  });
});

/** Items have few priorities, in no order. */
const prioritized: Subject<readonly unknown[]> = {
  ...collectionSubject('insert', 'delete-min', (items, random) => {
    const best = Math.min(...(items as number[][]).map(([priority]) => priority!));
    return random.pick((items as number[][]).flatMap(([priority], at) => (priority === best ? [at] : [])));
  }),
  request: (random, unique) =>
    random.chance(50) ? { f: 'delete-min', argument: null } : { f: 'insert', argument: [random.below(3), unique] },
  wrong: (random, { f }, result) =>
    f === 'insert' ? result : random.chance(50) ? null : [random.below(3), random.below(4)],
};

describe.each([
  ['fifo-queue', collectionSubject('enqueue', 'dequeue', () => 0)],
  ['priority-queue', prioritized],
  ['bag', collectionSubject('add', 'take', (items, random) => random.below(items.length))],
] as const)('a %s with sizes', (spec, queue) => {
  const subject = withSizes(queue);

  test('agrees with brute force', () => {
    const histories = scaled(spec === 'fifo-queue' ? 20_000 : 10_000);
    const tally = compareWithBruteForce(subject, withExtraOperations(specOf(spec), ['size']), 0, histories);
    expect(Math.min(tally.holds, tally.violated)).toBeGreaterThan(histories * MIN_SHARE);
    // A priority queue with unknown outcomes leaves some violations to the plain search.
    expect(tally.polynomial).toBeGreaterThanOrEqual(spec === 'priority-queue' ? 0.9 * histories : histories);
  });

  // Brute force is limited to histories in which few pairs of items overlap at both ends.
  test('agrees with the plain search on longer histories', () => {
    const verdicts = Array.from({ length: scaled(3_000) }, (_, seed) => {
      const shape = {
        operations: spec === 'bag' ? 32 : 24,
        clients: 4,
        unknown: 10 * (seed % 2),
        failing: 0,
        wrong: 0,
      };
      const history = randomHistory({ ...subject, answer: offByOne }, shape, seed);
      const [fast, plain] = [false, true].map((generic) =>
        checkLinearizability(history, { spec, generic, explain: false }),
      );
      expect(fast!.verdict, `seed ${seed}`).toBe(plain!.verdict);
      return fast!.verdict;
    });
    expect(verdicts).toEqual(expect.arrayContaining(['holds', 'violated']));
  });

  test.each([0, 5])('decides a long backlog, with %i % of timeouts', (unknown) => {
    const history = randomHistory(subject, { operations: 3_000, clients: 5, unknown, failing: 0, wrong: 0 }, 1);
    const { verdict, exercised } = checkLinearizability(history, { spec });
    expect([verdict, exercised['searchedKeys']]).toEqual(['holds', 0]);
  });

  test('keeps to the budgets', () => {
    const history = randomHistory(subject, { operations: 3_000, clients: 5, unknown: 0, failing: 0, wrong: 0 }, 1);
    const few = checkLinearizability(history, { spec, stepBudget: 1_000 });
    expect(few).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining('--steps') });
    expect(few.exercised['searchSteps']).toBeLessThan(2_000);
    expect(checkLinearizability(history, { spec, memoryBytes: 8_000_000 }).verdict).toBe('holds');
  });

  function offByOne(...[items, request, random]: Parameters<typeof subject.answer>) {
    const isWrong = request.f === 'size' && random.chance(25);
    return isWrong ? { state: items, result: items.length + 1 } : subject.answer(items, request, random);
  }
});

/** Alternative initial states as a user gives them, and the resulting states of the object. */
const beginnings: readonly (readonly [spec: SpecName, given: unknown])[] = [
  ['register', 2],
  ['cas-register', 2],
  ['versioned-register', [3, 'x']],
  ['key-value', 'a'],
  ['key-value', ''],
  ['mutex', true],
  ['owner-mutex', 'a'],
  ['fifo-queue', [2, 1]],
  ['fifo-queue', [1, 1]],
  ['stack', [2, 1]],
  ['priority-queue', [3, 1]],
  ['bag', [3, 1]],
  ['set', [1, 0]],
  ['counter', 2],
  ['append-only-log', [1, 0]],
];

const HISTORIES_PER_BEGINNING = scaled(300);

describe('also with another initial state', () => {
  test.each(beginnings)('%s %j', (name, given) => {
    const spec = specOf(name);
    const initial = spec.initialStates === undefined ? given : spec.initialStates.from(given);
    for (const { subject } of subjects.filter((other) => other.spec === name)) {
      const begun = { ...subject, initial: given };
      const tally = compareWithBruteForce(begun, { ...spec, initial }, 0, HISTORIES_PER_BEGINNING);
      expect(tally.holds).toBeGreaterThanOrEqual(HISTORIES_PER_BEGINNING * MIN_SHARE);
      expect(tally.violated).toBeGreaterThanOrEqual(HISTORIES_PER_BEGINNING * MIN_SHARE);
    }
  });
});
