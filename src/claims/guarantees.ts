import { MINORITY_REFUSES } from '../checkers/availability/minority-refuses.ts';
import { NO_NEEDLESS_THROTTLING } from '../checkers/availability/no-needless-throttling.ts';
import { REGIONAL_AVAILABILITY, TIMELY_EVACUATION } from '../checkers/availability/regional-availability.ts';
import { AVAILABLE_READS, TOTAL_AVAILABILITY } from '../checkers/availability/total-availability.ts';
import { CONSTANT_TOTAL } from '../checkers/bank/constant-total.ts';
import { BOUNDED_RETRIES } from '../checkers/breakers/bounded-retries.ts';
import { BREAKER_CONTRACT } from '../checkers/breakers/breaker-contract.ts';
import { LOST_SINGLE_COPIES, NO_LOST_ADDITION } from '../checkers/carts/no-lost-addition.ts';
import { RESURRECTED_ITEMS } from '../checkers/carts/resurrected-items.ts';
import { CONSISTENT_PREFIX, LINEARIZABLE_CELLS } from '../checkers/cells/cell-reads.ts';
import { IMMUTABLE_CELLS } from '../checkers/cells/immutable-cells.ts';
import { INDEX_AGREEMENT } from '../checkers/cells/index-agreement.ts';
import { NO_LOST_CELL, OVERRULED_WRITES } from '../checkers/cells/no-lost-cell.ts';
import { TRIGGER_DELIVERY } from '../checkers/cells/trigger-delivery.ts';
import { NO_LOST_COMMIT } from '../checkers/commits/no-lost-commit.ts';
import { COHERENT_ZONES } from '../checkers/caches/coherent-zones.ts';
import { NO_NEEDLESS_MISS } from '../checkers/caches/no-needless-miss.ts';
import { SILENT_SHADOW } from '../checkers/caches/silent-shadow.ts';
import { CONVERGENCE } from '../checkers/convergence/convergence.ts';
import { TWO_PHASE_COMMIT } from '../checkers/commits/two-phase-commit.ts';
import { CONFIGURED_REPLICATION } from '../checkers/convergence/configured-replication.ts';
import { REPLICA_AGREEMENT } from '../checkers/convergence/replica-agreement.ts';
import {
  NO_DUPLICATE_MESSAGE,
  NO_LOST_MESSAGE,
  NO_MISDELIVERY,
  NO_PHANTOM_MESSAGE,
  UNIQUE_MESSAGE_IDS,
} from '../checkers/delivery/message-delivery.ts';
import { MESSAGE_ORDER } from '../checkers/delivery/message-order.ts';
import { NO_STUCK_MESSAGE } from '../checkers/delivery/no-stuck-message.ts';
import { SESSION_ISOLATION } from '../checkers/delivery/session-isolation.ts';
import { TRUTHFUL_TICKS } from '../checkers/delivery/truthful-ticks.ts';
import { MATCH_LATENCY, MISSED_DRIVERS, SLOW_MATCHES } from '../checkers/dispatch/missed-drivers.ts';
import { NO_DOUBLE_DISPATCH } from '../checkers/dispatch/no-double-dispatch.ts';
import { NO_IDLE_DRIVER } from '../checkers/dispatch/no-idle-driver.ts';
import { NO_LOST_TRIP } from '../checkers/dispatch/no-lost-trip.ts';
import { EVENT_DELIVERY } from '../checkers/exactly-once/event-delivery.ts';
import { EXACTLY_ONCE_CHARGE, EXACTLY_ONCE_REFUND } from '../checkers/exactly-once/exactly-once-payments.ts';
import { EXACTLY_ONCE_VIEWS } from '../checkers/exactly-once/exactly-once-views.ts';
import { IDEMPOTENT_REPLIES } from '../checkers/exactly-once/idempotent-replies.ts';
import { LEDGER_AGREEMENT } from '../checkers/exactly-once/ledger-agreement.ts';
import { NO_OVER_CAPTURE } from '../checkers/exactly-once/no-over-capture.ts';
import { NO_OVER_REFUND } from '../checkers/exactly-once/no-over-refund.ts';
import { EXTERNAL_CONSISTENCY } from '../checkers/external-consistency/external-consistency.ts';
import { TIMELY_EXPIRY } from '../checkers/expiry/timely-expiry.ts';
import type { Guarantee, Tradeoff } from '../checkers/guarantee.ts';
import { STRICT_SERIALIZABILITY } from '../checkers/isolation/strict-serializability.ts';
import { LEASE_DISJOINTNESS } from '../checkers/leases/lease-disjointness.ts';
import { LINEARIZABLE_REGIONS } from '../checkers/linearizability/linearizable-regions.ts';
import { LINEARIZABLE_REGISTERS } from '../checkers/linearizability/linearizable-registers.ts';
import { DRAINED_QUEUES } from '../checkers/liveness/drained-queues.ts';
import { DEGRADED_ANSWERS, GOODPUT_RECOVERY } from '../checkers/liveness/goodput-recovery.ts';
import { LIVENESS } from '../checkers/liveness/liveness.ts';
import { ATOMIC_TRANSACTIONS } from '../checkers/log/atomic-transactions.ts';
import { EXACTLY_ONCE_PROCESSING } from '../checkers/log/exactly-once-processing.ts';
import { LOG_AGREEMENT } from '../checkers/log/log-agreement.ts';
import { MINIMUM_IN_SYNC } from '../checkers/log/minimum-in-sync.ts';
import { NO_DUPLICATE_RECORD } from '../checkers/log/no-duplicate-record.ts';
import { NO_LOST_RECORD } from '../checkers/log/no-lost-record.ts';
import { NO_PHANTOM_RECORD } from '../checkers/log/no-phantom-record.ts';
import { OFFSET_AGREEMENT } from '../checkers/log/offset-agreement.ts';
import { RECORD_ORDER } from '../checkers/log/record-order.ts';
import { EXACT_GEOMETRY } from '../checkers/locations/exact-geometry.ts';
import { LOCATION_AGREEMENT } from '../checkers/locations/location-agreement.ts';
import { REGIONAL_REFUSAL } from '../checkers/locations/regional-refusal.ts';
import { STEADY_INDEX, FRESH_LOCATIONS } from '../checkers/locations/steady-index.ts';
import { DETECTOR_ACCURACY } from '../checkers/membership/detector-accuracy.ts';
import { DETECTION_TIME, FALSE_DEATH_RATE, FALSE_DEATHS } from '../checkers/membership/detector-quality.ts';
import { RING_AGREEMENT } from '../checkers/membership/ring-agreement.ts';
import { NO_PHANTOM_VALUES } from '../checkers/phantoms/no-phantom-values.ts';
import { SESSION_ANOMALIES } from '../checkers/sessions/check-session-guarantees.ts';
import { BOUNDED_SIBLINGS } from '../checkers/siblings/bounded-siblings.ts';
import { REPEATABLE_SNAPSHOTS } from '../checkers/snapshots/repeatable-snapshots.ts';
import { BOUNDED_STALENESS, RESURRECTED_ENTRIES, STALE_HITS } from '../checkers/staleness/bounded-staleness.ts';
import { LOCAL_QUORUM } from '../checkers/staleness/local-quorum.ts';
import { LOST_UPDATES } from '../checkers/staleness/lost-updates.ts';
import { READ_YOUR_WRITES, STALE_OWN_READS, STALE_READS } from '../checkers/staleness/stale-reads.ts';
import { LINEARIZABLE_STOCK } from '../checkers/stock/linearizable-stock.ts';
import { NO_LOST_RESERVATION } from '../checkers/stock/no-lost-reservation.ts';
import { NO_OVERSELL } from '../checkers/stock/no-oversell.ts';
import { NOTHING_STRANDED } from '../checkers/stock/nothing-stranded.ts';
import { RESERVATION_LIFE_CYCLE } from '../checkers/stock/reservation-life-cycle.ts';
import { STOCK_CONSERVATION } from '../checkers/stock/stock-conservation.ts';
import { COMPLETE_TIMELINES } from '../checkers/timelines/complete-timelines.ts';
import { NO_REAPPEARING_TWEET } from '../checkers/timelines/no-reappearing-tweet.ts';
import { ORDERLY_TIMELINES } from '../checkers/timelines/orderly-timelines.ts';
import { READ_YOUR_TWEETS } from '../checkers/timelines/read-your-tweets.ts';
import { FRESH_TIMELINES, RESURRECTED_TWEETS, STALE_TIMELINES } from '../checkers/timelines/stale-timelines.ts';
import { TIME_ORDERED_IDS } from '../checkers/timelines/time-ordered-ids.ts';
import { DETERMINISTIC_REPLAY } from '../checkers/workflows/deterministic-replay.ts';
import { EXACTLY_ONCE_PAYMENT } from '../checkers/workflows/exactly-once-payment.ts';
import { PUNCTUAL_TIMERS } from '../checkers/workflows/punctual-timers.ts';
import { SIGNAL_DELIVERY } from '../checkers/workflows/signal-delivery.ts';
import { SINGLE_HISTORY } from '../checkers/workflows/single-history.ts';
import { WORKFLOW_PROGRESS } from '../checkers/workflows/workflow-progress.ts';
import type { Claim } from './vocabulary.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import type { TradeoffMeasure } from './judgement.ts';

/** All built-in guarantees. Claims refer to them by name. */
export const GUARANTEES: readonly Guarantee[] = [
  EXTERNAL_CONSISTENCY,
  STRICT_SERIALIZABILITY,
  LINEARIZABLE_REGISTERS,
  LINEARIZABLE_REGIONS,
  CONSTANT_TOTAL,
  REPEATABLE_SNAPSHOTS,
  NO_LOST_COMMIT,
  TWO_PHASE_COMMIT,
  LEASE_DISJOINTNESS,
  MINORITY_REFUSES,
  LIVENESS,
  GOODPUT_RECOVERY,
  BREAKER_CONTRACT,
  BOUNDED_RETRIES,
  TOTAL_AVAILABILITY,
  AVAILABLE_READS,
  REGIONAL_AVAILABILITY,
  TIMELY_EVACUATION,
  NO_NEEDLESS_THROTTLING,
  COHERENT_ZONES,
  NO_NEEDLESS_MISS,
  SILENT_SHADOW,
  BOUNDED_STALENESS,
  LOCAL_QUORUM,
  NO_LOST_ADDITION,
  CONVERGENCE,
  REPLICA_AGREEMENT,
  CONFIGURED_REPLICATION,
  READ_YOUR_WRITES,
  NO_PHANTOM_VALUES,
  BOUNDED_SIBLINGS,
  NO_LOST_RECORD,
  NO_DUPLICATE_RECORD,
  NO_PHANTOM_RECORD,
  OFFSET_AGREEMENT,
  RECORD_ORDER,
  LOG_AGREEMENT,
  MINIMUM_IN_SYNC,
  EXACTLY_ONCE_CHARGE,
  EXACTLY_ONCE_REFUND,
  NO_OVER_REFUND,
  NO_OVER_CAPTURE,
  IDEMPOTENT_REPLIES,
  LEDGER_AGREEMENT,
  EVENT_DELIVERY,
  EXACTLY_ONCE_VIEWS,
  DRAINED_QUEUES,
  ATOMIC_TRANSACTIONS,
  EXACTLY_ONCE_PROCESSING,
  NO_LOST_MESSAGE,
  NO_DUPLICATE_MESSAGE,
  NO_MISDELIVERY,
  NO_PHANTOM_MESSAGE,
  MESSAGE_ORDER,
  TRUTHFUL_TICKS,
  UNIQUE_MESSAGE_IDS,
  SESSION_ISOLATION,
  NO_STUCK_MESSAGE,
  NO_OVERSELL,
  STOCK_CONSERVATION,
  LINEARIZABLE_STOCK,
  RESERVATION_LIFE_CYCLE,
  NO_LOST_RESERVATION,
  NOTHING_STRANDED,
  IMMUTABLE_CELLS,
  LINEARIZABLE_CELLS,
  NO_LOST_CELL,
  CONSISTENT_PREFIX,
  TRIGGER_DELIVERY,
  INDEX_AGREEMENT,
  TIMELY_EXPIRY,
  NO_DOUBLE_DISPATCH,
  NO_LOST_TRIP,
  NO_IDLE_DRIVER,
  RING_AGREEMENT,
  DETECTOR_ACCURACY,
  LOCATION_AGREEMENT,
  STEADY_INDEX,
  EXACT_GEOMETRY,
  FRESH_LOCATIONS,
  REGIONAL_REFUSAL,
  SINGLE_HISTORY,
  SIGNAL_DELIVERY,
  PUNCTUAL_TIMERS,
  WORKFLOW_PROGRESS,
  EXACTLY_ONCE_PAYMENT,
  DETERMINISTIC_REPLAY,
  TIME_ORDERED_IDS,
  COMPLETE_TIMELINES,
  FRESH_TIMELINES,
  ORDERLY_TIMELINES,
  READ_YOUR_TWEETS,
  NO_REAPPEARING_TWEET,
];

/** All built-in trade-offs. */
export const TRADEOFFS: readonly Tradeoff[] = [
  RESURRECTED_ITEMS,
  STALE_OWN_READS,
  STALE_READS,
  OVERRULED_WRITES,
  MISSED_DRIVERS,
  MATCH_LATENCY,
  ...SLOW_MATCHES,
  FALSE_DEATHS,
  FALSE_DEATH_RATE,
  DETECTION_TIME,
  LOST_SINGLE_COPIES,
  LOST_UPDATES,
  STALE_HITS,
  RESURRECTED_ENTRIES,
  SESSION_ANOMALIES,
  STALE_TIMELINES,
  RESURRECTED_TWEETS,
  DEGRADED_ANSWERS,
];

/**
 * The guarantees of a claim: custom ones, and built-in ones that it names.
 *
 * @throws UnknownNameError if a name is unknown
 */
export function guaranteesOf({ guarantees }: Pick<Claim, 'guarantees'>): readonly Guarantee[] {
  return guarantees.map((given) => (typeof given === 'string' ? entryNamed('guarantee', given, GUARANTEES) : given));
}

/** @throws UnknownNameError if a name is unknown */
export function tradeoffsOf({ tradeoffs }: Pick<Claim, 'tradeoffs'>): readonly Tradeoff[] {
  return tradeoffs.map((given) => (typeof given === 'string' ? entryNamed('trade-off', given, TRADEOFFS) : given));
}

function entryNamed<Entry extends { readonly name: string }>(
  what: string,
  name: string,
  catalogue: readonly Entry[],
): Entry {
  const entry = catalogue.find((known) => known.name === name);
  if (entry !== undefined) return entry;
  const names = catalogue.map((known) => known.name);
  throw new UnknownNameError(what, name, names);
}

/**
 * Finds the guarantee of a judgement by name: first in the judged claim, then among the built-in ones. Undefined if
 * this version does not know it, which happens with results of other versions.
 */
export function findGuarantee(name: string, claim: Pick<Claim, 'guarantees'> | undefined): Guarantee | undefined {
  const own = claim?.guarantees.filter((guarantee) => typeof guarantee !== 'string') ?? [];
  return [...own, ...GUARANTEES].find((known) => known.name === name);
}

/** Like `findGuarantee`, for trade-offs. */
export function findTradeoff(name: string, claim: Pick<Claim, 'tradeoffs'> | undefined): Tradeoff | undefined {
  const own = claim?.tradeoffs.filter((tradeoff) => typeof tradeoff !== 'string') ?? [];
  return [...own, ...TRADEOFFS].find((known) => known.name === name);
}

/** The measure of a built-in trade-off with its unit, such as `2.4 s on average`; undefined if it is a share. */
export function rateText({
  name,
  observed,
  of,
}: Pick<TradeoffMeasure, 'name' | 'observed' | 'of'>): string | undefined {
  return of === 0 ? undefined : findTradeoff(name, undefined)?.rate?.(observed / of);
}

/** The explanation that a guarantee gives for a kind of anomaly; undefined for a kind that it does not list. */
export function anomalySentence(
  guarantee: string,
  kind: string,
  claim: Pick<Claim, 'guarantees'> | undefined,
): string | undefined {
  const anomalies = findGuarantee(guarantee, claim)?.anomalies ?? {};
  return Object.hasOwn(anomalies, kind) ? anomalies[kind] : undefined;
}
