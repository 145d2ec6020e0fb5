import { identityOf } from '../../../history/canonical.ts';
import type { InitialValues } from '../read-transactions.ts';
import { READ, type Transactions } from '../transactions.ts';
import { agrees, Increment } from './values.ts';

/** Maximum number of steps before the replay gives up: for each transaction, and beyond that for all. */
const TRIES = 100;
const MORE_TRIES = 100_000;

/** The result of a replay; empty if it gave up. */
interface Replayed {
  /** The transactions in the order of their commits. */
  readonly order?: Int32Array;
  /** The transaction that no execution reaches, if all were tried. */
  readonly stuck?: number;
}

type Changes = readonly (readonly [key: number, value: unknown])[];

/**
 * A step of the replay. A serial transaction is one step; one on a snapshot reads at its start and writes at its
 * commit.
 */
interface ReplayEvent {
  readonly transaction: number;
  readonly what: 'all' | 'start' | 'commit';
}

/** A node of the depth-first search, with the possible next steps and the information to undo the last one. */
interface Moment {
  /** Number of transactions that are done, counted in the order of completions up to the first that is not. */
  readonly completed: number;
  /** All transactions invoked before this one are done. */
  readonly low: number;
  readonly choices: readonly ReplayEvent[];
  next: number;
  /** The last step, and the values of the keys before it. */
  done: ReplayEvent | undefined;
  before: Changes;
}

/**
 * Looks for an execution on a single copy of the data that explains all results, with each transaction between its
 * invocation and its completion. Transactions run serially, or on snapshots such that no two writers of a common key
 * overlap. An order proves strict serializability or strong snapshot isolation for histories of any length. If all
 * serial executions were tried, there is none. Two situations count as one if their hashes of 53 bits are equal.
 */
export function replay(transactions: Transactions, initial: InitialValues, mode: 'serial' | 'snapshots'): Replayed {
  return new Replay(transactions, initial, mode === 'snapshots').run();
}

class Replay {
  readonly #transactions: Transactions;
  readonly #hasSnapshots: boolean;
  readonly #state: unknown[];
  readonly #byCompletion: readonly number[];
  readonly #unknown: readonly number[];
  /** 1 for transactions that are done. */
  readonly #isOver: Uint8Array;
  /** The pending writes of transactions that have started. */
  readonly #started = new Map<number, Changes>();
  readonly #moments: Moment[] = [];
  #stateHash = 0;
  #progressHash = 0;

  constructor(transactions: Transactions, initial: InitialValues, hasSnapshots: boolean) {
    const { count, outcome, completedAt, keys } = transactions;
    const numbers = Array.from({ length: count }, (_, t) => t);
    this.#transactions = transactions;
    this.#hasSnapshots = hasSnapshots;
    this.#state = keys.map((key) => initial(key) ?? null);
    this.#byCompletion = numbers.filter((t) => outcome[t] === 'ok').sort((a, b) => completedAt[a]! - completedAt[b]!);
    this.#unknown = numbers.filter((t) => outcome[t] === 'info');
    this.#isOver = Uint8Array.from(outcome, (fate) => (fate === 'ok' ? 0 : 1));
    for (const t of this.#unknown) this.#isOver[t] = 0;
  }

  run(): Replayed {
    if (this.#byCompletion.length === 0) return { order: new Int32Array(0) };
    const visited = new Set<number>();
    let furthest = 0;
    this.#moments.push(this.#lookAhead(0, 0));
    for (let left = TRIES * this.#transactions.count + MORE_TRIES; left > 0; left--) {
      const moment = this.#moments.at(-1);
      if (moment === undefined) return { stuck: this.#byCompletion[furthest]! };
      this.#takeBack(moment);
      const step = moment.choices[moment.next++];
      if (step === undefined) {
        this.#moments.pop();
        continue;
      }
      if (!this.#take(step, moment)) continue;
      let { completed, low } = moment;
      while (completed < this.#byCompletion.length && this.#isOver[this.#byCompletion[completed]!] === 1) completed++;
      if (completed === this.#byCompletion.length) return { order: this.#commits() };
      furthest = Math.max(furthest, completed);
      const here = this.#progressHash * 2 ** 21 + (this.#stateHash >>> 11);
      if (visited.has(here)) continue;
      visited.add(here);
      while (this.#isOver[low] === 1 || this.#transactions.outcome[low] === 'info') low++;
      this.#moments.push(this.#lookAhead(completed, low));
    }
    return {};
  }

  #commits(): Int32Array {
    const steps = this.#moments.flatMap(({ done }) => (done === undefined || done.what === 'start' ? [] : [done]));
    return Int32Array.from(steps, ({ transaction }) => transaction);
  }

  /** The next choices: transactions invoked before the next completion, earliest completion first. */
  #lookAhead(completed: number, low: number): Moment {
    const { count, outcome, invokedAt, completedAt } = this.#transactions;
    const until = completedAt[this.#byCompletion[completed]!]!;
    const isOpen = (t: number): boolean => this.#isOver[t] === 0 && invokedAt[t]! < until;
    const open: number[] = [];
    for (let t = low; t < count && invokedAt[t]! < until; t++) if (outcome[t] === 'ok' && isOpen(t)) open.push(t);
    open.sort((a, b) => completedAt[a]! - completedAt[b]!);
    const commits = open.filter((t) => this.#started.has(t));
    const starts = open.filter((t) => !this.#started.has(t));
    const choices: readonly ReplayEvent[] = [
      ...commits.map((transaction): ReplayEvent => ({ transaction, what: 'commit' })),
      ...starts.map((transaction): ReplayEvent => ({ transaction, what: this.#hasSnapshots ? 'start' : 'all' })),
      ...this.#unknown.filter(isOpen).map((transaction): ReplayEvent => ({ transaction, what: 'all' })),
    ];
    return { completed, low, choices, next: 0, done: undefined, before: [] };
  }

  #take(step: ReplayEvent, moment: Moment): boolean {
    const { transaction, what } = step;
    const changes = what === 'commit' ? this.#started.get(transaction)! : this.#execute(transaction);
    if (changes === undefined) return false;
    if (what !== 'start' && this.#isInConflict(transaction, changes)) return false;
    moment.done = step;
    this.#progressHash = (this.#progressHash ^ hashOfStep(step)) >>> 0;
    if (what === 'start') {
      this.#started.set(transaction, changes);
      return true;
    }
    this.#started.delete(transaction);
    this.#isOver[transaction] = 1;
    moment.before = changes.map(([key]) => [key, this.#state[key]]);
    for (const [key, value] of changes) this.#put(key, value);
    return true;
  }

  #takeBack(moment: Moment): void {
    const { done, before } = moment;
    if (done === undefined) return;
    const { transaction, what } = done;
    if (what === 'start') this.#started.delete(transaction);
    else {
      if (what === 'commit')
        this.#started.set(
          transaction,
          before.map(([key]) => [key, this.#state[key]]),
        );
      this.#isOver[transaction] = 0;
      for (const [key, value] of before) this.#put(key, value);
    }
    this.#progressHash = (this.#progressHash ^ hashOfStep(done)) >>> 0;
    moment.done = undefined;
  }

  /** The values that a transaction writes, by key; undefined if its reads do not match the current state. */
  #execute(t: number): Changes | undefined {
    const { opStart, opKind, opKey, opValue } = this.#transactions;
    const own = new Map<number, unknown>();
    for (let op = opStart[t]!; op < opStart[t + 1]!; op++) {
      const key = opKey[op]!;
      const held = own.has(key) ? own.get(key) : this.#state[key];
      const value = opValue[op] ?? null;
      if (opKind[op] !== READ) own.set(key, value instanceof Increment ? value.appliedTo(held) : value);
      else if (!agrees(value, held)) return undefined;
    }
    return [...own];
  }

  /** Whether a started transaction writes one of the keys, so that it could not commit any more. */
  #isInConflict(t: number, changes: Changes): boolean {
    for (const [other, theirs] of this.#started)
      if (other !== t && theirs.some(([key]) => changes.some(([own]) => own === key))) return true;
    return false;
  }

  #put(key: number, value: unknown): void {
    this.#stateHash ^= mix(hashOf(this.#state[key]) + key) ^ mix(hashOf(value) + key);
    this.#state[key] = value;
  }
}

function hashOfStep({ transaction, what }: ReplayEvent): number {
  return mix(3 * transaction + (what === 'start' ? 1 : what === 'commit' ? 2 : 3));
}

function mix(value: number): number {
  const mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  return Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
}

function hashOf(value: unknown): number {
  if (typeof value === 'number' && Number.isInteger(value)) return Math.imul(value, 0x9e3779b1);
  return Array.from(String(identityOf(value))).reduce((hash, char) => Math.imul(hash, 31) + char.codePointAt(0)!, 7);
}
