import { identityOf } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { readCore } from '../core/cluster/core.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type Entry, type KeyOperations, REGISTER_OPERATIONS } from '../core/operations/accesses.ts';
import { type Verdict, verdictOf, withAssumptions, withHints } from '../core/verdict.ts';
import { compareCopies, type Comparison, type Copy, finalObservations } from './copies.ts';
import { findFinalReads, NO_FINAL_READS } from './final-copies.ts';

export interface ConvergenceOptions extends Comparison {
  /**
   * The client operations used to compare final reads, or `false` to compare only replicas. Default: `read`, `get`,
   * `write`, `put`, `cas` and `delete`, each with a plain value or `[key, value]`.
   */
  readonly operations?: KeyOperations | false;
  /**
   * A read counts as final if it begins this long after both the last write to its key and the last nemesis event.
   * Default: the reads after the `final` nemesis event, or else reads marked `final?`, or else each process's last
   * read.
   */
  readonly settleMicros?: number;
  /** Also compares the states that servers report at the end, which makes the check white-box. */
  readonly replicas?: ReplicaOptions;
}

export interface ReplicaOptions {
  /** The name (`f`) of the observation that reports a server's state. Each server's last report is used. */
  readonly observation: string;
  /** Extracts the state. `owners` lists the servers that must hold the key. Default: all reporting servers. */
  readonly entries: (observation: Operation) => readonly (Entry & { readonly owners?: readonly string[] })[];
  /** Whether a key may be missing from a replica, as in a cache. Default: false. */
  readonly allowMissing?: boolean;
}

/**
 * {@link checkConvergence} as a guarantee for a claim.
 *
 * @example
 * ```ts
 * import { convergence, entry } from 'capcheck';
 *
 * const operations = { reads: { fetch: entry.fields('id', 'doc') }, writes: { store: entry.fields('id', 'doc') } };
 * const guarantees = [convergence({ operations })];
 * ```
 */
export function convergence(options: Omit<ConvergenceOptions, 'kind'> = {}): Guarantee {
  const { settleMicros, replicas, normalize } = options;
  return {
    name: 'convergence',
    property: { name: 'convergence', of: 'replicas' },
    promise:
      'Once faults and writes have stopped and the system has recovered, all copies of a key have the same value.',
    evidence: replicas === undefined ? 'black-box' : 'white-box',
    ...(settleMicros === undefined ? { fields: ['final?'] } : { parameters: { settleMicros } }),
    anomalies: {
      'diverged-replicas': 'Replicas of a key still differed after recovery.',
      'diverged-reads': 'Reads of a key still returned different values after the last write and recovery.',
    },
    check: (history) => checkConvergence(history, options),
    ...(replicas && { replicas: { comparedIn: (history) => copiesByReport(history, replicas), normalize } }),
  };
}

/**
 * Checks convergence (eventual consistency): all final reads of a key return the same value, and so do the servers' final
 * reports, if `replicas` is given. It does not check that the value is the right one. Vacuous if no key was read twice at
 * the end or reported by two replicas, or if nothing was written. O(n log n).
 *
 * @throws HistoryError for an unknown operation, or for `settleMicros` on a history without times
 * @throws RangeError if `settleMicros` is negative
 *
 * @example
 * ```ts
 * import { assertHolds, checkConvergence, readHistory } from 'capcheck';
 *
 * assertHolds(checkConvergence(await readHistory('registers.jsonl'), { settleMicros: 5_000_000 }));
 * ```
 */
export function checkConvergence(history: History, options: ConvergenceOptions = {}): Verdict {
  const { operations = REGISTER_OPERATIONS, settleMicros, replicas } = options;
  const stored = compareCopies(replicas === undefined ? [] : replicaCopies(history, replicas), options);
  const final = operations === false ? NO_FINAL_READS : findFinalReads(history, operations, settleMicros);
  const read = compareCopies(final.copies, options);
  const exercised = {
    ...(replicas === undefined ? {} : { keys: stored.keys, comparedReplicas: stored.comparisons }),
    ...(operations === false ? {} : { finalReads: final.copies.length, comparedReads: read.comparisons }),
  };
  const lacking = [
    ...(replicas === undefined ? [] : ['no key was reported by two replicas']),
    ...(final.whyVacuous === undefined ? [] : [final.whyVacuous]),
  ];
  const isTested = stored.comparisons > 0 || (operations !== false && final.whyVacuous === undefined);
  const verdict = verdictOf(
    [...stored.anomalies, ...read.anomalies],
    exercised,
    isTested ? undefined : lacking.join(', and '),
  );
  return withAssumptions(
    withHints(verdict, read.anomalies.length > 0 ? final.hints : []),
    replicas === undefined ? final.assumed : [],
  );
}

function copiesByReport(history: History, options: ReplicaOptions) {
  const copies = replicaCopies(history, options);
  return finalObservations(history, options.observation).map((report) => {
    return { report, copies: copies.filter(({ source }) => source === report) };
  });
}

/**
 * Collects each server's copies of the keys that it owns. If a server lacks a key, but every server that has the key
 * lists it as an owner, an empty copy is added for it so that the gap is reported. `allowMissing` turns that off.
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
