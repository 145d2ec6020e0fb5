import { classOf, requiresQuorum } from '../../history/declarations.ts';
import type { History, Invocation } from '../../history/history.ts';
import { show } from '../../history/history-error.ts';
import { ELECTED } from '../../history/observations.ts';
import { Cluster } from '../core/cluster/cluster.ts';
import { demandOf } from '../core/cluster/quorums.ts';

/**
 * Whether a server answered an operation, with success or with one of its declared rejections.
 *
 * @throws HistoryError for an undeclared operation
 */
export function isAnswered(history: History, invocation: Invocation): boolean {
  const rejections: readonly unknown[] = classOf(history, invocation).rejections ?? [];
  const { outcome, completion } = invocation;
  return outcome === 'ok' || (outcome === 'fail' && rejections.includes(completion?.['error']));
}

/** Whether an operation got a full answer, rather than a fallback marked `isDegraded: true`. */
export function isServedWell(history: History, invocation: Invocation): boolean {
  return isAnswered(history, invocation) && invocation.completion?.['isDegraded'] !== true;
}

/**
 * The operations that sent a request to a server; only those can be refused. A client that had no connection during the
 * whole operation completes it with `unasked: true`.
 *
 * @throws HistoryError for an undeclared operation
 */
export function requestsOf(history: History): readonly Invocation[] {
  return history.invocations.filter(
    (invocation) => classOf(history, invocation).access !== 'local' && invocation.completion?.['unasked'] !== true,
  );
}

/** Whether `value` is a list of transaction steps that only read. `readSteps` lists the names of the read steps. */
export function hasOnlyReads(value: unknown, readSteps: readonly unknown[] = []): boolean {
  return Array.isArray(value) && value.every((step: unknown) => Array.isArray(step) && readSteps.includes(step[0]));
}

/** Fewer rejections in a row may well be chance. */
const MIN_REJECTIONS = 3;

/**
 * Why a run's answers are no evidence for a choice, if some kind of operation got nothing but rejections. A rejection is
 * an answer about the data, such as "sold out", but doesn't show that the system can do any work. Whether it stands for
 * an outage takes more than one run to tell (see `whyDegraded`).
 *
 * @param answers the answered requests in the situation that the guarantee is about
 */
export function whyOnlyRejected(history: History, answers: readonly Invocation[]): string | undefined {
  const succeeding = new Set(history.invocations.flatMap(({ invoke, outcome }) => (outcome === 'ok' ? invoke.f : [])));
  for (const [f, own] of Map.groupBy(answers, ({ invoke }) => invoke.f))
    // Some operations are meant to be rejected, such as a transaction that its client aborts.
    if (succeeding.has(f) && own.length >= MIN_REJECTIONS && own.every(({ outcome }) => outcome !== 'ok'))
      return `during faults, ${f} got nothing but rejections, such as ${show(own[0]!.completion?.error)}`;
  return undefined;
}

const ALL_SERVERS_HINT =
  "no write succeeded while a server was missing; if the design needs every server, declare its reads and writes with requires: 'all-servers', or state other quorums in needs";

/**
 * Advises `requires: 'all-servers'` if writes were sent to a majority that lacked some server, and none was served.
 *
 * A design that writes to every server fails both checks for majorities, although it may be correct: a majority can't
 * write, and a minority can read. A design that holds elections is meant to go on without a server, so it gets no hint.
 */
export function suggestAllServers(history: History): readonly string[] {
  if (history.observations(ELECTED).length > 0) return [];
  const writes = requestsOf(history).filter((request) => {
    const declared = classOf(history, request);
    return declared.access === 'write' && requiresQuorum(declared) && hasOnlyMajority(history, request);
  });
  return writes.length > 0 && !writes.some((request) => isServedWell(history, request)) ? [ALL_SERVERS_HINT] : [];
}

/** Whether a request had the majority that it requires, but not all servers. */
export function hasOnlyMajority(history: History, request: Invocation): boolean {
  const cluster = Cluster.of(history)!;
  const demand = demandOf(history, request);
  const lacks = (needsAll: boolean): boolean =>
    cluster.isCutOff(cluster.clientOf(request), cluster.statesDuring(request), { ...demand, needsAll });
  return demand.needsAll !== true && lacks(true) && !lacks(false);
}
