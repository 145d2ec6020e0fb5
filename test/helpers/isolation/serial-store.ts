import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import { Random } from '../linearizability/random.ts';

export type Step = readonly unknown[];

export interface SerialStoreShape {
  readonly transactions: number;
  readonly sessions: number;
  /** Draws the steps of a transaction: `r`, `w`, `delete` and `inc`. `unique` returns a new value on each call. */
  readonly draw: (random: Random, unique: () => number) => readonly Step[];
  /** Percentage of transactions with an unknown outcome. Half of them take effect. Default: 0. */
  readonly unknownPercent?: number;
}

/** A strictly serializable history: each transaction takes effect at a random moment while it is open. */
export function serialStoreHistory(
  { transactions, sessions, draw, unknownPercent = 0 }: SerialStoreShape,
  seed = 1,
): Operation[] {
  const random = new Random(seed);
  const data = new Map<unknown, unknown>();
  const operations: Operation[] = [];
  const emit = (process: number, type: Operation['type'], value: readonly Step[]): void =>
    void operations.push({ index: operations.length, time: operations.length, process, type, f: 'txn', value });
  const run = (step: Step): Step => {
    const [f, key, value = null] = step;
    if (f === 'r') return [f, key, data.get(key) ?? null];
    data.set(key, f === 'inc' ? Number(data.get(key) ?? 0) + Number(value) : value);
    return step;
  };
  const clients = Array.from({ length: sessions }, (_, process) => ({
    process,
    steps: [] as readonly Step[],
    stage: 'idle',
  }));
  let values = 0;
  for (let [started, ended] = [0, 0]; ended < transactions;) {
    const client = random.pick(clients);
    if (client.stage === 'idle' && started < transactions) {
      started++;
      Object.assign(client, { stage: 'open', steps: draw(random, () => ++values) });
      emit(client.process, 'invoke', client.steps);
    } else if (client.stage === 'open') {
      client.stage = random.below(100) < unknownPercent ? 'info' : 'ok';
      if (client.stage === 'ok') client.steps = client.steps.map(run);
      else if (random.below(100) < 50) client.steps.forEach(run);
    } else if (client.stage === 'ok' || client.stage === 'info') {
      ended++;
      emit(client.process, client.stage, client.steps);
      if (client.stage === 'info') client.process += sessions;
      client.stage = 'idle';
    }
  }
  return operations;
}

/** Appends transactions that run one after the other, each in a new session. */
export function followedBy(
  operations: readonly Operation[],
  ...transactions: readonly (readonly Step[])[]
): Operation[] {
  const added = transactions.flatMap((value, i) =>
    (['invoke', 'ok'] as const).map((type) => ({ process: operations.length + i, type, f: 'txn', value })),
  );
  return [
    ...operations,
    ...added.map((one, i) => ({ ...one, index: operations.length + i, time: operations.length + i })),
  ];
}

/** The history session by session and without real time, as research tools record it. */
export function bySession(operations: readonly Operation[]): History {
  const sorted = operations.toSorted((a, b) => Number(a.process) - Number(b.process));
  return new History(
    sorted.map((operation, index) => ({ ...operation, index, time: index })),
    { hasRealTime: false },
  );
}
