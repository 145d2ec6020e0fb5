import { identityOf } from '../../history/canonical.ts';
import { HistoryError } from '../../history/history-error.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import { ListReads, type ReadContext, RegisterReadCheck } from './compare-reads.ts';
import { KeyState, type UnknownCommits } from './key-state.ts';
import type { TimestampLevel } from './level.ts';
import {
  indexOf,
  introduceTimestamped,
  type KeyAccess,
  name,
  type TimestampedOperation,
  type Writers,
} from './timestamped.ts';

/** The reads of a transaction, its writes, or both, at their timestamp. */
export interface TimestampEvent {
  readonly at: number;
  readonly what: 'read' | 'write' | 'both';
  /** Whether the event reads a snapshot. A snapshot includes commits at exactly its own timestamp. */
  readonly isSnapshot: boolean;
  readonly operation: TimestampedOperation;
}

/**
 * Lists the events of an acknowledged transaction. Under snapshot isolation it reads at its start and writes at its
 * commit; under serializability it does both at its commit. A read-only transaction happens at its read timestamp.
 *
 * @throws HistoryError if a read-write transaction lacks the `startTimestamp` that snapshot isolation needs
 */
export function listEvents(operation: TimestampedOperation, { base }: TimestampLevel): readonly TimestampEvent[] {
  const { timestamp, start, kind } = operation;
  const isSnapshot = kind !== 'read-write';
  if (isSnapshot || base === 'serializable') return [{ at: timestamp, what: 'both', isSnapshot, operation }];
  if (Number.isNaN(start))
    throw new HistoryError('is missing; snapshot isolation needs both startTimestamp and commitTimestamp', {
      operation: operation.completedAt,
      field: 'startTimestamp',
    });
  return [
    { at: start, what: 'read', isSnapshot: true, operation },
    { at: timestamp, what: 'write', isSnapshot: false, operation },
  ];
}

/** Orders events by timestamp. At equal timestamps, commits precede snapshots; then history order decides. */
export function compareEvents(a: TimestampEvent, b: TimestampEvent): number {
  return a.at - b.at || Number(a.isSnapshot) - Number(b.isSnapshot) || a.operation.number - b.operation.number;
}

const NOTHING: readonly KeyAccess[] = [];

/** The writes of a key among the first `count` accesses of an operation. */
function ownWrites(accesses: readonly KeyAccess[], count: number, key: unknown): readonly KeyAccess[] {
  const identity = identityOf(key);
  const isOwn = ([f, other]: KeyAccess, i: number): boolean => i < count && f !== 'r' && identityOf(other) === identity;
  return accesses.some(isOwn) ? accesses.filter(isOwn) : NOTHING;
}

/**
 * Replays events in timestamp order (Chronos and Aion: Online Timestamp-based Transactional Isolation Checking, ICDE
 * 2025). Each read must return exactly the commits before it. Transactions that conflict on a key must not share a
 * timestamp or, under snapshot isolation, write it concurrently.
 */
export class Sweep {
  readonly #states = new Map<unknown, KeyState>();
  readonly #context: ReadContext;
  readonly #lists: ListReads;
  readonly #registers: RegisterReadCheck;

  constructor(writers: Writers, unknown: UnknownCommits, findings: Pick<Findings, 'add'>) {
    this.#context = { writers, unknown, findings, requireOthers: (writer) => this.#requireOthers(writer) };
    this.#lists = new ListReads(this.#context);
    this.#registers = new RegisterReadCheck(this.#context);
  }

  /**
   * Checks and applies the next event.
   *
   * @returns the newest commit timestamp that its reads certainly saw
   */
  take({ at, what, isSnapshot, operation }: TimestampEvent): number {
    if (what === 'write') this.#checkFirstCommitter(operation);
    else if (!isSnapshot) this.#checkDistinct(operation);
    const newest = what === 'write' ? -Infinity : this.#read(operation, isSnapshot ? at + 1 : at);
    if (what !== 'read')
      for (const [f, key, value] of operation.accesses) if (f !== 'r') this.#state(key).push(value, operation);
    return newest;
  }

  /** Forgets the versions of registers that an operation has overwritten, and their writers. */
  forgetOverwritten({ accesses }: TimestampedOperation): void {
    for (const [f, key] of accesses)
      if (f === 'w') for (const { value } of this.#state(key).dropOld()) this.#context.writers.forget(key, value);
  }

  /**
   * Checks an operation's reads.
   * @param bound the sweep has applied all commits below this timestamp, and no others
   */
  #read(operation: TimestampedOperation, bound: number): number {
    const { accesses } = operation;
    let newest = -Infinity;
    for (let i = 0; i < accesses.length; i++) {
      const [f, key, value] = accesses[i]!;
      if (f !== 'r') continue;
      const state = this.#state(key);
      const own = i === 0 ? NOTHING : ownWrites(accesses, i, key);
      const read = { operation, key, value, bound, own, state };
      const isList = Array.isArray(value) || own.some((access) => access[0] === 'append');
      newest = Math.max(newest, isList ? this.#lists.check(read) : this.#registers.check(read));
      state.lastRead = operation;
    }
    return newest;
  }

  #requireOthers(writer: TimestampedOperation): void {
    for (const [f, key, value] of writer.accesses) {
      if (f === 'r') continue;
      const { versions, required } = this.#state(key);
      if (!versions.some(({ by }) => by === writer)) required.push({ value, by: writer });
    }
  }

  #state(key: unknown): KeyState {
    const identity = identityOf(key);
    let state = this.#states.get(identity);
    if (state === undefined) this.#states.set(identity, (state = new KeyState()));
    return state;
  }

  /** Reports conflicting operations with equal timestamps. They are adjacent in the sweep. */
  #checkDistinct(operation: TimestampedOperation): void {
    for (const [f, key] of operation.accesses) {
      const { newest, lastRead } = this.#state(key);
      const others = [newest?.by, f !== 'r' && lastRead?.kind === 'read-write' ? lastRead : undefined];
      const other = others.find((one) => one !== operation && one?.timestamp === operation.timestamp);
      if (other === undefined) continue;
      this.#context.findings.add(
        'duplicate-timestamp',
        () =>
          sentence`${introduceTimestamped(other)} and ${introduceTimestamped(operation)} conflict on key ${cite.key(key)} but have the same commit timestamp, so their order is undefined`,
      );
    }
  }

  /** Checks that no other transaction committed a written key between this one's start and its commit. */
  #checkFirstCommitter(operation: TimestampedOperation): void {
    const { start, timestamp, accesses } = operation;
    const { findings } = this.#context;
    if (start > timestamp)
      findings.add(
        'start-after-commit',
        () => sentence`${introduceTimestamped(operation)} started after its own commit`,
      );
    const checked = new Set<unknown>();
    for (const [f, key] of accesses) {
      if (f === 'r' || checked.has(identityOf(key))) continue;
      checked.add(identityOf(key));
      const other = this.#state(key).newestAcknowledged;
      if (other === undefined || other === operation || other.timestamp <= start) continue;
      findings.add('lost-update', () => ({
        ...sentence`${introduceTimestamped(operation)} wrote key ${cite.key(key)}, which ${introduceTimestamped(other)} had committed since it started; snapshot isolation requires ${name(operation)} to abort`,
        operations: [indexOf(other), indexOf(operation)],
      }));
    }
  }
}
