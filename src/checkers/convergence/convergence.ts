import { identityOf } from '../../history/canonical.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { type Entry, type KeyOperations, readAccesses, REGISTER_OPERATIONS } from '../accesses.ts';
import { isOfCore, readCore } from '../cluster/core.ts';
import { finalPhaseStart } from '../cluster/final-phase.ts';
import type { Guarantee } from '../guarantee.ts';
import { resultOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { compareCopies, type Comparison, type Copy, finalObservations } from './copies.ts';

export interface ConvergenceOptions extends Comparison {
  /**
   * The client operations, for the comparison of final reads; `false` to compare only replicas. Default: `read`, `get`,
   * `write`, `put`, `cas` and `delete` of a value or of `[key, value]`.
   */
  readonly operations?: KeyOperations | false;
  /**
   * A read is final if it begins this long after the last write of its key and the last nemesis event. Without it, final
   * reads are those marked `final?` and those after the nemesis event `final`.
   */
  readonly settleMicros?: number;
  /** Also compares the states that servers report at the end, which makes the check white-box. */
  readonly replicas?: ReplicaOptions;
}

export interface ReplicaOptions {
  /** The name (`f`) of the observation in which a server reports its state. Its last one counts. */
  readonly observation: string;
  /** Extracts the state. An entry's `owners` are the servers that must have its key; by default, all that report. */
  readonly entries: (observation: Operation) => readonly (Entry & { readonly owners?: readonly string[] })[];
  /** Whether a replica may lack a key, as a cache may. Default: false. */
  readonly allowMissing?: boolean;
}

/** {@link checkConvergence} as a guarantee for a claim. */
export function convergence(options: Omit<ConvergenceOptions, 'kind'> = {}): Guarantee {
  const { settleMicros, replicas } = options;
  return {
    name: 'convergence',
    promise:
      'Once faults and writes have stopped and the system has recovered, all copies of a key have the same value.',
    evidence: replicas === undefined ? 'black-box' : 'white-box',
    ...(settleMicros === undefined ? {} : { parameters: { settleMicros } }),
    anomalies: {
      'diverged-replicas': 'Replicas of a key still differed after recovery.',
      'diverged-reads': 'Reads of a key still returned different values after the last write and recovery.',
    },
    check: (history) => checkConvergence(history, options),
  };
}

/**
 * Checks convergence (eventual consistency): all final reads of a key return the same value, and so do the servers' final
 * reports, if `replicas` is given. It does not check that the value is the right one. Vacuous if no key was read twice at
 * the end or reported by two replicas. O(n).
 *
 * @throws HistoryError for an unknown operation, or for `settleMicros` on a history without times
 * @throws RangeError if `settleMicros` is negative
 */
export function checkConvergence(history: History, options: ConvergenceOptions = {}): Verdict {
  const { operations = REGISTER_OPERATIONS, settleMicros, replicas } = options;
  const stored = compareCopies(replicas === undefined ? [] : replicaCopies(history, replicas), options);
  const reads = operations === false ? [] : finalReads(history, operations, settleMicros);
  const read = compareCopies(reads, options);
  const exercised = {
    ...(replicas === undefined ? {} : { keys: stored.keys, comparedReplicas: stored.comparisons }),
    ...(operations === false ? {} : { finalReads: reads.length, comparedReads: read.comparisons }),
  };
  const lacking = [
    ...(replicas === undefined ? [] : ['no key was reported by two replicas']),
    ...(operations === false ? [] : [reads.length === 0 ? NO_FINAL_READS : 'no key had two final reads']),
  ];
  return verdictOf(
    [...stored.anomalies, ...read.anomalies],
    exercised,
    stored.comparisons + read.comparisons === 0 ? lacking.join(', and ') : undefined,
  );
}

const NO_FINAL_READS =
  'no read was final (marked "final?", after the nemesis event "final", or later than settleMicros)';

/**
 * The copies that servers report for the keys that they own. Unless `allowMissing`, a server that lacks a key has a copy
 * without a value, if all servers that have the key name it as an owner.
 */
function replicaCopies(history: History, options: ReplicaOptions): readonly Copy[] {
  const { observation, entries, allowMissing = false } = options;
  const core = readCore(history);
  const reports = new Map(finalObservations(history, observation).map((report) => [String(report.process), report]));
  const servers = [...reports.keys()];
  const copies: Copy[] = [];
  const absences = new Map<unknown, { readonly key: unknown; readonly lacking: readonly string[] }>();
  for (const [server, source] of reports)
    for (const { key, value, owners = servers } of entries(source)) {
      if (owners.includes(server)) copies.push({ key, value, source });
      if (allowMissing) continue;
      const lacking = absences.get(identityOf(key))?.lacking ?? owners;
      absences.set(identityOf(key), {
        key,
        lacking: lacking.filter((name) => name !== server && owners.includes(name)),
      });
    }
  const stored = new Set(copies.map(({ key }) => identityOf(key)));
  for (const [identity, { key, lacking }] of absences)
    for (const name of stored.has(identity) ? lacking : [])
      if (core?.has(name) !== false) copies.push({ key, value: undefined, source: reports.get(name) ?? name });
  return copies;
}

function finalReads(history: History, operations: KeyOperations, settleMicros: number | undefined): readonly Copy[] {
  const { reads, writes } = readAccesses(history, operations);
  const isCovered = isOfCore(history);
  const lastWrites = new Map<unknown, Operation>();
  for (const { key, operation } of writes) {
    if (operation.outcome === 'fail' || !isCovered(operation)) continue;
    const end = resultOf(operation);
    if (end.index > (lastWrites.get(identityOf(key))?.index ?? -1)) lastWrites.set(identityOf(key), end);
  }
  const isFinal = settleMicros === undefined ? isMarkedFinal(history) : hasSettled(history, settleMicros);
  return reads
    .filter(({ key, operation }) => isCovered(operation) && isFinal(operation, lastWrites.get(identityOf(key))))
    .map(({ key, value, operation }) => ({ key, value, source: operation }));
}

/** Whether a read is final, given the end of the last write of its key. */
type IsFinal = (read: Invocation, lastWrite: Operation | undefined) => boolean;

/** A key that is written in the final phase has had no time to converge, so none of its reads count. */
function isMarkedFinal(history: History): IsFinal {
  const isMarked = ({ invoke, completion }: Invocation): boolean =>
    invoke['final?'] === true || completion?.['final?'] === true;
  const phase = finalPhaseStart(history);
  const start = phase ?? history.invocations.find(isMarked)?.invoke.index ?? Infinity;
  return (read, lastWrite) =>
    (lastWrite?.index ?? -1) < start && (phase === undefined ? isMarked(read) : read.invoke.index > phase);
}

function hasSettled(history: History, settleMicros: number): IsFinal {
  if (!(settleMicros >= 0)) throw new RangeError(`settleMicros must be a non-negative number, got ${settleMicros}`);
  if (settleMicros > 0 && history.invocations.length > 0 && !history.hasTimes)
    throw new HistoryError(
      'the history has no times; mark its final reads with "final?" instead of using settleMicros',
    );
  const lastFault = history.nemesis().findLast(({ f }) => f !== 'final');
  // A fault that is still active at the end may keep replicas apart indefinitely.
  if (lastFault?.f.startsWith('start') === true) return () => false;
  const follows = ({ invoke }: Invocation, event: Operation | undefined): boolean =>
    event === undefined || (event.index < invoke.index && event.time + settleMicros * 1000 <= invoke.time);
  return (read, lastWrite) => follows(read, lastFault) && follows(read, lastWrite);
}
