import { assume } from '../../history/assumption.ts';
import { classOf, declarationsOf, requiresQuorum } from '../../history/declarations.ts';
import { hasEffect } from '../../history/fault-effects.ts';
import type { History, Invocation } from '../../history/history.ts';
import { type Sentence, sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { Cluster } from '../core/cluster/cluster.ts';
import { disruptionsDuring, faultsWith } from '../core/cluster/fault-spans.ts';
import { demandOf } from '../core/cluster/quorums.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { fieldsOf } from '../core/operations/values.ts';
import { type Verdict, verdictOf, withHints } from '../core/verdict.ts';
import { longestLeaseMicros } from '../leases/lease-disjointness.ts';
import { hasOnlyReads, isServedWell, requestsOf, suggestAllServers } from './answers.ts';
import { whyNoFailover } from './contacts.ts';

export interface MinorityRefusesOptions {
  /**
   * For leaders that serve reads under a lease: reads may succeed for this multiple of the longest `lease` observation
   * after a partition begins. It must exceed 1 if clocks drift. Default: 0, no leases.
   */
  readonly leaseMargin?: number;
  /**
   * Like `leaseMargin`, for leases that are not observed: their maximum length, in microseconds. Without
   * either option, reads that a lease could explain are `unknown`.
   */
  readonly leaseMicros?: number;
}

const ADVICE_ON_LEASES = 'State how long a lease lasts, or 0, with minorityRefuses({ leaseMicros })';
const HINT_ON_LEASES = 'if these reads are served under a longer lease, state it with minorityRefuses({ leaseMicros })';

/**
 * The CP side of the CAP theorem: an operation that requires a quorum must not get a full answer if its client's side of a
 * partition had no majority from invocation to completion. Servers that are down or paused belong to no side. A replica
 * that still receives messages from the majority may serve reads.
 *
 * Sound but incomplete: a link that worked at any moment of the operation counts as working throughout.
 */
export function minorityRefuses(options: MinorityRefusesOptions = {}): Guarantee {
  checkOptions('minorityRefuses()', options, { leaseMargin: is.nonNegative, leaseMicros: is.nonNegative });
  const { leaseMargin = 0, leaseMicros = 0 } = options;
  const isStated = (options.leaseMargin ?? options.leaseMicros) !== undefined;
  const readVerdict = (history: History): Verdict => {
    const verdict = check(history, leaseMargin, leaseMicros);
    if (verdict.verdict !== 'violated' || check(history, 0, Infinity).verdict === 'violated') return verdict;
    if (isStated) return withHints(verdict, [HINT_ON_LEASES]);
    return withAssumptions(verdict, [
      assume.guessed('no lease lets a server answer reads alone', ADVICE_ON_LEASES, 'holds'),
    ]);
  };
  return {
    name: 'minority-refuses',
    promise: 'The minority side of a partition refuses requests that require a quorum.',
    evidence: leaseMargin === 0 ? 'black-box' : 'white-box',
    parameters: leaseMicros === 0 ? { leaseMargin } : { leaseMargin, leaseMicros },
    fields: ['needs', 'isDegraded', 'overlapsChange'],
    anomalies: {
      'answered-in-minority': 'A request that requires a quorum succeeded on the minority side of a partition.',
    },
    choice: {
      cap: 'CP',
      counter: 'minorityOperations',
      situation: 'on a minority side',
      outcome: 'none succeeded',
      covers: requiresQuorum,
    },
    check: (history) => history.view(readVerdict),
    notes: (history) => (blamesOnlyReads(history, history.view(readVerdict)) ? suggestAllServers(history) : []),
  };
}

/** No declaration of quorums lets a minority write. */
function blamesOnlyReads(history: History, verdict: Verdict): boolean {
  if (verdict.verdict !== 'violated') return false;
  const cited = new Set(verdict.anomalies.flatMap(({ operations }) => operations));
  return history.invocations.every((one) => !cited.has(one.invoke.index) || history.view(findReads).has(one));
}

function check(history: History, leaseMargin: number, leaseMicros: number): Verdict {
  const cluster = Cluster.of(history);
  if (cluster === undefined) return verdictOf([], {}, 'the history records no topology');
  const requests = requestsOf(history).filter((request) => isBound(history, request));
  const leaseNanos = Math.max(leaseMicros, leaseMargin === 0 ? 0 : longestLeaseMicros(history) * leaseMargin) * 1000;
  const side = new MinoritySide(history, cluster);
  const minority = requests.filter((request) => side.has(request, leaseNanos));
  const succeeded = minority.filter((request) => request.outcome === 'ok' && isServedWell(history, request));
  return verdictOf(
    succeeded.map((request) => ({
      kind: 'answered-in-minority',
      ...sentence`${request} succeeded, although its client could not reach ${describeDemand(history, request)} at any time during the request.`,
    })),
    {
      partitions: faultsWith(history, 'cut', 'cut-servers').length,
      operations: requests.length,
      minorityOperations: minority.length,
      refused: minority.length - succeeded.length,
    },
    whyNoFailover(history) ??
      (minority.length === 0 ? 'no request that requires a quorum was sent on a minority side' : undefined),
  );
}

function describeDemand(history: History, request: Invocation): Sentence {
  const { needs, needsAll } = demandOf(history, request);
  if (needs !== undefined) return sentence`the servers that it needs`;
  return needsAll === true ? sentence`all servers` : sentence`a majority`;
}

function isBound(history: History, request: Invocation): boolean {
  const declared = classOf(history, request);
  const { requires, readSteps } = declared;
  if (requires !== 'quorum-to-write') return requiresQuorum(declared);
  return request.outcome !== 'ok' || !hasOnlyReads(request.completion?.value, readSteps);
}

/** Identifies operations whose client was on a side without a majority from invocation to completion. */
export class MinoritySide {
  readonly #history: History;
  readonly #cluster: Cluster;
  readonly #reads: ReadonlySet<Invocation>;
  readonly #writesToAll: boolean;

  /** @throws HistoryError for an undeclared operation */
  constructor(history: History, cluster: Cluster) {
    this.#history = history;
    this.#cluster = cluster;
    this.#reads = history.view(findReads);
    this.#writesToAll = Object.values(declarationsOf(history) ?? {}).every(
      ({ access, requires }) => access !== 'write' || requires === 'all-servers',
    );
  }

  /** @param leaseNanos how long after the partition began an older lease may still justify a read */
  has(invocation: Invocation, leaseNanos: number): boolean {
    // A live fault takes effect some time after it is recorded, and a server that is shutting down may still vote.
    if (invocation.completion?.['overlapsChange'] === true) return false;
    const faults = disruptionsDuring(this.#history, invocation);
    if (faults.some((fault) => hasEffect(fault, 'down') && hasEffect(fault, 'partial'))) return false;
    const client = this.#cluster.clientOf(invocation);
    const demand = demandOf(this.#history, invocation);
    if (!this.#reads.has(invocation))
      return this.#cluster.isCutOff(client, this.#cluster.statesDuring(invocation), demand);
    // If every write needs all servers, each server is up to date by itself.
    if (demand.needsAll === true && this.#writesToAll) return false;
    return this.#cluster.hearsOnlyMinority(client, this.#cluster.statesDuring(invocation, leaseNanos), demand);
  }
}

/** The operations that can succeed without changing state, such as a repeated request that gets the stored reply. */
function findReads(history: History): ReadonlySet<Invocation> {
  const usedKeys = new Set<unknown>();
  const reads = new Set<Invocation>();
  for (const invocation of history.invocations) {
    const { access, requires, readSteps, idempotencyKey } = classOf(history, invocation);
    // The steps of a `quorum-to-write` operation are not known until it completes.
    const isReadOnly = requires !== 'quorum-to-write' && readSteps && hasOnlyReads(invocation.invoke.value, readSteps);
    if (access === 'read' || isReadOnly === true) reads.add(invocation);
    if (idempotencyKey === undefined) continue;
    const key = fieldsOf(invocation.invoke, `{ ${idempotencyKey}, … }`)[idempotencyKey];
    if (usedKeys.has(key)) reads.add(invocation);
    usedKeys.add(key);
  }
  return reads;
}
