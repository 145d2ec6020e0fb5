import { sameValue } from './canonical.ts';
import { HistoryError, show } from './history-error.ts';
import type { Operation, Process } from './operation.generated.ts';
import { codeOfType, INFO, INVOKE, OK, OPERATION_TYPES } from './operation.ts';

/**
 * The outcome of an operation from its client's view. `info` means unknown: it may take effect at any later time, or
 * never.
 */
export type Outcome = 'ok' | 'fail' | 'info';

/** A client operation from its invocation to its completion. Without a completion, its outcome is `info`. */
export interface Invocation {
  readonly invoke: Operation;
  readonly completion: Operation | undefined;
  readonly outcome: Outcome;
}

export const NO_REAL_TIME =
  'the history has no invocations, so it has no real-time order. Record them, choose an isolation level that does not depend on real time, or add --file-order (`sorted: false`) if the operations ran one at a time';

/**
 * A recorded history, the only input of checkers. Operations are in the order of recording. That order, not `time`,
 * determines which one precedes another.
 */
export class History {
  readonly operations: readonly Operation[];
  /** Maps each position to the position of the matching invocation or completion, or to -1. */
  readonly pairs: Int32Array;
  /**
   * False if the history orders each client's operations but not operations across clients, as in files from
   * transaction checkers. The overall order of `operations` is then meaningless.
   */
  readonly hasRealTime: boolean;
  /** Client operations in the order of their invocations. */
  readonly invocations: readonly Invocation[];
  readonly #views = new Map<unknown, unknown>();

  /** @throws HistoryError if an operation contradicts earlier ones (see `pairOperations`) */
  constructor(operations: readonly Operation[], options: PairingOptions & { readonly hasRealTime?: boolean } = {}) {
    this.operations = operations;
    this.hasRealTime = options.hasRealTime ?? true;
    const { original }: Annotating = options;
    this.pairs = original?.pairs ?? pairOperations(operations, options);
    this.invocations = collectInvocations(operations, this.pairs, original?.invocations ?? []);
  }

  /**
   * Whether times were recorded. If not, the `time` of each operation is its `index`: it orders operations, but must
   * never be shown or compared as an instant or a duration. Also correct for a subset of a history's operations.
   */
  get hasTimes(): boolean {
    return this.view(hasRecordedTimes);
  }

  /** Returns `read(this)`, memoized so that a claim's checkers can share derived data. */
  view<T>(read: (history: History) => T): T {
    if (!this.#views.has(read)) this.#views.set(read, read(this));
    return this.#views.get(read) as T;
  }

  /** Returns the observations named `f` from servers and other non-clients, in order. Excludes the nemesis. */
  observations(f: string): readonly Operation[] {
    return this.view(observationsByName).get(f) ?? [];
  }

  /** The operations of the nemesis, in order. */
  nemesis(): readonly Operation[] {
    return this.view(nemesisOperations);
  }

  /** Client operations with one of the given names (`f`). */
  of(...names: readonly string[]): readonly Invocation[] {
    const byName = this.view(invocationsByName);
    const [first = [], ...others] = names.flatMap((f) => (byName.has(f) ? [byName.get(f)!] : []));
    return others.length === 0 ? first : this.invocations.filter(({ invoke }) => names.includes(invoke.f));
  }
}

/** The constructor's options, with one that is not public. */
interface Annotating extends PairingOptions {
  readonly hasRealTime?: boolean;
  readonly original?: History;
}

/**
 * A history that shares what it can with the original.
 *
 * @param operations those of the original, some of them with further fields
 */
export function annotatedHistory(original: History, operations: readonly Operation[]): History {
  const options: Annotating = { original, hasRealTime: original.hasRealTime };
  return new History(operations, options);
}

/** The client operations by their names, in the order in which the names first appear. */
export function invocationsByName({ invocations }: History): ReadonlyMap<string, readonly Invocation[]> {
  return Map.groupBy(invocations, ({ invoke }) => invoke.f);
}

function hasRecordedTimes({ operations }: History): boolean {
  return operations.some(({ index, time }) => time !== index);
}

function observationsByName({ operations }: History): ReadonlyMap<string, readonly Operation[]> {
  const observations = operations.filter(({ process }) => typeof process === 'string' && process !== 'nemesis');
  return Map.groupBy(observations, ({ f }) => f);
}

function nemesisOperations({ operations }: History): readonly Operation[] {
  return operations.filter(({ process }) => process === 'nemesis');
}

/** @param known invocations that are reused if their entries are the same */
function collectInvocations(
  operations: readonly Operation[],
  pairs: Int32Array,
  known: readonly Invocation[],
): readonly Invocation[] {
  const invocations = known.slice();
  let count = 0;
  operations.forEach((invoke, position) => {
    if (invoke.type !== 'invoke' || typeof invoke.process === 'string') return;
    const completion = operations[pairs[position] ?? -1];
    const outcome = completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
    const same = invocations[count];
    if (same?.invoke !== invoke || same.completion !== completion) invocations[count] = { invoke, completion, outcome };
    count++;
  });
  return invocations;
}

export interface PairingOptions {
  /**
   * Allows `time` to go backwards, because Jepsen reads the clock before the order of operations is decided. Default:
   * false.
   */
  readonly approximateTime?: boolean;
}

/**
 * Pairs each client invocation with its completion. Maps each position to its counterpart's position, or -1. A process
 * is a logical thread: it has at most one pending invocation, and cannot continue after an unknown outcome.
 *
 * @throws HistoryError if an operation contradicts earlier ones (see `Processes.step`), or time goes backwards
 */
export function pairOperations(operations: readonly Operation[], options: PairingOptions = {}): Int32Array {
  const pairs = new Int32Array(operations.length).fill(-1);
  const processes = new Processes();
  let previous = -Infinity;
  operations.forEach((operation, position) => {
    const { time } = operation;
    if (time < previous && options.approximateTime !== true)
      throw new HistoryError(`time goes backwards from ${previous} to ${time}`, { operation: position, field: 'time' });
    previous = time;
    const invocation = processes.add(operation, position);
    if (invocation < 0) return;
    pairs[invocation] = position;
    pairs[position] = invocation;
  });
  return pairs;
}

const IDLE = -1;
const RETIRED = -2;

/**
 * The processes of a history, numbered in the order of their first appearance: clients 0, 1, 2 …, all others -1, -2, -3
 * … Checks that each client has at most one pending invocation, and none after an unknown outcome.
 */
export class Processes {
  readonly clients: number[] = [];
  readonly observers: string[] = [];
  readonly #ids: Map<Process, number> = new Map();
  /** Fast lookup for small client numbers. Stores each id plus one. */
  readonly #first = new Int32Array(1024);
  /** For each client, the position of its pending invocation, or IDLE, or RETIRED. */
  readonly #open: number[] = [];
  /** For each client, the `f` and the `key` of its last invocation. */
  readonly #fs: unknown[] = [];
  readonly #keys: unknown[] = [];

  idOf(process: Process): number {
    const small = typeof process === 'number' ? this.#first[process] : undefined;
    if (small !== undefined && small > 0) return small - 1;
    const id = this.#findId(process);
    // No bounds check is needed, because writing past the end of a typed array does nothing.
    if (typeof process === 'number') this.#first[process] = id + 1;
    return id;
  }

  #findId(process: Process): number {
    const known = this.#ids.get(process);
    if (known !== undefined) return known;
    const id = typeof process === 'number' ? this.clients.push(process) - 1 : -this.observers.push(process);
    if (id >= 0) this.#open.push(IDLE);
    this.#ids.set(process, id);
    return id;
  }

  /** {@link step} for an operation. */
  add(operation: Operation, position: number): number {
    return this.step(this.idOf(operation.process), codeOfType(operation.type), position, operation.f, operation['key']);
  }

  /**
   * Processes the next event of a process. Returns the position of the invocation that it completes, or -1.
   *
   * @param id from `idOf`
   * @param type code of a type
   * @throws HistoryError for a completion without invocation, a second invocation while one is pending, any event
   * after `info`, or a completion whose `f` or `key` is not that of its invocation
   */
  step(id: number, type: number, position: number, f: unknown, key: unknown): number {
    if (id < 0) return -1;
    const open = this.#open[id] ?? IDLE;
    if (open === RETIRED)
      throw misuse(position, 'process', `process ${this.clients[id]} continues after an info completion`);
    if (type === INVOKE) {
      if (open !== IDLE)
        throw misuse(
          position,
          'process',
          `process ${this.clients[id]} invokes an operation while operation ${open} is pending`,
        );
      this.#open[id] = position;
      this.#fs[id] = f;
      this.#keys[id] = key;
      return -1;
    }
    if (open === IDLE)
      throw misuse(
        position,
        'type',
        `process ${this.clients[id]} completes (${OPERATION_TYPES[type]}) without an invocation`,
      );
    if (f !== this.#fs[id]) throw differs(position, 'f', f, this.#fs[id]);
    if (type === OK && key !== undefined && key !== this.#keys[id] && !sameValue(key, this.#keys[id]))
      throw differs(position, 'key', key, this.#keys[id]);
    this.#open[id] = type === INFO ? RETIRED : IDLE;
    return open;
  }
}

function misuse(operation: number, field: string, problem: string): HistoryError {
  return new HistoryError(problem, { operation, field });
}

function differs(operation: number, field: string, completed: unknown, invoked: unknown): HistoryError {
  const expected = invoked === undefined ? 'none; record it in the invocation' : show(invoked);
  return misuse(
    operation,
    field,
    `the completion has the ${field} ${show(completed)}, but its invocation has ${expected}`,
  );
}
