// What a system gives up on purpose is checked like a guarantee that it never made. So a witness of the price is saved,
// shrunk, replayed and drawn by the code for failures.
import { classOf, requiresQuorum } from '../../../history/declarations.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { words } from '../../../history/text/plain-text.ts';
import { type Sentence, sentence } from '../../../history/text/sentence.ts';
import { isAnswered, requestsOf } from '../../availability/answers.ts';
import { MinoritySide } from '../../availability/minority-refuses.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { Guarantee, Tradeoff } from '../guarantee.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { isRead } from './availability-cost.ts';
import type { ClaimResult } from './claim-result.ts';
import type { CapChoice, HistoryClaim } from './history-claim.ts';

/** Ends the kind of a witness that needs a partition. Shrinking keeps the kind, and with it the partition. */
export const IN_PARTITION = '-in-partition';

/**
 * The kinds of a request that was not served, the clearest first: one that failed, and then one whose outcome is unknown.
 * Shrinking keeps the kind, so a failure stays definite.
 */
const UNSERVED: Readonly<Record<string, string>> = {
  [`failed-write${IN_PARTITION}`]: 'A write failed without a quorum.',
  [`failed-read${IN_PARTITION}`]: 'A read failed without a quorum.',
  [`unserved-write${IN_PARTITION}`]: 'A write got no result without a quorum.',
  [`unserved-read${IN_PARTITION}`]: 'A read got no result without a quorum.',
};

/** Whether the client of such a request can't tell if it took effect. */
export function isUnknownOutcome(kind: string): boolean {
  return kind in UNSERVED && kind.startsWith('unserved');
}

/** The price of CP. */
export const REFUSAL_PRICE: Guarantee = {
  name: 'refusal',
  promise: 'A client that is cut off from the majority is served.',
  evidence: 'black-box',
  anomalies: UNSERVED,
  check: checkRefusal,
};

function checkRefusal(history: History): Verdict {
  const cluster = Cluster.of(history);
  if (cluster === undefined) return verdictOf([], {}, 'the history records no topology');
  const side = new MinoritySide(history, cluster);
  const requests = requestsOf(history).filter((request) => requiresQuorum(classOf(history, request)));
  // An earlier success shows that the system was running.
  const lastServed = new Map<number, Invocation>();
  const anomalies: Anomaly[] = [];
  for (const request of requests) {
    const served = lastServed.get(cluster.clientOf(request));
    if (request.outcome === 'ok') lastServed.set(cluster.clientOf(request), request);
    if (served === undefined || request.completion === undefined || isAnswered(history, request)) continue;
    if (!side.has(request, 0) || !isPartitioned(cluster, request)) continue;
    const isDefinite = request.outcome === 'fail';
    const outcome = isDefinite ? sentence`failed` : sentence`got no result`;
    const what = `${isRead(history, request) ? 'read' : 'write'}${IN_PARTITION}`;
    anomalies.push({
      ...(isDefinite ? { kind: `failed-${what}`, seemed: `unserved-${what}` } : { kind: `unserved-${what}` }),
      ...sentence`${request} ${outcome} while its client was cut off from a quorum. Earlier, ${served} had succeeded.`,
    });
  }
  const ranked = Object.keys(UNSERVED).flatMap((kind) => anomalies.filter((one) => one.kind === kind));
  return verdictOf(ranked, { requests: requests.length });
}

function priceOf({ name, meaning, measure, givesUp }: Tradeoff): Guarantee {
  const what = givesUp === undefined ? `The run shows ${words(name)}` : 'A read missed an acknowledged update';
  return {
    name,
    promise: `There are no ${words(name)}. This price counts ${meaning}.`,
    evidence: 'black-box',
    anomalies: { [name]: `${what}.`, [name + IN_PARTITION]: `${what}.` },
    check(history) {
      const isAcross = (example: Sentence): boolean => crossesPartition(history, example);
      const { of, example = measure(history).example } = measure(history, isAcross);
      if (example === undefined) return verdictOf([], { opportunities: of });
      const kind = isAcross(example) ? name + IN_PARTITION : name;
      return verdictOf([{ kind, ...sentence`${example}.` }], { opportunities: of });
    },
  };
}

function isPartitioned(cluster: Cluster, span: Invocation): boolean {
  return cluster.statesDuring(span).every(({ partitions }) => partitions > 0);
}

/** The situation in the proof of the CAP theorem: no message about the first cited operation could reach the last. */
function crossesPartition(history: History, { operations }: Sentence): boolean {
  const cluster = Cluster.of(history);
  const cited = history.invocations.filter(({ invoke, completion = invoke }) =>
    operations.some((index) => index === invoke.index || index === completion.index),
  );
  const [first, last] = [cited[0], cited.at(-1)];
  if (cluster === undefined || first === undefined || last === undefined) return false;
  const span = { ...last, invoke: first.invoke };
  const origin = cluster.topology.homes[cluster.clientOf(first)] ?? '';
  return (
    isPartitioned(cluster, span) &&
    cluster.outOfReach(cluster.clientOf(last), cluster.statesDuring(span)).includes(origin)
  );
}

/** All prices that a run can show. */
export function pricesOf({ tradeoffs }: Pick<HistoryClaim, 'tradeoffs'>): readonly Guarantee[] {
  return [REFUSAL_PRICE, ...tradeoffs.map(priceOf)];
}

/** The name of the price of one of a claim's choices. Undefined without a trade-off that measures it. */
export function priceOfChoice({ tradeoffs }: Pick<HistoryClaim, 'tradeoffs'>, cap: CapChoice): string | undefined {
  if (cap === 'CP') return REFUSAL_PRICE.name;
  return tradeoffs.find(({ givesUp }) => givesUp === 'linearizability')?.name;
}

/** The choice of which something is the price. */
export function payerOf(price: string): CapChoice {
  return price === REFUSAL_PRICE.name ? 'CP' : 'AP';
}

/** How often some runs paid a price. */
export function timesPaid(
  price: string,
  { availabilityCost, tradeoffs }: Pick<ClaimResult, 'availabilityCost' | 'tradeoffs'>,
): number {
  if (price === REFUSAL_PRICE.name) return availabilityCost.minorityOperations - availabilityCost.minorityAnswered;
  return tradeoffs.find(({ name }) => name === price)?.observed ?? 0;
}
