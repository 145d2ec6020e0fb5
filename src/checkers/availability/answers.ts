import { classOf, requiresQuorum } from '../../history/declarations.ts';
import type { History, Invocation } from '../../history/history.ts';
import { show } from '../../history/history-error.ts';
import { Cluster } from '../core/cluster/cluster.ts';
import { demandOf } from '../core/cluster/groups.ts';
import type { Verdict } from '../core/verdict.ts';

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

/**
 * Turns a verdict into `unknown` if the answers that test a guarantee are all rejections, and one of them never occurs
 * while the cluster is whole.
 *
 * A rejection is an answer about the data, such as "sold out". Listing "timeout" among the rejections would make any
 * system look available, so the availability checks don't take the list entirely on trust.
 *
 * @param answers the answered requests in the situation that the guarantee is about
 * @param minAnswers the number of rejections that can't be chance
 */
export function unlessOnlyRejected(
  verdict: Verdict,
  history: History,
  answers: readonly Invocation[],
  minAnswers: number,
): Verdict {
  if (verdict.verdict === 'violated' || answers.length < minAnswers) return verdict;
  if (answers.some(({ outcome }) => outcome === 'ok')) return verdict;
  const cluster = Cluster.of(history)!;
  const errorOf = ({ completion }: Invocation): unknown => completion?.['error'];
  const isCalm = (request: Invocation): boolean =>
    cluster.statesDuring(request).every(({ partitions, live }) => partitions === 0 && !live.includes(0));
  const usual = new Set(history.invocations.filter((one) => one.outcome === 'fail' && isCalm(one)).map(errorOf));
  const doubtful = answers.map(errorOf).find((error) => !usual.has(error));
  if (doubtful === undefined) return verdict;
  const reason = `the affected requests got nothing but rejections, and ${show(doubtful)} occurred only during faults. If it means that a server is unavailable, remove it from "rejections"`;
  return { verdict: 'unknown', exercised: verdict.exercised, reason };
}

export const ALL_SERVERS_HINT =
  "no write succeeded while a server was missing; if the design needs every server, declare its reads and writes with requires: 'all-servers'";

/**
 * Whether writes were sent to a majority that lacked some server, and none of them was served.
 *
 * A design that writes to every server fails both checks for majorities, although it may be correct: a majority can't
 * write, and a minority can read. Its author needs to hear of `requires: 'all-servers'`.
 */
export function looksUnanimous(history: History): boolean {
  const cluster = Cluster.of(history);
  if (cluster === undefined) return false;
  const hasOnlyMajority = (request: Invocation): boolean => {
    const demand = demandOf(history, request);
    const lacks = (needsAll: boolean): boolean =>
      cluster.isCutOff(cluster.clientOf(request), cluster.statesDuring(request), { ...demand, needsAll });
    return demand.needsAll !== true && lacks(true) && !lacks(false);
  };
  const writes = requestsOf(history).filter((request) => {
    const declared = classOf(history, request);
    return declared.access === 'write' && requiresQuorum(declared) && hasOnlyMajority(request);
  });
  return writes.length > 0 && !writes.some((request) => isServedWell(history, request));
}
