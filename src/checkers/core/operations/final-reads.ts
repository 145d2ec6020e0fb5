// Replicas may lag, so only a final read can show that a write is lost. This file chooses those reads for every checker.
//
// A history declares them with Jepsen's mark `final?` or with the nemesis event `final`, and a user with an option.
// Otherwise we guess that the last read of each replica is final. That guess can confirm a write, but never lose one.
import { assume } from '../../../history/assumption.ts';
import { identityOf } from '../../../history/canonical.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { HistoryError } from '../../../history/history-error.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { is, type Schema } from '../../../support/options.ts';
import { withAssumptions } from '../assumptions.ts';
import { finalPhaseStart } from '../cluster/phases.ts';
import { isInvocation } from '../findings.ts';
import type { Assumption, Verdict } from '../verdict.ts';

/** What a user can declare about the end of a history. */
export interface FinalReadOptions {
  /** Declares that replicas had caught up before their last reads, in a history without `final?` marks. Default: false. */
  readonly lastReadsFinal?: boolean | undefined;
  /** Lets the check hold although no read could have shown some acknowledged writes. Default: false. */
  readonly allowUnreadWrites?: boolean | undefined;
}

export const FINAL_READ_OPTIONS = ['lastReadsFinal', 'allowUnreadWrites'] as const;
export const FINAL_READ_RULES: Schema<FinalReadOptions> = { lastReadsFinal: is.boolean, allowUnreadWrites: is.boolean };

const LAST_ARE_FINAL = 'the last reads are final';
const ADVICE_ON_LAST =
  'If the store had had time to catch up, add --last-reads-final (`lastReadsFinal`), or mark the reads `final?`';

/** Whether an operation is marked `final?`, Jepsen's flag for reads that follow the recovery from all faults. */
export function isMarkedFinal({ invoke, completion }: Invocation): boolean {
  return invoke['final?'] === true || completion?.['final?'] === true;
}

/** Whether the history states which reads are final: at least one has the field `final?`, even if it is false. */
export function hasFinalMarks(reads: readonly Invocation[]): boolean {
  return reads.some((read) => isMarkedFinal(read) || read.invoke['final?'] === false);
}

/** The server that answered an operation, if the history records it. */
export function nodeOf({ invoke, completion }: Invocation): unknown {
  return completion?.['node'] ?? invoke['node'];
}

/** Identifies the replica that an operation used. Without a `node`, each process is taken to have its own. */
export function replicaUsedBy(operation: Invocation): unknown {
  return nodeOf(operation) ?? [operation.invoke.process];
}

/**
 * The assumption about acknowledged writes that no read could have shown.
 *
 * @param what a clause that says which writes they are
 * @param advice how to read them
 */
export function unreadWrites(what: string, advice: string, { allowUnreadWrites }: FinalReadOptions): Assumption {
  return allowUnreadWrites === true
    ? assume.declaredBy({ allowUnreadWrites }, 'allowUnreadWrites', `nothing was lost, although ${what}`)[0]!
    : assume.unconfirmed(what, `${advice}, or add --allow-unread-writes (\`allowUnreadWrites\`)`);
}

/**
 * What a check asks of final reads.
 *
 * - `agreement`: each replica has arrived at the same state. That is owed only after the last update.
 * - `completeness`: nothing is missing that was acknowledged before the read. The very last read always counts, and
 *   reads without a `node` count as one replica.
 * - `position`: each consumer has reached the end, whichever server it asks.
 */
export type Purpose = 'agreement' | 'completeness' | 'position';

interface LastRead<Read> {
  readonly start: number;
  readonly read: Read | undefined;
}

/**
 * Finds the final reads that carry no mark, one entry at a time. A checker judges marked reads as they arrive, and asks
 * for the others when the history has ended.
 *
 * @typeParam Read what the checker keeps of a read
 */
export class FinalReads<Read = Invocation> {
  /** Whether the history marks its final reads, so that no others are final. */
  hasMarks = false;
  readonly #purpose: Purpose;
  readonly #isDeclared: boolean;
  /** By subject, such as a key or an account, and then by replica. */
  readonly #last = new Map<unknown, Map<unknown, LastRead<Read>>>();
  readonly #lastUpdates = new Map<unknown, number>();
  #phaseStart = Infinity;

  constructor(purpose: Purpose, { lastReadsFinal = false }: FinalReadOptions) {
    this.#purpose = purpose;
    this.#isDeclared = lastReadsFinal;
  }

  /** Call this for each read, both at its invocation and at its completion. */
  noteMarks(read: Invocation | Operation): void {
    this.hasMarks ||= isInvocation(read) ? hasFinalMarks([read]) : typeof read['final?'] === 'boolean';
  }

  observe(entry: Operation): void {
    if (startsFinalPhase(entry)) this.#phaseStart = Math.min(this.#phaseStart, entry.index);
  }

  /** Call this at the invocation of an update, and again at its completion. */
  addUpdate({ invoke, completion }: Invocation, subject?: unknown): void {
    const identity = identityOf(subject);
    this.#lastUpdates.set(identity, Math.max(this.#lastUpdates.get(identity) ?? -1, (completion ?? invoke).index));
  }

  /** @param read undefined if it did not succeed, which leaves its replica without a final read */
  addRead(by: Invocation | Operation, read: Read | undefined, subject?: unknown): void {
    const start = (isInvocation(by) ? by.invoke : by).index;
    const replicas = this.#last.getOrInsertComputed(identityOf(subject), () => new Map());
    const replica = isInvocation(by) ? identityOf(this.#replicaOf(by)) : undefined;
    if (start >= (replicas.get(replica)?.start ?? -1)) replicas.set(replica, { start, read });
  }

  /** The reads that may yet turn out to be final. */
  get candidates(): readonly Read[] {
    return readsIn([...this.#last.values()].flatMap((replicas) => [...replicas.values()]));
  }

  /**
   * Runs a check with the final reads that carry no mark. If they are only guessed, a violation that needs them is
   * `unknown`.
   *
   * @param withoutThem the verdict if those reads may lag
   */
  decide(check: (reads: readonly Read[]) => Verdict, withoutThem = (): Verdict => check([])): Verdict {
    const last = this.hasMarks ? [] : this.#lastOfReplicas();
    const inFinalPhase = last.filter(({ start }) => start > this.#phaseStart);
    if (last.length === 0 || inFinalPhase.length > 0) return check(readsIn(inFinalPhase));

    const verdict = check(readsIn(last));
    const declared = assume.declaredBy({ lastReadsFinal: this.#isDeclared }, 'lastReadsFinal', LAST_ARE_FINAL);
    if (declared.length > 0) return withAssumptions(verdict, declared);
    if (verdict.verdict !== 'violated') return verdict;
    // Report only the anomalies that are certain.
    const otherwise = withoutThem();
    if (otherwise.verdict === 'violated') return otherwise;
    return withAssumptions(verdict, [assume.guessed(LAST_ARE_FINAL, ADVICE_ON_LAST, otherwise.verdict)]);
  }

  #replicaOf(read: Invocation): unknown {
    if (this.#purpose === 'position') return read.invoke.process;
    return this.#purpose === 'agreement' ? replicaUsedBy(read) : nodeOf(read);
  }

  #lastOfReplicas(): readonly LastRead<Read>[] {
    return [...this.#last].flatMap(([subject, replicas]) => {
      const reads = [...replicas.values()].filter(({ read }) => read !== undefined);
      const lastUpdate = this.#lastUpdates.get(subject) ?? -1;
      const latest = this.#purpose === 'completeness' ? reads.reduce((a, { start }) => Math.max(a, start), -1) : -1;
      return reads.filter(({ start }) => start > lastUpdate || start === latest);
    });
  }
}

function readsIn<Read>(last: readonly LastRead<Read>[]): readonly Read[] {
  return last.toSorted((a, b) => a.start - b.start).flatMap(({ read }) => (read === undefined ? [] : [read]));
}

export function startsFinalPhase({ process, f }: Operation): boolean {
  return process === 'nemesis' && f === 'final';
}

/** Whether a read is final, given the end of the last write of its key. */
export type IsFinal = (read: Invocation, lastWrite: Operation | undefined) => boolean;

/**
 * For checks that see the whole history: tells the final reads by `settleMicros`, the final phase or the marks.
 * Undefined if there is none of these.
 *
 * @throws HistoryError for `settleMicros` on a history without times
 */
export function declaredFinalReads(history: History, settleMicros: number | undefined): IsFinal | undefined {
  if (settleMicros !== undefined) return hasSettled(history, settleMicros);
  const phase = finalPhaseStart(history);
  // A key that is written in the final phase has had no time to converge, so none of its reads count.
  if (phase !== undefined)
    return (read, lastWrite) =>
      (lastWrite?.index ?? -1) < phase && read.invoke.index > phase && read.invoke['final?'] !== false;
  const marked = new Set(history.view(markedFinal));
  return marked.size > 0 || hasFinalMarks(history.invocations) ? (read) => marked.has(read) : undefined;
}

/** The operations that are marked `final?`. Read it with `history.view`. */
export function markedFinal({ invocations }: History): readonly Invocation[] {
  return invocations.filter(isMarkedFinal);
}

function hasSettled(history: History, settleMicros: number): IsFinal {
  if (settleMicros > 0 && history.invocations.length > 0 && !history.hasTimes)
    throw new HistoryError(
      'the history has no times; mark its final reads with "final?" instead of using --settle (`settleMicros`)',
    );
  const lastFault = history.nemesis().findLast(({ f }) => f !== 'final');
  // A fault that is still active at the end may keep replicas apart indefinitely.
  if (lastFault?.f.startsWith('start') === true) return () => false;
  const follows = ({ invoke }: Invocation, event: Operation | undefined): boolean =>
    event === undefined || (event.index < invoke.index && event.time + settleMicros * 1000 <= invoke.time);
  return (read, lastWrite) => follows(read, lastFault) && follows(read, lastWrite);
}
