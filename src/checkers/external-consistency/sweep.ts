import { cite, sentence } from '../../text/sentence.ts';
import { describeGap } from '../isolation/describe.ts';
import { ListReads, type ReadContext, RegisterReads } from './compare-reads.ts';
import {
  type Access,
  indexOf,
  introduce,
  type TimestampedOperation,
  type WriterIndex,
  Writers,
} from './timestamped.ts';
import type { Findings } from '../findings.ts';
import { identityOf } from '../../history/canonical.ts';
import { KeyState, UnknownCommits } from './key-state.ts';

/**
 * Replays all operations in timestamp order and compares every read with the commits below it: strictly below the
 * commit timestamp of a read-write operation, at or below the read timestamp of a read-only one. Operations that
 * conflict on a key must not share a timestamp.
 *
 * @returns for each operation, the newest commit timestamp that its reads saw
 */
export function sweepTimestamps(operations: readonly TimestampedOperation[], findings: Findings): Float64Array {
  const newestSeen = new Float64Array(operations.length).fill(-Infinity);
  const floors = findFloors(operations);
  const unknown = new UnknownCommits(({ number }) => floors.timestamp[number]!);
  const sweep = new Sweep(new Writers(operations), unknown, findings);
  const acknowledged = operations.filter(({ outcome }) => outcome === 'ok');
  acknowledged.sort((a, b) => a.timestamp - b.timestamp || rank(a) - rank(b));
  for (const operation of acknowledged) newestSeen[operation.number] = sweep.step(operation);
  return newestSeen;
}

/** At equal timestamps, commits precede the snapshots that include them. */
function rank({ kind }: TimestampedOperation): number {
  return kind === 'read-write' ? 0 : 1;
}

const NOTHING: readonly Access[] = [];

/** The writes of a key among the first `count` accesses of an operation. */
function ownWrites(accesses: readonly Access[], count: number, key: unknown): readonly Access[] {
  const identity = identityOf(key);
  const isOwn = ([f, other]: Access, i: number): boolean => i < count && f !== 'r' && identityOf(other) === identity;
  return accesses.some(isOwn) ? accesses.filter(isOwn) : NOTHING;
}

/** Processes operations in timestamp order and compares their reads with the commits so far. */
export class Sweep {
  readonly #states = new Map<unknown, KeyState>();
  readonly #context: ReadContext;
  readonly #lists: ListReads;
  readonly #registers: RegisterReads;

  constructor(writers: WriterIndex, unknown: UnknownCommits, findings: Pick<Findings, 'add'>) {
    this.#context = { writers, unknown, findings, requireOthers: (writer) => this.#requireOthers(writer) };
    this.#lists = new ListReads(this.#context);
    this.#registers = new RegisterReads(this.#context);
  }

  /** Performs the reads and writes of an operation at its timestamp. Returns what `read` returns. */
  step(operation: TimestampedOperation): number {
    const { accesses, timestamp, kind } = operation;
    if (kind === 'read-write')
      for (const [f, key] of accesses) this.#checkDistinct(operation, key, this.stateOf(key), f !== 'r');
    const newest = this.read(operation, kind === 'read-write' ? timestamp : timestamp + 1);
    this.write(operation);
    return newest;
  }

  /**
   * @param bound exactly the commits below it have been processed
   * @returns the newest commit timestamp that the reads certainly saw
   */
  read(operation: TimestampedOperation, bound: number): number {
    const { accesses } = operation;
    let newest = -Infinity;
    for (let i = 0; i < accesses.length; i++) {
      const [f, key, value] = accesses[i]!;
      if (f !== 'r') continue;
      const state = this.stateOf(key);
      const own = i === 0 ? NOTHING : ownWrites(accesses, i, key);
      const read = { operation, key, value, bound, own, state };
      const isList = Array.isArray(value) || own.some((access) => access[0] === 'append');
      newest = Math.max(newest, isList ? this.#lists.check(read) : this.#registers.check(read));
    }
    for (const [f, key] of accesses) if (f === 'r') this.stateOf(key).lastRead = operation;
    return newest;
  }

  write(operation: TimestampedOperation): void {
    for (const [f, key, value] of operation.accesses) if (f !== 'r') this.stateOf(key).push(value, operation);
  }

  #requireOthers(writer: TimestampedOperation): void {
    for (const [f, key, value] of writer.accesses) {
      if (f === 'r') continue;
      const { versions, required } = this.stateOf(key);
      if (!versions.some(({ by }) => by === writer)) required.push({ value, by: writer });
    }
  }

  stateOf(key: unknown): KeyState {
    const identity = identityOf(key);
    let state = this.#states.get(identity);
    if (state === undefined) this.#states.set(identity, (state = new KeyState()));
    return state;
  }

  /** Reports conflicting operations with equal timestamps. They are adjacent in the sweep. */
  #checkDistinct(operation: TimestampedOperation, key: unknown, { newest, lastRead }: KeyState, writes: boolean): void {
    const others = [newest?.by, writes && lastRead?.kind === 'read-write' ? lastRead : undefined];
    const other = others.find((one) => one !== undefined && one !== operation && one.timestamp === operation.timestamp);
    if (other === undefined) return;
    this.#context.findings.add(
      'duplicate-timestamp',
      () =>
        sentence`${introduce(other)} and ${introduce(operation)} conflict on key ${cite.key(key)} but have the same commit timestamp, so their order is undefined`,
    );
  }
}

/**
 * For each operation, the highest timestamp that was visible at its invocation, and the number of the operation with
 * that timestamp, or -1.
 */
interface Floors {
  readonly timestamp: Float64Array;
  readonly by: Int32Array;
}

/**
 * Finds for every operation the highest timestamp among those that completed before its invocation. A read-write
 * operation counts with its commit timestamp; a read with the newest commit that it saw, because that commit was
 * visible before the read completed. One sweep.
 */
function findFloors(operations: readonly TimestampedOperation[], newestSeen?: Float64Array): Floors {
  const timestamp = new Float64Array(operations.length);
  const by = new Int32Array(operations.length);
  const completions = operations
    .filter(({ outcome }) => outcome === 'ok')
    .sort((a, b) => a.completedAt - b.completedAt);
  let highest = -Infinity;
  let holder = -1;
  let next = 0;
  operations.forEach(({ invokedAt }, i) => {
    for (; next < completions.length; next++) {
      const { number, completedAt, kind, timestamp: own } = completions[next]!;
      if (completedAt > invokedAt) break;
      const brought = kind === 'read-write' ? own : (newestSeen?.[number] ?? -Infinity);
      if (brought <= highest) continue;
      highest = brought;
      holder = number;
    }
    timestamp[i] = highest;
    by[i] = holder;
  });
  return { timestamp, by };
}

/**
 * Checks that timestamps respect real time (Corbett et al., Spanner, OSDI 2012, section 4.1.2): operations that
 * completed before another was invoked have a lower timestamp, or for a strong read, no higher one. Stale reads are
 * exempt.
 */
export function checkRealtimeOrder(
  operations: readonly TimestampedOperation[],
  newestSeen: Float64Array,
  findings: Findings,
): void {
  const floors = findFloors(operations, newestSeen);
  operations.forEach((operation, i) => {
    const timestamp = floors.timestamp[i]!;
    const by = operations[floors.by[i]!];
    if (by === undefined || operation.outcome !== 'ok' || operation.kind === 'stale-read') return;
    const inOrder =
      operation.kind === 'read-write' ? timestamp < operation.timestamp : timestamp <= operation.timestamp;
    if (inOrder) return;
    findings.add('stale-order', () => {
      const order = sentence`${introduce(by)} completed${describeGap(by.completion!, operation.invoke)} before ${introduce(operation)} began`;
      const seen =
        by.kind === 'read-write' ? sentence`` : sentence`, and had seen a commit at ${by.scale.cite(timestamp)}`;
      const relation = operation.timestamp === timestamp ? sentence`equals` : sentence`is below`;
      return {
        ...sentence`${order}${seen}, but the later transaction's timestamp ${by.scale.cite(operation.timestamp)} ${relation} ${by.scale.cite(timestamp)}`,
        operations: [indexOf(by), indexOf(operation)],
      };
    });
  });
}
