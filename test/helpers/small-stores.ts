// Every workload as a view of one abstract store, whose state is the list of the writes that it has applied.
import { combinedVerdict, type VerdictKind } from '../../src/checkers/core/verdict.ts';
import { checkGuarantees } from '../../src/checkers/core/claims/check-claim.ts';
import { historyFrom, type OperationRecord } from '../../src/history/read.ts';
import { type WorkloadOptions, workloadNamed } from '../../src/workloads/catalogue/catalogue.ts';
import { calls, timed } from './calls.ts';

/** What a store shows in a test that writes 1 and 2, reads, writes 3, and ends with a read at each of two nodes. */
export interface Store {
  readonly early: readonly number[];
  readonly finals: readonly [readonly number[], readonly number[]];
  /** Whether write 4 follows the final reads. */
  readonly writesLast?: boolean;
}

/** Calls in the notation of `calls`, without their process. */
interface View {
  readonly options?: WorkloadOptions;
  readonly setup?: readonly string[];
  write(n: number): readonly string[];
  /** @param turn 0 for the early read, and 1 or 2 for the final ones */
  read(applied: readonly number[], turn: number, store: Store): readonly string[];
}

const json = (value: unknown): string => JSON.stringify(value);
const sum = (applied: readonly number[]): number => applied.reduce((a, b) => a + b, 0);
const last = (applied: readonly number[]): number | null => applied.at(-1) ?? null;
const writtenBy = (turn: number): readonly number[] => (turn === 0 ? [1, 2] : [1, 2, 3]);

const register: View = { write: (n) => [`write ${n}`], read: (applied) => [`read → ${last(applied)}`] };
const keyed: View = {
  write: (n) => [`write ['x',${n}]`],
  read: (applied) => [`read ['x',null] → ['x',${last(applied)}]`],
};
const listing = (f: string): View => ({ write: (n) => [`${f} ${n}`], read: (applied) => [`read → ${json(applied)}`] });
const counter: View = { write: (n) => [`add ${n}`], read: (applied) => [`read → ${sum(applied)}`] };
const transactional = (f: string, result: (applied: readonly number[]) => unknown): View => ({
  write: (n) => [`txn [['${f}','x',${n}]]`],
  read: (applied) => [`txn [['r','x',null]] → [['r','x',${json(result(applied))}]]`],
});

/** For workloads without reads: each write claims a key, and a rival gets the key if the store lacks the claim. */
const contested = (claim: (n: number, rival: number) => string): View => ({
  write: (n) => [claim(n, 0)],
  read: (applied, turn) => writtenBy(turn).map((n) => claim(n, turn + 1) + (applied.includes(n) ? " fails 'no'" : '')),
});
const lock = contested((n, rival) => `acquire @${n} 'owner-${rival}'`);

/** Each write has its own key, and each read goes through the keys from the newest to the oldest. */
const keyPerWrite = (write: (n: number) => readonly string[]): View => ({
  write,
  read: (applied, turn) =>
    writtenBy(turn)
      .toReversed()
      .map((n) => `read ['k${n}',null] → ['k${n}',${applied.includes(n) ? n : null}]`),
});

const charge = (n: number): object => ({ idempotencyKey: `k${n}`, account: 'a', amount: n });

export const VIEWS: Readonly<Record<string, View>> = {
  register,
  'cas-register': register,
  'lin-kv': keyed,
  lock: { ...lock, write: (n) => [`acquire @${n} 'x'`, `release @${n} 'x'`, ...lock.write(n)] },
  'leased-lock': { ...lock, options: { ttlMillis: 60_000 } },
  set: listing('add'),
  broadcast: listing('broadcast'),
  counter,
  'g-counter': counter,
  'pn-counter': counter,
  convergence: register,
  echo: { write: () => [], read: (applied, turn) => [`echo ${last(writtenBy(turn))} → ${last(applied)}`] },
  'unique-ids': {
    write: (n) => [`generate @${n} → 0`],
    read: (applied, turn) => writtenBy(turn).map((n) => `generate @${n} → ${applied.includes(n) ? turn + 1 : 0}`),
  },
  monotonic: { write: (n) => [`generate → ${n}`], read: register.read },
  queue: {
    write: (n) => [`enqueue ${n}`],
    // Dequeues consume, so each node returns what no earlier turn has taken.
    read(applied, turn, { early, finals }) {
      const taken = [early, finals[0]].slice(0, turn).flat();
      const items = applied.filter((n, i) => !taken.includes(n) || applied.indexOf(n) < i);
      return [`dequeue → ${json(items)}`, ...(turn === 0 ? [] : ['dequeue → []'])];
    },
  },
  stream: {
    write: (n) => [`publish ${n}`],
    read: (applied, turn) => [`fetch {'from':'start'} → ${json(applied)}`, ...(turn === 0 ? [] : ['fetch → []'])],
  },
  kafka: {
    write: (n) => [`send [['send','p',${n}]] → [['send','p',[${n - 1},${n}]]]`],
    read(applied) {
      const records = applied.map((n, i) => [applied.indexOf(n) < i ? 3 + i : n - 1, n]);
      return ['assign []', "assign ['p']", `poll [['poll']] → [['poll',{'p':${json(records)}}]]`];
    },
  },
  payments: {
    write: (n) => Array<string>(2).fill(`charge ${json(charge(n))} → {'id':${n}}`),
    read: (applied) => [`list-charges {'account':'a'} → ${json(applied.map(charge))}`],
  },
  limit: contested((n, rival) => `take {'key':${n},'id':${rival}}`),
  'list-append': transactional('append', (applied) => applied),
  'rw-register': transactional('w', last),
  'key-value': transactional('w', last),
  bank: {
    options: { initial: { a: 50, b: 50 } },
    write: (n) => [`transfer {'from':'a','to':'b','amount':${n}}`],
    read: (applied) => [`read → {'a':${50 - sum(applied)},'b':${50 + sum(applied)}}`],
  },
  'long-fork': {
    write: (n) => [`txn [['w',${n},1]]`],
    read(applied) {
      const steps = (isDone: boolean) => [1, 2, 3, 4].map((n) => ['r', n, isDone && applied.includes(n) ? 1 : null]);
      return [`txn ${json(steps(false))} → ${json(steps(true))}`];
    },
  },
  'causal-reverse': listing('write'),
  sequential: {
    setup: ['write 0'],
    write: () => [],
    read: (applied) => [`read 0 → [0,${json([3, 2, 1].map((n) => (applied.includes(n) ? `0_${n - 1}` : null)))}]`],
  },
  g2: contested((n, rival) => `insert [${n},${rival === 0 ? `[${n},null]` : `[null,${10 * rival + n}]`}]`),
  'bounded-staleness': { ...keyed, options: { maxStaleness: { versions: 1 } } },
  'session-guarantees': {
    write: (n) => [`write ['x',${n}]`, `read ['x',null] → ['x',${n}]`, `write ['y',${n}]`],
    read: (applied) => ['y', 'x', 'x'].map((key) => `read ['${key}',null] → ['${key}',${last(applied)}]`),
  },
  'read-your-writes': { ...keyed, write: (n) => [...keyed.write(n), `read ['x',null] → ['x',${n}]`] },
  'monotonic-reads': keyed,
  'monotonic-writes': keyPerWrite((n) => [`write ['k${n}',${n}]`]),
  'writes-follow-reads': keyPerWrite((n) => [`write ['k${n}',${n}]`, `read ['k${n}',null] → ['k${n}',${n}]`]),
};

/** The workloads that have no view, each with the reason. */
export const WITHOUT_DATA: Readonly<Record<string, string>> = {
  semaphore: 'it reads the effects of holders, and no results',
  'health-check': 'it asks only whether requests succeed',
};

/** Client 0 writes, client 1 reads early and then again at node a, and client 2 reads at node b. */
function record(view: View, store: Store, isMarked: boolean): readonly OperationRecord[] {
  const write = (n: number): OperationRecord[] => calls(...view.write(n));
  const read = (applied: readonly number[], turn: number): OperationRecord[] =>
    calls(...view.read(applied, turn, store)).map((entry) => ({
      ...entry,
      ...(turn === 2 ? { process: 2, node: 'b' } : { process: 1, node: 'a' }),
      ...(isMarked && turn > 0 && { 'final?': true }),
    }));
  return timed([
    ...calls(...(view.setup ?? [])),
    ...[1, 2].flatMap(write),
    ...read(store.early, 0),
    ...write(3),
    ...store.finals.flatMap((applied, i) => read(applied, i + 1)),
    ...(store.writesLast === true ? write(4) : []),
  ]);
}

export function verdictOnStore(
  name: string,
  store: Store,
  isMarked: boolean,
  declared: WorkloadOptions = {},
): VerdictKind {
  const view = VIEWS[name]!;
  const { guarantees } = workloadNamed(name, { ...view.options, ...declared });
  return combinedVerdict(checkGuarantees(historyFrom(record(view, store, isMarked)), { guarantees }));
}
