import { citedIndex } from '../../../src/checkers/isolation/describe.ts';
import { readKeyValues } from '../../../src/checkers/isolation/key-value/read-key-values.ts';
import { valueAccesses } from '../../../src/checkers/isolation/key-value/value-accesses.ts';
import {
  baseOf,
  type IsolationLevel,
  isolationLevels,
  respectedOrderOf,
} from '../../../src/checkers/isolation/level.ts';
import { isSearched, type SearchedBase } from '../../../src/checkers/isolation/search/event-graph.ts';
import { MAX_CHAINS, searchOrder } from '../../../src/checkers/isolation/search/search-order.ts';
import { History } from '../../../src/history/history.ts';
import { Random } from '../linearizability/random.ts';
import { allowsKeyValues } from './key-value-reference.ts';
import { decideByDefinition } from './oracle.ts';
import { randomKeyValues } from './random-key-values.ts';
import { randomStoreHistory } from './random-stores.ts';
import { replaySerialOrder } from './replay-serial-order.ts';
import { serialStoreHistory, type Step } from './serial-store.ts';

/** Repeatable read has a further condition. */
const LEVELS = isolationLevels.filter((level) => isSearched(baseOf(level)) && level !== 'repeatable-read');

/** Without pruning, with most writers on no chain, and with exact reachability. */
const CHAINS = [0, 1, MAX_CHAINS];

/** Five operations on one counter, often with several unknown increments. Some reads are off by one. */
function randomCounter(seed: number): History {
  const random = new Random(seed);
  const steps = [['r', 'c', null], ['r', 'c', null], ['inc', 'c', 1], ['inc', 'c', 1], ['inc', 'c', 1], ['inc', 'c', -1], ['w', 'c', 1]]; // prettier-ignore
  const shape = { transactions: 5, sessions: 3, unknownPercent: 40, draw: () => [random.pick(steps)] };
  const operations = serialStoreHistory(shape, seed).map((operation) => {
    const [[f, key, value]] = operation.value as [Step];
    const isChanged = operation.type === 'ok' && f === 'r' && random.below(2) === 0;
    return isChanged ? { ...operation, value: [[f, key, Number(value) + random.pick([-1, 1])]] } : operation;
  });
  return new History(operations);
}

/**
 * Compares the search for an order with the definitions of the levels. It calls the search directly, because
 * `checkIsolation` decides most small histories by stronger levels, by certain cycles or by pruning alone.
 */
export class SearchComparison {
  readonly problems: string[] = [];
  readonly verdicts = { holds: 0, violated: 0 };

  /** Adds one history with unique values, one with repeated values, one with every kind of step, and a counter. */
  add(seed: number): void {
    for (const workload of ['rw-register', 'key-value'] as const) {
      const operations = randomStoreHistory(workload, seed);
      const allowed = decideByDefinition(operations);
      for (const level of LEVELS)
        this.#compare(`${workload} ${seed}`, new History(operations), level, allowed.get(level)!, true);
    }
    for (const [name, history] of Object.entries({ 'all steps': randomKeyValues(seed), counter: randomCounter(seed) }))
      for (const level of LEVELS.filter((_, i) => (i + seed) % 3 === 0))
        this.#compare(`${name} ${seed}`, history, level, allowsKeyValues(history, level), false);
  }

  #compare(name: string, history: History, level: IsolationLevel, isAllowed: boolean, canReplay: boolean): void {
    const transactions = readKeyValues(history);
    const [base, order] = [baseOf(level) as SearchedBase, respectedOrderOf(level)];
    const accesses = valueAccesses(transactions, () => false);
    const expected = isAllowed ? 'holds' : 'violated';
    this.verdicts[expected]++;
    for (const maxChains of CHAINS) {
      const result = searchOrder(
        { accesses, base, order, maxChains },
        { steps: { stepsLeft: 1e7 }, memoryBytes: 2 ** 30 },
      );
      let problem = result.verdict === expected ? undefined : `${result.verdict} instead of ${expected}`;
      if (result.verdict === 'holds' && base === 'serializable' && canReplay) {
        const operations = Array.from(result.commitOrder, (t) => citedIndex(transactions, t));
        problem ??= replaySerialOrder(history, operations, order === 'realtime');
      }
      if (problem !== undefined) this.problems.push(`${name}, ${level}, ${maxChains} chains: ${problem}`);
    }
  }
}
