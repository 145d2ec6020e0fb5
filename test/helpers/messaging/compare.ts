import { isDeepStrictEqual } from 'node:util';
import type { Guarantee } from '../../../src/checkers/core/guarantee.ts';
import type { History } from '../../../src/history/history.ts';
import { queue, stream } from '../../../src/workloads/catalogue/messaging.ts';
import { payments } from '../../../src/workloads/catalogue/payments.ts';
import { Random } from '../linearizability/random.ts';
import { monitorAll } from '../online.ts';
import { isValidLedger } from '../slow/payments.ts';
import { isValidQueue } from '../slow/queue.ts';
import { isValidShop } from '../slow/shop.ts';
import { isValidStream } from '../slow/stream.ts';
import { shopStore } from './shop-store.ts';
import { randomRun, smallShape, type Store } from './random-run.ts';
import { paymentStore, queueStore, streamStore } from './stores.ts';

export interface Subject {
  readonly name: string;
  readonly guarantees: readonly Guarantee[];
  readonly store: (random: Random, bugs: number) => Store;
  readonly isValid: (history: History) => boolean;
}

/** The search of all executions knows no guesses, and has no verdict for an unread write. */
const DECLARED = { lastReadsFinal: true, allowUnreadWrites: true };

export const SUBJECTS: readonly Subject[] = [
  ...[false, true].map((atLeastOnce): Subject => ({
    name: `stream, ${atLeastOnce ? 'at least' : 'exactly'} once`,
    guarantees: stream({ ...DECLARED, atLeastOnce }).guarantees,
    store: (random, bugs) => streamStore(random, bugs, atLeastOnce),
    isValid: (history) => isValidStream(history, atLeastOnce),
  })),
  ...(['exactly once', 'at least once', 'acks'] as const).map((mode): Subject => ({
    name: `queue, ${mode}`,
    guarantees: queue({ ...DECLARED, atLeastOnce: mode !== 'exactly once' }).guarantees,
    store: (random, bugs) => queueStore(random, bugs, mode),
    isValid: (history) => isValidQueue(history, mode !== 'exactly once'),
  })),
  { name: 'payments', guarantees: payments(DECLARED).guarantees, store: paymentStore, isValid: isValidLedger },
  ...[false, true].map((keysPerAccount): Subject => ({
    name: `payments with refunds and statuses, keys unique ${keysPerAccount ? 'per account' : 'overall'}`,
    guarantees: payments({ ...DECLARED, keysPerAccount, oneChargePerOrder: true }).guarantees,
    store: (random, bugs) => shopStore(random, bugs, keysPerAccount),
    isValid: (history) => isValidShop(history, keysPerAccount),
  })),
];

export interface Comparison {
  /** The first two are agreements. */
  readonly result: 'valid' | 'invalid' | 'false alarm' | 'miss' | 'online differs';
  readonly history: History;
}

/** Checks a small random history offline, online, and by trying every execution. */
export function compare({ guarantees, store, isValid }: Subject, seed: number): Comparison {
  const random = new Random(seed);
  const history = randomRun(store(random, random.pick([0, 20, 40, 60])), smallShape(random), random);
  const verdicts = guarantees.map(({ check }) => check(history));
  const isViolated = verdicts.some(({ verdict }) => verdict === 'violated');
  if (isViolated === isValid(history)) return { result: isViolated ? 'false alarm' : 'miss', history };
  const schedule = { window: random.pick([1, 5]), checkEvery: random.pick([1, 4, Infinity]) };
  const agreesOnline = guarantees.every((guarantee, i) => {
    if (guarantee.online === undefined) return true;
    const { verdict } = monitorAll(guarantee, history.operations, schedule);
    return verdict.verdict === 'violated'
      ? verdicts[i]!.verdict === 'violated'
      : isDeepStrictEqual(verdict, verdicts[i]);
  });
  return { result: !agreesOnline ? 'online differs' : isViolated ? 'invalid' : 'valid', history };
}

/** A history with one line for each entry. */
export function textOf({ operations }: History): string {
  return operations.map(({ index: _, time: __, ...entry }) => JSON.stringify(entry)).join('\n');
}
