import { expect, test } from 'vitest';
import { History, type Invocation } from '../../src/history/history.ts';
import { workloadNamed } from '../../src/workloads/catalogue/catalogue.ts';
import { operationsOf } from '../helpers/declared-operations.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory, type Subject } from '../helpers/linearizability/random-history.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';
import { subsets } from '../helpers/slow/converged-values.ts';

const startOf = ({ invoke }: Invocation) => invoke.index;
const endOf = ({ outcome, completion }: Invocation) => (outcome === 'ok' ? completion.index : Infinity);
const readsIn = (history: History) => history.of('read').filter(({ outcome }) => outcome === 'ok');
const updatesIn = ({ invocations }: History) =>
  invocations.filter(({ invoke, outcome }) => invoke.f !== 'read' && outcome !== 'fail');

/** Compares a workload with a definition. Every read is marked as final. */
function expectAgreement(name: string, subject: Subject, isWrong: (history: History) => boolean) {
  const [{ check }] = workloadNamed(name).guarantees;
  const outcomes = new Set<boolean>();
  for (const seed of seeds(scaled(4_000))) {
    const { operations } = randomHistory(subject, shapeOf(seed), seed);
    const history = new History(operations.map((entry) => (entry.f === 'read' ? { ...entry, 'final?': true } : entry)));
    expect(check(history).verdict === 'violated', `seed ${seed}`).toBe(isWrong(history));
    outcomes.add(isWrong(history));
  }
  expect(outcomes.size).toBe(2);
}

const AMOUNTS = { add: (n) => n, increment: (n) => n ?? 1, decrement: (n) => -(n ?? 1) };
const ARGUMENTS = { add: [-3, 1, 4], increment: [null, 2], decrement: [null, 3], read: [null] };

function counter(names: readonly string[]): Subject<number> {
  return {
    initial: 0,
    request(random) {
      const f = random.pick(['read', ...names]);
      return { f, argument: random.pick(ARGUMENTS[f]) };
    },
    answer: (sum, { f, argument }) =>
      f === 'read' ? { state: sum, result: sum } : { state: sum + AMOUNTS[f](argument), result: argument },
    wrong: (random, { f }, result) => (f === 'read' ? Number(result) + random.pick([-2, -1, 1, 2]) : result),
  };
}

/** The sums that are possible from one index to another. */
function sumsIn(history: History, from: number, to: number): number[] {
  const begun = updatesIn(history).filter((update) => startOf(update) <= to);
  const certain = begun.filter((update) => endOf(update) <= from);
  return subsets(begun.filter((update) => endOf(update) > from)).map((some) =>
    [...certain, ...some].reduce((sum, { invoke }) => sum + AMOUNTS[invoke.f](invoke.value), 0),
  );
}

function isOutOfBounds(read: Invocation, history: History): boolean {
  const instants = history.operations.slice(startOf(read), endOf(read));
  const sums = instants.flatMap(({ index }) => sumsIn(history, index, index));
  return Number(read.completion.value) < Math.min(...sums) || Number(read.completion.value) > Math.max(...sums);
}

/** Whether two reads differ although no update ran during them, or between them. */
function diverges(history: History): boolean {
  const reads = readsIn(history);
  const isQuiet = (a: Invocation, b: Invocation) =>
    updatesIn(history).every(
      (it) =>
        (it.completion ?? it.invoke).index < Math.min(startOf(a), startOf(b)) ||
        startOf(it) > Math.max(endOf(a), endOf(b)),
    );
  return reads.some((a) => reads.some((b) => a.completion.value !== b.completion.value && isQuiet(a, b)));
}

test.each(['counter', 'g-counter', 'pn-counter'])('%s: final reads are possible sums, and agree', (name) => {
  const isWrong = (read: Invocation, history: History) =>
    isOutOfBounds(read, history) ||
    (name !== 'counter' && !sumsIn(history, startOf(read), endOf(read)).includes(Number(read.completion.value)));
  expectAgreement(
    name,
    counter(operationsOf(name)),
    (history) => diverges(history) || readsIn(history).some((read) => isWrong(read, history)),
  );
});

test.each(['set', 'broadcast'])('%s: final reads have each known element once, and no other', (name) => {
  const names = operationsOf(name);
  const subject: Subject<number[]> = {
    initial: [],
    request(random) {
      const f = random.pick(names);
      return { f, argument: { add: random.below(6), broadcast: random.below(6), read: null }[f] };
    },
    answer: (items, { f, argument }) =>
      f === 'read' ? { state: items, result: items } : { state: [...new Set([...items, argument])], result: argument },
    wrong: (random, { f }, result) =>
      f === 'read' ? random.pick([result.slice(1), [...result, random.below(6)]]) : result,
  };
  expectAgreement(name, subject, (history) => {
    const [reads, adds] = [readsIn(history), updatesIn(history)];
    return reads.some((read) => {
      const found = read.completion.value as number[];
      const known = [...adds, ...reads].filter((it) => endOf(it) < startOf(read));
      return (
        new Set(found).size < found.length ||
        found.some((item) => !adds.some((add) => add.invoke.value === item && startOf(add) < endOf(read))) ||
        known.flatMap(({ completion }) => completion.value).some((item) => !found.includes(item))
      );
    });
  });
});
