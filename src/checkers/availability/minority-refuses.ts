import { classOf } from '../../history/declarations.ts';
import type { History, Invocation } from '../../history/history.ts';
import { sentence } from '../../history/text/sentence.ts';
import { Cluster } from '../core/cluster/cluster.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type Verdict, verdictOf } from '../core/verdict.ts';
import { longestLeaseMicros } from '../leases/lease-disjointness.ts';
import { hasOnlyReads, requestsOf } from './answers.ts';
import { MinoritySide } from './minority-side.ts';

export interface MinorityRefusesOptions {
  /**
   * For leaders that serve reads under a lease: reads may succeed for this multiple of the longest `lease` observation
   * after a partition begins. It must exceed 1 if clocks drift. Default: 0, no leases.
   */
  readonly leaseMargin?: number;
}

/**
 * The CP side of the CAP theorem: an operation that requires a quorum must not be `ok` if its client's side of a
 * partition had no majority from invocation to completion. Servers that are down or paused belong to no side. A replica
 * that still receives messages from the majority may serve reads.
 *
 * Sound but incomplete: a link that worked at any moment of the operation counts as working throughout.
 */
export function minorityRefuses({ leaseMargin = 0 }: MinorityRefusesOptions = {}): Guarantee {
  return {
    name: 'minority-refuses',
    promise: 'The minority side of a partition refuses requests that require a quorum.',
    evidence: leaseMargin === 0 ? 'black-box' : 'white-box',
    parameters: { leaseMargin },
    anomalies: {
      'answered-in-minority': 'A request that requires a quorum succeeded on the minority side of a partition.',
    },
    choice: {
      cap: 'CP',
      counter: 'minorityOperations',
      situation: 'on a minority side',
      outcome: 'none succeeded',
      covers: ({ requires }) => requires === 'quorum' || requires === 'quorum-to-write',
    },
    check: (history) => check(history, leaseMargin),
  };
}

function check(history: History, leaseMargin: number): Verdict {
  const cluster = Cluster.of(history);
  if (cluster === undefined) return verdictOf([], {}, 'the history records no topology');
  const requests = requestsOf(history).filter((request) => requiresQuorum(history, request));
  const leaseNanos = leaseMargin === 0 ? 0 : longestLeaseMicros(history) * leaseMargin * 1000;
  const side = new MinoritySide(history, cluster);
  const minority = requests.filter((request) => side.has(request, leaseNanos));
  const succeeded = minority.filter(({ outcome }) => outcome === 'ok');
  return verdictOf(
    succeeded.map((request) => ({
      kind: 'answered-in-minority',
      ...sentence`${request} succeeded, although its client could not reach a majority at any time during the request.`,
    })),
    {
      partitions: history.nemesis().filter(({ f }) => f === 'start-partition').length,
      operations: requests.length,
      minorityOperations: minority.length,
      refused: minority.length - succeeded.length,
    },
    minority.length === 0 ? 'no request that requires a quorum was sent on a minority side' : undefined,
  );
}

function requiresQuorum(history: History, request: Invocation): boolean {
  const { requires, readSteps } = classOf(history, request);
  if (requires !== 'quorum-to-write') return requires === 'quorum';
  return request.outcome !== 'ok' || !hasOnlyReads(request.completion?.value, readSteps);
}
