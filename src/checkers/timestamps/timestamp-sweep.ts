import { cite, sentence } from '../../text/sentence.ts';
import type { ReadContext } from '../external-consistency/compare-reads.ts';
import { Sweep } from '../external-consistency/sweep.ts';
import { indexOf, introduce, name, type TimestampedOperation } from '../external-consistency/timestamped.ts';
import { identityOf } from '../../history/canonical.ts';
import { baseOf, IsolationError, type IsolationLevel, orderOf, parseLevel } from '../isolation/level.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { RespectedOrder } from '../isolation/cycle-search.ts';
import { UnknownCommits } from '../external-consistency/key-state.ts';

/** An isolation level that timestamps can decide: its base level, and the additional order that it respects. */
export interface TimestampLevel {
  readonly name: IsolationLevel;
  readonly base: 'serializable' | 'snapshot-isolation';
  readonly order: RespectedOrder;
}

/** @throws IsolationError for a level that timestamps can't decide */
export function parseTimestampLevel(given: string): TimestampLevel {
  const name = parseLevel(given);
  const base = baseOf(name);
  if ((base !== 'serializable' && base !== 'snapshot-isolation') || name === 'repeatable-read')
    throw new IsolationError(
      `timestamps cannot check ${name}; they support serializable and snapshot-isolation with their strict, strong and strong-session forms`,
    );
  return { name, base, order: orderOf(name) };
}

/** A read or write event of a transaction, at its timestamp. */
export interface TimestampEvent {
  readonly at: number;
  readonly what: 'read' | 'write' | 'both';
  readonly operation: TimestampedOperation;
}

/**
 * The events of a transaction. Under snapshot isolation it reads at its start and writes at its commit; under
 * serializability it does both at its commit. Read-only transactions read at their read timestamp.
 *
 * @throws HistoryError if a read-write transaction lacks the `startTimestamp` that snapshot isolation needs
 */
export function eventsOf(operation: TimestampedOperation, { base }: TimestampLevel): readonly TimestampEvent[] {
  const { timestamp, start, kind } = operation;
  if (kind !== 'read-write') return [{ at: timestamp, what: 'read', operation }];
  if (base === 'serializable') return [{ at: timestamp, what: 'both', operation }];
  if (Number.isNaN(start))
    throw new HistoryError('is missing; snapshot isolation needs both startTimestamp and commitTimestamp', {
      operation: operation.completedAt,
      field: 'startTimestamp',
    });
  return [
    { at: start, what: 'read', operation },
    { at: timestamp, what: 'write', operation },
  ];
}

/**
 * Orders events by timestamp. At equal timestamps, commits precede the snapshots that include them; then history order
 * decides.
 */
export function compareEvents(a: TimestampEvent, b: TimestampEvent): number {
  return a.at - b.at || rank(a) - rank(b) || a.operation.number - b.operation.number;
}

function rank({ what }: TimestampEvent): number {
  return what === 'read' ? 1 : 0;
}

/** The newest commit that an operation must follow, by the order that its level respects. */
export interface Floor {
  readonly timestamp: number;
  readonly by: TimestampedOperation | undefined;
}

export const NO_FLOOR: Floor = { timestamp: -Infinity, by: undefined };

/** Tracks the highest commit timestamp that was acknowledged so far, per session or in real time. */
export class Floors {
  readonly #order: RespectedOrder;
  #highest: Floor = NO_FLOOR;
  readonly #bySession = new Map<unknown, Floor>();

  constructor(order: RespectedOrder) {
    this.#order = order;
  }

  /** The newest commit that an operation must follow if it is invoked now. */
  now(process: unknown): Floor {
    if (this.#order === 'none') return NO_FLOOR;
    return this.#order === 'realtime' ? this.#highest : (this.#bySession.get(process) ?? NO_FLOOR);
  }

  /** Records an acknowledged operation that completes now. */
  complete(operation: TimestampedOperation): void {
    const { kind, timestamp, invoke } = operation;
    if (kind !== 'read-write' || this.#order === 'none' || timestamp <= this.now(invoke.process).timestamp) return;
    const floor = { timestamp, by: operation };
    if (this.#order === 'realtime') this.#highest = floor;
    else this.#bySession.set(invoke.process, floor);
  }
}

/**
 * Checks the events of transactions in timestamp order (Chronos and Aion: Online Timestamp-based Transactional
 * Isolation Checking, ICDE 2025). Each read must return the newest version below it. Under snapshot isolation, no other
 * transaction may commit a key between the start and the commit of one that writes it. If the level respects session or
 * real-time order, timestamps must too.
 */
export class TimestampSweep {
  readonly unknown: UnknownCommits;
  readonly #level: TimestampLevel;
  readonly #sweep: Sweep;
  readonly #findings: ReadContext['findings'];
  readonly #floorOf: (operation: TimestampedOperation) => Floor;

  constructor(
    level: TimestampLevel,
    writers: ReadContext['writers'],
    floorOf: (operation: TimestampedOperation) => Floor,
    findings: ReadContext['findings'],
  ) {
    this.#level = level;
    this.#findings = findings;
    this.#floorOf = floorOf;
    this.unknown = new UnknownCommits((operation) => floorOf(operation).timestamp);
    this.#sweep = new Sweep(writers, this.unknown, findings);
  }

  take({ at, what, operation }: TimestampEvent): void {
    if (what === 'both') {
      this.#checkFloor(operation, at);
      this.#sweep.step(operation);
    } else if (what === 'read') {
      this.#checkFloor(operation, at);
      this.#sweep.read(operation, at + 1);
    } else {
      this.#checkConflicts(operation);
      this.#sweep.write(operation);
    }
  }

  /** Drops versions of registers that no later read can return, and calls `forget` for each. */
  forgetOld(operation: TimestampedOperation, forget: (key: unknown, value: unknown) => void): void {
    for (const [f, key] of operation.accesses) {
      if (f !== 'w') continue;
      const state = this.#sweep.stateOf(key);
      for (const { value } of state.dropOld()) forget(key, value);
    }
  }

  /**
   * Checks that an operation has a higher timestamp than the commits that it follows. A snapshot may have an equal one.
   */
  #checkFloor(operation: TimestampedOperation, at: number): void {
    const { timestamp, by } = this.#floorOf(operation);
    const isSnapshot = this.#level.base === 'snapshot-isolation' || operation.kind !== 'read-write';
    if (by === undefined || timestamp < at || (isSnapshot && timestamp === at)) return;
    const action = isSnapshot ? sentence`read` : sentence`committed`;
    const session = this.#level.order === 'session' ? sentence` on the same client` : sentence``;
    this.#findings.add('stale-order', () => ({
      ...sentence`${introduce(operation)} began${session} after ${introduce(by)} had completed, but ${action} at ${operation.scale.cite(at)}, which is not after that commit`,
      operations: [indexOf(by), indexOf(operation)],
    }));
  }

  /**
   * Checks that no written key was committed by another transaction between this one's start and commit (first
   * committer wins).
   */
  #checkConflicts(operation: TimestampedOperation): void {
    const { start, timestamp, accesses } = operation;
    if (start > timestamp)
      this.#findings.add('start-after-commit', () => sentence`${introduce(operation)} started after its own commit`);
    const checked = new Set<unknown>();
    for (const [f, key] of accesses) {
      if (f === 'r' || checked.has(identityOf(key))) continue;
      checked.add(identityOf(key));
      const other = this.#sweep.stateOf(key).newestAcknowledged;
      if (other === undefined || other === operation || other.timestamp <= start) continue;
      this.#findings.add('lost-update', () => ({
        ...sentence`${introduce(operation)} wrote key ${cite.key(key)}, which ${introduce(other)} had committed since it started; snapshot isolation requires ${name(operation)} to abort`,
        operations: [indexOf(other), indexOf(operation)],
      }));
    }
  }
}
