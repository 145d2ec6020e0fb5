import { Processes } from '../../../history/history.ts';
import { locate } from '../../../history/history-error.ts';
import { Intake } from '../../../history/intake.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import type { OperationRecord } from '../../../history/read.ts';
import type { LinearizabilityOptions } from '../../linearizability/check-linearizability.ts';
import { linearizable } from '../../linearizability/linearizable.ts';
import type { Guarantee } from '../guarantee.ts';
import type { Verdict, Violated } from '../verdict.ts';
import type { IncrementalCheck, OpenCall } from './incremental-check.ts';

/**
 * Checks a history while it is recorded. After the first violation, every method returns that violation.
 *
 * @experimental
 */
export interface Monitor<Entry = Operation> {
  /**
   * Adds the next history entry, and returns a violation if there is one that no later entry can undo. To save work, it
   * may report the violation a few entries late, usually once the concurrent operations have completed.
   *
   * @throws HistoryError if the entry is malformed, contradicts earlier entries, or is unknown to the check
   */
  add(entry: Entry): Violated | undefined;
  /** Checks all entries so far, including those that `add` has postponed. Call it when no entry is waiting. */
  check(): Violated | undefined;
  /** The verdict on the complete history. Operations that are still open have an unknown outcome. */
  end(): Verdict;
  /** Set if a check that normally uses bounded memory is growing with the history. Explains why. */
  readonly warning: string | undefined;
}

/** Explanations can cite at least this many of the latest entries. */
const EXPLAINED_ENTRIES = 16_384;

/**
 * Creates a monitor, which checks a history as it is recorded, without storing it. As in a history file, an entry needs
 * only `process`, `type` and `f`, and clients may be named. See docs/how-to/online.md.
 *
 * @param checked options for `checkLinearizability`, or a guarantee with an `online` check
 * @throws TypeError if the guarantee needs the complete history
 * @experimental
 * @example
 * ```ts
 * import { assertHolds, createMonitor, type OperationRecord } from 'capcheck';
 *
 * async function watch(records: AsyncIterable<OperationRecord>) {
 *   const monitor = createMonitor({ spec: 'cas-register', independent: true });
 *   for await (const record of records) if (monitor.add(record)) break;
 *   assertHolds(monitor.end());
 * }
 * ```
 */
export function createMonitor(
  checked: Guarantee | (LinearizabilityOptions & { readonly independent?: boolean }),
): Monitor<OperationRecord> {
  const { name, online } = 'spec' in checked ? linearizable(checked) : checked;
  if (online === undefined)
    throw new TypeError(
      `the guarantee ${name} needs the whole history, so it cannot be monitored. Record the history and pass it to the guarantee's check()`,
    );
  const monitor = new OperationMonitor(online.start());
  const intake = new Intake({ renumber: true, independent: false });
  return {
    add(entry) {
      const operation = intake.sequence.nextIndex;
      try {
        return monitor.add(intake.accept(entry));
      } catch (error) {
        throw locate(error, { operation });
      }
    },
    check: () => monitor.check(),
    end: () => monitor.end(),
    get warning() {
      return monitor.warning;
    },
  };
}

/** Pairs the entries of a history for an incremental check, and lets it release old ones. */
export class OperationMonitor implements Monitor {
  readonly #check: IncrementalCheck;
  readonly #window: number;
  readonly #processes = new Processes();
  /** Indexed by the client's number in `#processes`. */
  readonly #open: (OpenCall | undefined)[] = [];
  #length = 0;
  /** The index at which the current window began. */
  #windowStart = 0;
  #violation: Violated | undefined;
  #verdict: Verdict | undefined;

  /** @param window number of entries between two calls of `forget` */
  constructor(check: IncrementalCheck, window: number = EXPLAINED_ENTRIES) {
    this.#check = check;
    this.#window = window;
  }

  get warning(): string | undefined {
    return this.#check.warning;
  }

  add(entry: Operation): Violated | undefined {
    if (this.#verdict !== undefined) throw new TypeError('cannot add an operation to a monitor after end()');
    if (this.#violation !== undefined) return this.#violation;
    this.#take(entry);
    this.#violation = this.#check.violation(false);
    if (this.#violation === undefined && this.#length % this.#window === 0) {
      this.#check.forget?.(this.#windowStart);
      this.#windowStart = entry.index;
    }
    return this.#violation;
  }

  check(): Violated | undefined {
    if (this.#verdict !== undefined) return this.#verdict.verdict === 'violated' ? this.#verdict : undefined;
    return (this.#violation ??= this.#check.violation(true));
  }

  end(): Verdict {
    return (this.#verdict ??= this.#violation ?? this.#check.end());
  }

  #take(entry: Operation): void {
    const { process, type } = entry;
    const client = this.#processes.idOf(process);
    this.#processes.add(entry, this.#length++);
    if (client < 0) this.#check.observe?.(entry);
    else if (type === 'invoke') {
      const call: OpenCall['call'] = { invoke: entry, completion: undefined, outcome: 'info' };
      this.#open[client] = { call, complete: this.#check.invoke(call) };
    } else {
      const { call, complete } = this.#open[client]!;
      this.#open[client] = undefined;
      call.completion = entry;
      call.outcome = type;
      complete?.();
    }
  }
}
