import { expect, test } from 'vitest';
import { forEachKey } from '../../src/checkers/core/each-key.ts';
import type { Guarantee } from '../../src/checkers/core/guarantee.ts';
import { foldEntries } from '../../src/checkers/core/online/incremental-check.ts';
import { counterBounds } from '../../src/checkers/counter/check-counter.ts';
import { exactlyOnce } from '../../src/checkers/exactly-once/exactly-once.ts';
import { idempotentReplies } from '../../src/checkers/exactly-once/idempotent-replies.ts';
import { SET_FULL } from '../../src/checkers/set-full/check-set-full.ts';
import { totalQueue } from '../../src/checkers/total-queue/check-total-queue.ts';
import { UNIQUE_IDS } from '../../src/checkers/unique-ids/check-unique-ids.ts';
import { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { randomHistory, type Subject } from '../helpers/linearizability/random-history.ts';
import { monitorAll, onSeparateKeys } from '../helpers/online.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

type Numbers = readonly number[];

const counter: Subject<number> = {
  initial: 0,
  request: (random) =>
    random.chance(60) ? { f: 'add', argument: random.below(7) - 2 } : { f: 'read', argument: null },
  answer: (sum, { f, argument }) =>
    f === 'add' ? { state: sum + Number(argument), result: argument } : { state: sum, result: sum },
  wrong: (random, _, result) => Number(result) + random.pick([-2, -1, 1, 2]),
};

const set: Subject<Numbers> = {
  initial: [],
  request: (random) => (random.chance(60) ? { f: 'add', argument: random.below(9) } : { f: 'read', argument: null }),
  answer: (items, { f, argument }) =>
    f === 'add'
      ? { state: [...new Set([...items, Number(argument)])], result: argument }
      : { state: items, result: items },
  wrong: (random, { f }, result) =>
    f === 'add' ? result : random.pick([(result as Numbers).slice(1), [...(result as Numbers), random.below(9)]]),
};

const ids: Subject<number> = {
  initial: 0,
  request: () => ({ f: 'generate', argument: null }),
  answer: (last) => ({ state: last + 1, result: last + 1 }),
  wrong: (random) => random.below(9),
};

function queue(values: number): Subject<Numbers> {
  return {
    initial: [],
    request: (random, i) =>
      random.chance(50)
        ? { f: 'enqueue', argument: i % values }
        : { f: random.chance(80) ? 'dequeue' : 'drain', argument: null },
    answer(items, { f, argument }) {
      if (f === 'enqueue') return { state: [...items, Number(argument)], result: argument };
      return f === 'drain' ? { state: [], result: items } : { state: items.slice(1), result: items[0] ?? null };
    },
    wrong: (random, { f }, result) =>
      f === 'drain' ? (result as Numbers).slice(1) : random.pick([null, random.below(Math.min(values, 9))]),
  };
}

interface Charge {
  readonly id: number;
  readonly account: string;
  readonly amount: number;
}

/** @param isConsuming whether `list` removes the charges that it returns */
function charges(isConsuming: boolean): Subject<{ readonly all: readonly Charge[]; readonly taken: Numbers }> {
  return {
    initial: { all: [], taken: [] },
    request(random) {
      const id = random.below(6);
      const account = (id % 2 === 0) === random.chance(95) ? 'a' : 'b';
      return { f: random.chance(55) ? 'charge' : 'list', argument: { id, account, amount: random.chance(90) ? 1 : 2 } };
    },
    answer({ all, taken }, { f, argument }) {
      const charge = argument as Charge;
      const listed = all.filter(({ account, id }) => account === charge.account && !taken.includes(id));
      if (f === 'list')
        return { state: { all, taken: isConsuming ? [...taken, ...listed.map(({ id }) => id)] : [] }, result: listed };
      const known = all.find(({ id }) => id === charge.id);
      const failed = known !== undefined && (known.amount !== charge.amount || known.account !== charge.account);
      return { state: { all: known === undefined ? [...all, charge] : all, taken }, result: charge, failed };
    },
    wrong(random, { f }, result) {
      if (f === 'charge') return { ...(result as Charge), receipt: random.below(2) };
      const listed = result as readonly Charge[];
      const altered = listed.map((charge) => ({ ...charge, amount: 2 }));
      return random.pick([
        listed.slice(1),
        listed.toReversed(),
        altered,
        [...listed, { id: random.below(6), amount: 1 }],
      ]);
    },
  };
}

const FIELDS = { id: 'id', content: 'amount', scope: 'account' };
const requests = { f: 'charge', ...FIELDS };
const lists = { f: 'list', items: (items: unknown) => items, ...FIELDS };

const CASES: readonly (readonly [name: string, guarantee: Guarantee, subject: Subject])[] = [
  ['counter', counterBounds(), counter],
  ['eventual counter', counterBounds({ eventual: true }), counter],
  ['set', SET_FULL, set],
  ['unique ids', UNIQUE_IDS, ids],
  ['queue', totalQueue(), queue(Infinity)],
  ['queue with repeated items', totalQueue(), queue(3)],
  ['queue, at least once', totalQueue({ atLeastOnce: true }), queue(5)],
  ['idempotent replies', idempotentReplies({ f: 'charge', key: 'id' }), charges(false)],
  ...([undefined, 'real-time', 'per-sender'] as const).flatMap((order) =>
    [false, true].flatMap((atLeastOnce) => {
      const name = `${atLeastOnce ? 'at least' : 'exactly'} once in ${order ?? 'any'} order`;
      const options = { requests, order, atLeastOnce };
      return [
        [`${name}, last read`, exactlyOnce({ ...options, reads: lists }), charges(false)],
        [`${name}, every read`, exactlyOnce({ ...options, reads: { ...lists, complete: 'every' } }), charges(false)],
        [`${name}, deliveries`, exactlyOnce({ ...options, deliveries: lists }), charges(true)],
      ] as const;
    }),
  ),
];

function drawOperations(subject: Subject, random: Random, seed: number, isKeyed: boolean): readonly Operation[] {
  const shape = {
    operations: 2 + random.below(30),
    clients: 1 + random.below(4),
    unknown: random.pick([0, 10]),
    failing: random.pick([0, 15]),
    wrong: random.pick([0, 5, 30]),
  };
  const histories = [0, 1].map((key) => randomHistory(subject, shape, 2 * seed + key));
  const split = ({ value, ...rest }: Operation): Operation => {
    const [key, inner] = value as readonly unknown[];
    return { ...rest, key, value: inner };
  };
  const finals = random.pick([0, 0, 30]);
  return (isKeyed ? onSeparateKeys(histories, 3).map(split) : histories[0]!.operations).map((operation) =>
    operation.f === 'read' && random.chance(finals) ? { ...operation, 'final?': true } : operation,
  );
}

// The offline check knows each outcome at the invocation, checks only once, and releases nothing.
test.each(CASES)('the online check agrees with the offline one: %s', (_, single, subject) => {
  const seen = new Set<string>();
  for (const seed of seeds(scaled(300), 0)) {
    const random = new Random(seed ^ 0x3c6ef372);
    const isKeyed = random.chance(25);
    const guarantee = isKeyed ? forEachKey(single) : single;
    const operations = drawOperations(subject, random, seed, isKeyed);
    const offline = guarantee.check(new History(operations));
    const schedule = { window: random.pick([1, 5]), checkEvery: random.pick([1, 4, Infinity]) };
    const { verdict, reportedAfter } = monitorAll(guarantee, operations, schedule);
    if (offline.verdict === 'violated') expect(verdict.verdict, `seed ${seed}`).toBe('violated');
    else expect(verdict, `seed ${seed}`).toEqual(offline);
    const fold = foldEntries(guarantee.online!.start());
    for (const operation of operations) fold.add(operation);
    expect(fold.end(), `seed ${seed}`).toEqual(offline);
    seen.add(reportedAfter === undefined ? verdict.verdict : 'early');
  }
  expect([...seen]).toEqual(expect.arrayContaining(['holds', 'early']));
});
