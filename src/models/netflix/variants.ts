import type { Variant } from '../system.ts';

/** Mechanisms on which the claim depends. Each variant breaks one. */
export interface Mechanisms {
  /** Whether a consumer skips events that it has already applied. */
  readonly isConsumerIdempotent: boolean;
  /** Whether devices switch to the other region when their own one does not answer. */
  readonly canLeaveRegion: boolean;
  /** Whether a circuit breaker counts only the calls in a rolling window. */
  readonly isWindowRolling: boolean;
  /** Whether a half-open circuit breaker admits only one probe. */
  readonly isProbeAlone: boolean;
  /** Whether late answers of calls from before the trip change the state of a half-open circuit breaker. */
  readonly doLateAnswersDecide: boolean;
  /** Whether a probe that times out is reported to the circuit breaker. */
  readonly isLostProbeReported: boolean;
  readonly areRetriesBudgeted: boolean;
  /** Whether a gateway rejects requests that it can't serve in time. */
  readonly isLoadShed: boolean;
  /** Whether popular titles replace a home page that no profile server delivers. */
  readonly hasFallback: boolean;
  /** Whether playback goes on while the catalog or billing does not answer. */
  readonly isStaleServed: boolean;
  /** Whether an event is durable on the bus before the device has its answer. */
  readonly isPublishedFirst: boolean;
  /** The number of a region's replicas for which the user service waits. */
  quorumOf(replicas: number): number;
}

const CORRECT: Mechanisms = {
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

interface NetflixVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly NetflixVariant[] = [
  {
    name: 'counts-again',
    mistake: 'A consumer applies every event, even if it is delivered again.',
    anomaly: 'double counting: something that was watched once is in the profile twice',
    guarantee: 'exactly-once-views',
    preset: 'everything',
    mechanisms: { isConsumerIdempotent: false },
  },
  {
    name: 'no-way-out',
    mistake: 'Devices know only the gateways of their own region, as on 24 December 2012.',
    anomaly: 'an outage of one region is an outage for its users, although the other region is idle',
    guarantee: 'total-availability',
    preset: 'christmas-eve-2012',
    mechanisms: { canLeaveRegion: false },
  },
  {
    name: 'lifetime-counters',
    mistake: 'A circuit breaker counts all calls since it closed, instead of those in a rolling window.',
    anomaly: 'the more calls have succeeded, the later the breaker opens, so that callers keep calling a dead service',
    guarantee: 'breaker-contract',
    preset: 'everything',
    mechanisms: { isWindowRolling: false },
  },
  {
    name: 'stampede',
    mistake: 'A half-open circuit breaker admits all calls, instead of one probe.',
    anomaly: 'thundering herd: a service that has just restarted gets the whole load at once',
    guarantee: 'breaker-contract',
    preset: 'everything',
    mechanisms: { isProbeAlone: false },
  },
  {
    name: 'late-answer-closes',
    mistake:
      'The late answer of a call from before the trip closes or reopens a half-open circuit breaker, as in Hystrix 1.5.18.',
    anomaly: 'the breaker changes its state although its probe has not ended',
    guarantee: 'breaker-contract',
    preset: 'core-heal',
    mechanisms: { doLateAnswersDecide: true },
  },
  {
    name: 'lost-probe',
    mistake: 'A circuit breaker stays half-open forever if its probe times out, as in resilience4j by default.',
    anomaly: 'metastable failure: the service has recovered, but the breaker still rejects all calls',
    guarantee: 'goodput-recovery',
    preset: 'everything',
    mechanisms: { isLostProbeReported: false },
  },
  {
    name: 'retries-without-budget',
    mistake: 'All failed calls are retried, without a retry budget.',
    anomaly: 'retry storm: a failing service gets several times its usual load',
    guarantee: 'bounded-retries',
    preset: 'everything',
    mechanisms: { areRetriesBudgeted: false },
  },
  {
    name: 'queues-everything',
    mistake: 'A gateway has an unbounded queue instead of load shedding.',
    anomaly: 'slow recovery: long after an overload, the gateway still serves requests whose devices have timed out',
    guarantee: 'goodput-recovery',
    preset: 'new-years-eve-2016',
    mechanisms: { isLoadShed: false },
  },
  {
    name: 'no-fallback',
    mistake: 'A gateway refuses the home page when it gets no recommendations.',
    anomaly: 'the failure of an optional service is an outage',
    guarantee: 'total-availability',
    preset: 'core-heal',
    mechanisms: { hasFallback: false },
  },
  {
    name: 'no-stale-if-error',
    mistake: 'A gateway refuses playback when it could not renew a record of the catalog or of billing.',
    anomaly: 'nobody can watch while billing is down, although the gateways have all that they need',
    guarantee: 'total-availability',
    preset: 'core-heal',
    mechanisms: { isStaleServed: false },
  },
  {
    name: 'published-after-reply',
    mistake: 'A gateway answers first, and keeps the event in memory until it publishes a batch.',
    anomaly: 'lost event: a title that was watched is not in the profile',
    guarantee: 'exactly-once-views',
    preset: 'chaos-monkey',
    mechanisms: { isPublishedFirst: false },
  },
  {
    name: 'one-replica',
    mistake: 'The user service waits for one replica instead of a majority of its region.',
    anomaly: 'stale read: a region misses a change that it has acknowledged',
    guarantee: 'local-quorum',
    preset: 'split-brain',
    mechanisms: { quorumOf: () => 1 },
  },
];

export const NETFLIX_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
