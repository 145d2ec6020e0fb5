// The AP choice for a client that has only its home server, and sends each request once.
import { isAnswered } from '../../../checkers/availability/answers.ts';
import { isDisqualifying } from '../../../checkers/availability/stable-periods.ts';
import { totalAvailabilityUnless } from '../../../checkers/availability/total-availability.ts';
import { Cluster, serversInReach } from '../../../checkers/core/cluster/cluster.ts';
import { disruptionsBetween, type FaultSpan } from '../../../checkers/core/cluster/fault-spans.ts';
import { isCutting } from '../../../checkers/core/cluster/fault-states.ts';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import { isMarkedFinal } from '../../../checkers/core/operations/final-reads.ts';
import { vacuousIf } from '../../../checkers/core/untested.ts';
import { hasEffect, hasOnlyEffects } from '../../../history/fault-effects.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { httpStatusIn } from '../../../history/text/request-errors.ts';
import { partitionPoint } from '../../../support/binary-search.ts';
import { MICROS_PER_MILLI, NANOS_PER_MILLI } from '../../../support/units.ts';
import { capRolesOf, failoverMillisOf } from './cap-options.ts';
import { hasPrograms, type Test } from './test.ts';

const PROMISE = 'Every running server answers its clients, even while other servers are down or unreachable.';

/** Far more than a request needs in a row, even on a new connection. */
const HELD_MESSAGES = 50;

/** The reasons for which a request is not owed an answer. Each is a counter of the verdict. */
type Excuse = 'excusedByServerFault' | 'excusedByLinkFault' | 'excusedWhileStarting' | 'excusedAsFinal';

/** `total-availability` for a test. Only a fault at a client's home, or on the link to it, excuses a request. */
export function availableAtHome(test: Test): Guarantee {
  const readExcuses = (history: History): ReadonlyMap<Invocation, Excuse> => excusesOf(history, test);
  const guarantee = totalAvailabilityUnless(PROMISE, (history, request) => history.view(readExcuses).get(request));
  return vacuousIf(guarantee, (history) => {
    const cluster = Cluster.of(history);
    const isTelling = (request: Invocation): boolean =>
      !history.view(readExcuses).has(request) && isOnMinority(cluster!, request);
    return cluster && history.invocations.some(isTelling) ? undefined : 'no request was sent on a minority side';
  });
}

/** A client shares the fate of its home, so it is cut off by a partition between servers too. */
function isOnMinority(cluster: Cluster, request: Invocation): boolean {
  const { topology } = cluster;
  const states = cluster.statesDuring(request).map((state) => ({ ...state, clientLinks: state.links }));
  const reached = serversInReach(topology, states, topology.homes[cluster.clientOf(request)]!);
  const voters = topology.servers.filter(({ votes }) => votes);
  return 2 * reached.filter((server) => topology.servers[server]!.votes).length <= voters.length;
}

function excusesOf(history: History, test: Test): ReadonlyMap<Invocation, Excuse> {
  const cluster = Cluster.of(history)!;
  const servers = cluster.topology.servers.map(({ name }) => name);
  const disruptions = disruptionsBetween(history, -Infinity, Infinity).filter((fault) => !isSlight(fault, test));
  const excuses = new Map<Invocation, Excuse>();

  for (const [client, requests] of Map.groupBy(history.invocations, (request) => cluster.clientOf(request))) {
    const home = cluster.topology.homes[client];
    // Later excuses replace earlier ones, so the most direct reason comes last.
    const excuse = (from: number, until: number, reason: Excuse): void => {
      const end = partitionPoint(0, requests.length, (i) => requests[i]!.invoke.time < until);
      for (let i = end - 1; i >= 0 && (requests[i]!.completion?.time ?? Infinity) >= from; i--)
        excuses.set(requests[i]!, reason);
    };
    const own = disruptions.filter((fault) => home === undefined || hits(fault, home, servers));
    const endOf = (fault: FaultSpan): number => (isDisqualifying(fault) ? Infinity : (fault.stop?.time ?? Infinity));
    for (const since of [0, ...own.map(endOf)])
      excuse(since, readyTime(history, test, requests, since), 'excusedWhileStarting');
    for (const fault of own)
      excuse(fault.start.time, endOf(fault), isOnLink(fault) ? 'excusedByLinkFault' : 'excusedByServerFault');
    // `recovery` judges the final operations.
    for (const request of requests.filter(isMarkedFinal)) excuses.set(request, 'excusedAsFinal');
  }
  return excuses;
}

/** Whether a fault only holds messages back, and so briefly that no request can time out. */
function isSlight(fault: FaultSpan, { timeoutMillis }: Test): boolean {
  return hasOnlyEffects(fault, 'reordered') && fault.micros * HELD_MESSAGES < timeoutMillis * MICROS_PER_MILLI;
}

/** Whether a fault can hinder a server or its clients' messages, rather than only its messages to other servers. */
function hits(fault: FaultSpan, server: string, servers: readonly string[]): boolean {
  if (isCutting(fault) || fault.targets?.includes(server) === false) return false;
  const { when, isOnAllLinks } = Object(fault.start.value) as MessageFilter;
  const ends = [when?.node, when?.to];
  return !hasEffect(fault, 'filtered') || isOnAllLinks === true || !ends.every((end) => servers.includes(end!));
}

/** What a fault that takes single messages records about their link. */
interface MessageFilter {
  readonly when?: { readonly node?: string; readonly to?: string };
  readonly isOnAllLinks?: boolean;
}

function isOnLink(fault: FaultSpan): boolean {
  return hasEffect(fault, 'lossy', 'filtered', 'delayed', 'reordered', 'queued');
}

/**
 * From when a server owes answers again, after its start or a fault. Its first answer proves that it is ready. An error
 * that it sends proves that it runs and is connected, which leaves it the time of one request. Silence proves nothing.
 *
 * @param requests those of one client, in order
 */
function readyTime(history: History, test: Test, requests: readonly Invocation[], since: number): number {
  const latest = since + failoverMillisOf(test) * NANOS_PER_MILLI;
  const { isStore, live } = test.nodes[capRolesOf(test).entry]!;
  // These tests say that the server takes a while to serve after it has begun to listen.
  const mayRefuse = test.failoverMillis !== undefined || isStore === true || live?.ready !== undefined;
  let ready = latest;
  const first = partitionPoint(0, requests.length, (i) => requests[i]!.invoke.time < since);
  for (let i = first; i < requests.length && requests[i]!.invoke.time < ready; i++) {
    const request = requests[i]!;
    if (isAnswered(history, request)) return request.invoke.time;
    if (!mayRefuse && isErrorReply(test, request))
      ready = Math.min(ready, request.completion!.time + test.timeoutMillis * NANOS_PER_MILLI);
  }
  return ready;
}

/** Whether an error came from the server. Maelstrom's protocol has no connections that could fail. */
function isErrorReply(test: Test, { completion }: Invocation): boolean {
  const error: unknown = completion?.error;
  return typeof error === 'string' && (hasPrograms(test) ? error !== 'timeout' : httpStatusIn(error) !== undefined);
}
