import type { VariantDefinition } from 'capcheck/unstable/simulation';

/** Mechanisms on which the claim depends. Each variant breaks one. */
export interface Mechanisms {
  /** Whether a consumer skips events that it has already applied. */
  readonly isConsumerIdempotent: boolean;
  /** Whether devices switch to the other region when their local region does not answer. */
  readonly canLeaveRegion: boolean;
  /** Whether a circuit breaker counts only the calls in a rolling window. */
  readonly isWindowRolling: boolean;
  /** Whether a half-open circuit breaker admits only one probe. */
  readonly isProbeAlone: boolean;
  /** Whether late responses to calls made before a breaker opened change its state while it is half-open. */
  readonly doLateAnswersDecide: boolean;
  /** Whether a probe that times out is reported to the circuit breaker. */
  readonly isLostProbeReported: boolean;
  readonly areRetriesBudgeted: boolean;
  /** Whether a gateway rejects requests that it can't serve in time. */
  readonly isLoadShed: boolean;
  /** Whether popular titles replace a home page that no profile server delivers. */
  readonly hasFallback: boolean;
  /** Whether playback continues while the catalog or billing is unavailable. */
  readonly isStaleServed: boolean;
  /** Whether an event is durable on the bus before the device has its answer. */
  readonly isPublishedFirst: boolean;
  /** The number of a region's replicas for which the user service waits. */
  quorumOf(replicas: number): number;
}

export const CORRECT: Mechanisms = {
  isConsumerIdempotent: true,
  canLeaveRegion: true,
  isWindowRolling: true,
  isProbeAlone: true,
  doLateAnswersDecide: false,
  isLostProbeReported: true,
  areRetriesBudgeted: true,
  isLoadShed: true,
  hasFallback: true,
  isStaleServed: true,
  isPublishedFirst: true,
  quorumOf: (replicas) => (replicas >> 1) + 1,
};

export const VARIANTS: readonly VariantDefinition<Mechanisms>[] = [
  {
    name: 'counts-again',
    bug: 'A consumer applies every event, including redeliveries.',
    anomaly: 'double counting: a single view appears twice in the profile',
    guarantee: 'exactly-once-views',
    preset: 'everything',
    mechanisms: { isConsumerIdempotent: false },
  },
  {
    name: 'no-way-out',
    bug: 'Devices know only the gateways of their own region, as on 24 December 2012.',
    anomaly: 'an outage in one region is an outage for its users, although the other region is idle',
    guarantee: 'total-availability',
    preset: 'christmas-eve-2012',
    mechanisms: { canLeaveRegion: false },
  },
  {
    name: 'lifetime-counters',
    bug: 'A circuit breaker counts all calls since it closed, instead of those in a rolling window.',
    anomaly: 'the more calls have succeeded, the later the breaker opens, so callers keep calling a dead service',
    guarantee: 'breaker-contract',
    preset: 'everything',
    mechanisms: { isWindowRolling: false },
  },
  {
    name: 'stampede',
    bug: 'A half-open circuit breaker admits all calls, instead of one probe.',
    anomaly: 'thundering herd: a service that has just restarted gets the whole load at once',
    guarantee: 'breaker-contract',
    preset: 'everything',
    mechanisms: { isProbeAlone: false },
  },
  {
    name: 'late-answer-closes',
    bug: 'A late response to a call made before the breaker opened closes or reopens it while it is half-open, as in Hystrix 1.5.18.',
    anomaly: 'the breaker changes state while its probe is still pending',
    guarantee: 'breaker-contract',
    preset: 'core-heal',
    mechanisms: { doLateAnswersDecide: true },
  },
  {
    name: 'lost-probe',
    bug: 'A circuit breaker stays half-open forever if its probe times out, as in resilience4j by default.',
    anomaly: 'metastable failure: the service has recovered, but the breaker still rejects all calls',
    guarantee: 'fallbacks-end',
    preset: 'everything',
    mechanisms: { isLostProbeReported: false },
  },
  {
    name: 'retries-without-budget',
    bug: 'All failed calls are retried, without a retry budget.',
    anomaly: 'retry storm: a failing service gets several times its usual load',
    guarantee: 'bounded-retries',
    preset: 'everything',
    mechanisms: { areRetriesBudgeted: false },
  },
  {
    name: 'queues-everything',
    bug: 'A gateway has an unbounded queue instead of load shedding.',
    anomaly: 'slow recovery: long after an overload, the gateway still serves requests whose devices have timed out',
    guarantee: 'goodput-recovery',
    preset: 'new-years-eve-2016',
    mechanisms: { isLoadShed: false },
  },
  {
    name: 'no-fallback',
    bug: 'A gateway fails the home page when it gets no recommendations.',
    anomaly: 'the failure of an optional service is an outage',
    guarantee: 'total-availability',
    preset: 'core-heal',
    mechanisms: { hasFallback: false },
  },
  {
    name: 'no-stale-if-error',
    bug: 'A gateway refuses playback when it cannot refresh a catalog or billing record.',
    anomaly: 'nobody can watch while billing is down, although the gateways have the records that they need',
    guarantee: 'total-availability',
    preset: 'core-heal',
    mechanisms: { isStaleServed: false },
  },
  {
    name: 'published-after-reply',
    bug: 'A gateway responds first and keeps the event in memory until it publishes a batch.',
    anomaly: 'lost event: a view is missing from the profile',
    guarantee: 'exactly-once-views',
    preset: 'chaos-monkey',
    mechanisms: { isPublishedFirst: false },
  },
  {
    name: 'one-replica',
    bug: 'The user service waits for one replica instead of a majority in its region.',
    anomaly: 'stale read: a region misses a change that it has acknowledged',
    guarantee: 'local-quorum',
    preset: 'split-brain',
    mechanisms: { quorumOf: () => 1 },
  },
];
