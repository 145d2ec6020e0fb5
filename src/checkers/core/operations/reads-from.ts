import { canonicalText } from '../../../history/canonical.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { show } from '../../../history/history-error.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { type Access, type KeyOperations, readAccesses } from './accesses.ts';
import { acknowledgedAt } from './precedence.ts';
import { resultOf, valueError } from './values.ts';

/** A write of one register that did not fail. */
export interface RegisterWrite extends Access {
  /** The key as canonical text. */
  readonly register: string;
  /** For a conditional write that took effect, the write of the value that it found. */
  replaced: RegisterWrite | undefined;
  /** The history index before which it can't have taken effect: its own invocation, or that of a write it follows. */
  notBefore: number;
}

/**
 * A register access, linked to the write that produced its value. The access is a successful read, a write that may
 * have taken effect, or the comparison of a conditional write that did.
 */
export interface TracedAccess extends Access {
  /** Also true for a comparison, which has read the value that it expected. */
  readonly isRead: boolean;
  readonly isComparison: boolean;
  /** The key as canonical text. */
  readonly register: string;
  /**
   * The write that produced the value, which for a write is the operation itself. Undefined for a read that returned
   * null, or that ended before any write of its value began.
   */
  readonly write: RegisterWrite | undefined;
  /** For a read of null: the delete that may have taken effect last, among deletes invoked before the read ended. */
  readonly lastDelete: Invocation | undefined;
}

/** For each write that certainly took effect, the first completion that shows this. */
export type WriteProofs = ReadonlyMap<Invocation, Operation>;

export interface ReadsFrom {
  /**
   * In the order in which they can depend on each other: a write counts from its invocation, because it may be read
   * before it completes, and a read from its completion. A comparison comes just before its write.
   */
  readonly accesses: readonly TracedAccess[];
  /** What acknowledgements show: a write's own, or that of a conditional write that follows it. */
  readonly acknowledged: WriteProofs;
  /** What acknowledgements and reads show. */
  readonly shown: WriteProofs;
}

/**
 * Traces each read to its write.
 *
 * @throws HistoryError for an unknown operation, or if a value other than null is written to a key twice
 */
export function traceAccesses(history: History, operations: KeyOperations): ReadsFrom {
  if (!VIEWS.has(operations)) VIEWS.set(operations, (given) => trace(given, operations));
  return history.view(VIEWS.get(operations)!);
}

/** Caches one view function per `KeyOperations`, so that checks with the same operations trace a history only once. */
const VIEWS = new WeakMap<KeyOperations, (history: History) => ReadsFrom>();

type Event = Omit<TracedAccess, 'lastDelete'> & { lastDelete: Invocation | undefined; readonly index: number };

function trace(history: History, operations: KeyOperations): ReadsFrom {
  const { reads, writes } = readAccesses(history, operations);
  const table = new WriteTable(writes);
  const events: Event[] = [];
  const add = (kind: 'read' | 'write' | 'comparison', access: Access, index: number, write?: RegisterWrite): void => {
    const { operation, key, value, expected } = access;
    const [isRead, isComparison] = [kind !== 'write', kind === 'comparison'];
    const register = write?.register ?? canonicalText(key);
    events.push({
      operation,
      key,
      value,
      expected,
      isRead,
      isComparison,
      register,
      write,
      lastDelete: undefined,
      index,
    });
  };
  for (const write of table.all) add('write', write, write.operation.invoke.index, write);
  for (const read of reads) {
    const index = acknowledgedAt(read.operation);
    add('read', read, index, table.find(canonicalText(read.key), read.value, index));
  }
  const proofs = events
    .filter(({ operation, write }) => operation.outcome === 'ok' && write !== undefined)
    .sort((a, b) => acknowledgedAt(a.operation) - acknowledgedAt(b.operation));
  const shown = table.effectsOf(proofs, true);
  const acknowledged = table.effectsOf(
    proofs.filter(({ isRead }) => !isRead),
    false,
  );
  for (const write of table.all) {
    const effect = shown.get(write.operation);
    if (write.expected !== undefined && effect !== undefined)
      add('comparison', { ...write, value: write.expected }, effect.index, write.replaced);
  }
  traceAbsences(events.sort((a, b) => a.index - b.index));
  const positionOf = (event: Event): number => (event.isComparison ? comparedAt(event.operation) : event.index);
  return { accesses: events.sort((a, b) => positionOf(a) - positionOf(b)), acknowledged, shown };
}

/** The position of a conditional write's comparison: after all earlier entries of the history, and before the write. */
export function comparedAt({ invoke }: Invocation): number {
  return invoke.index - 0.5;
}

function traceAbsences(events: readonly Event[]): void {
  const lastDeletes = new Map<string, Invocation>();
  for (const event of events) {
    if (event.value !== null) continue;
    const lastDelete = lastDeletes.get(event.register);
    if (event.isRead) event.lastDelete = lastDelete;
    else if (lastDelete === undefined || acknowledgedAt(event.operation) > acknowledgedAt(lastDelete))
      lastDeletes.set(event.register, event.operation);
  }
}

class WriteTable {
  readonly all: RegisterWrite[] = [];
  readonly #byValue = new Map<string, RegisterWrite>();
  readonly #conditional: ReadonlyMap<Invocation, readonly RegisterWrite[]>;

  constructor(writes: readonly Access[]) {
    for (const { operation, key, value, expected } of writes) {
      if (operation.outcome === 'fail') continue;
      const { invoke } = operation;
      const register = canonicalText(key);
      const write = { operation, key, value, expected, register, replaced: undefined, notBefore: invoke.index };
      this.all.push(write);
      if (value !== null && this.#byValue.getOrInsert(`${register} ${canonicalText(value)}`, write) !== write)
        throw valueError(invoke, `${show(value)} is written twice; values must be unique to trace reads to writes`);
    }
    const conditional = this.all.filter(({ expected }) => expected !== undefined);
    this.#conditional = Map.groupBy(conditional, ({ operation }) => operation);
  }

  /** The write of a value, if it began before an index. */
  find(register: string, value: unknown, index: number): RegisterWrite | undefined {
    const write = this.#byValue.get(`${register} ${canonicalText(value)}`);
    return write !== undefined && write.operation.invoke.index < index ? write : undefined;
  }

  /**
   * An access proves that its write took effect, and with it each write that this one replaced.
   *
   * @param proofs successful accesses that have a write, in the order of their completions
   * @param link whether to look up what conditional writes replaced, instead of following the known links
   */
  effectsOf(proofs: readonly TracedAccess[], link: boolean): WriteProofs {
    const effects = new Map<Invocation, Operation>();
    for (const { operation, write } of proofs) {
      const result = resultOf(operation);
      const chain: RegisterWrite[] = [];
      const prove = (proven: RegisterWrite | undefined): void => {
        if (proven === undefined || effects.has(proven.operation)) return;
        effects.set(proven.operation, result);
        chain.push(...(this.#conditional.get(proven.operation) ?? []));
      };
      prove(write);
      for (const later of chain) {
        const earlier = link ? this.find(later.register, later.expected, result.index) : undefined;
        // Writes that found each other's values are phantoms, and get no order.
        if (earlier !== undefined && effects.get(earlier.operation) !== result) later.replaced = earlier;
        prove(later.replaced);
      }
      for (const later of chain.reverse()) later.notBefore = Math.max(later.notBefore, later.replaced?.notBefore ?? -1);
    }
    return effects;
  }
}
