import { pass } from './pass.ts';
import type { WorkflowCode } from './replay.ts';
import { hastyTrip, trip } from './trip.ts';
import type { Variant } from '../system.ts';

/** The mechanisms that make workflows durable. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  /** Whether the store rejects requests with an outdated range id. */
  readonly isRangeChecked: boolean;
  /** Whether all attempts of a payment use the same token. */
  readonly isTokenStable: boolean;
  /** Whether an unknown answer of the payment provider counts as success. */
  readonly isUnknownAnswerSuccess: boolean;
  /** Whether a new owner of a shard continues its timers. */
  readonly areTimersResumed: boolean;
  /** Whether a new owner at once fires the timers that came due before it had the shard. */
  readonly areOverdueTimersFired: boolean;
  /** How long before its time a timer fires. */
  readonly timerLeadMicros: number;
  /** Whether a new owner offers the activities that have no result yet. */
  readonly areActivitiesResumed: boolean;
  /** Whether a new owner looks for signals that no decision has seen. */
  readonly areSignalsResumed: boolean;
  /** Whether a decision that ends a run without having seen all events is refused. */
  readonly isUnseenSignalRefused: boolean;
  /** Workflow code by workflow type. */
  readonly codes: Readonly<Record<string, WorkflowCode>>;
}

export const CORRECT: Mechanisms = {
  isRangeChecked: true,
  isTokenStable: true,
  isUnknownAnswerSuccess: false,
  areTimersResumed: true,
  areOverdueTimersFired: true,
  timerLeadMicros: 0,
  areActivitiesResumed: true,
  areSignalsResumed: true,
  isUnseenSignalRefused: true,
  codes: { trip, pass },
};

interface CadenceVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly CadenceVariant[] = [
  {
    name: 'no-range-check',
    mistake: 'The store accepts events from every host that believes it owns the shard.',
    anomaly: 'forked history: two owners write over each other',
    guarantee: 'single-history',
    preset: 'split-brain',
    mechanisms: { isRangeChecked: false },
  },
  {
    name: 'token-per-attempt',
    mistake: 'Each attempt of a payment has another idempotency token.',
    anomaly: 'double payment: an attempt that was given up had moved the money',
    guarantee: 'exactly-once-payment',
    preset: 'everything',
    mechanisms: { isTokenStable: false },
  },
  {
    name: 'unknown-answer-is-success',
    mistake: 'A payment whose outcome is unknown counts as successful.',
    anomaly: 'a ride for free: the workflow believes that it was paid',
    guarantee: 'exactly-once-payment',
    preset: 'everything',
    mechanisms: { isUnknownAnswerSuccess: true },
  },
  {
    name: 'timers-in-memory',
    mistake: 'Timers are kept in the memory of the host that started them.',
    anomaly: 'a workflow that waits for ever',
    guarantee: 'punctual-timers',
    preset: 'everything',
    mechanisms: { areTimersResumed: false },
  },
  {
    name: 'overdue-timers-wait',
    mistake: 'A host that takes over a shard leaves timers whose time has passed to a scan, five minutes later.',
    anomaly: 'a timer fires minutes after the recovery',
    guarantee: 'punctual-timers',
    preset: 'everything',
    mechanisms: { areOverdueTimersFired: false },
  },
  {
    name: 'timers-fired-when-read',
    mistake: 'A host reads timers a second ahead, and fires them as soon as it has read them.',
    anomaly: 'a timer fires early',
    guarantee: 'punctual-timers',
    preset: 'none',
    mechanisms: { timerLeadMicros: 1_000_000 },
  },
  {
    name: 'activities-not-resumed',
    mistake: 'A host that takes over a shard does not offer the activities that were under way to any worker.',
    anomaly: 'a workflow waits for an activity for ever',
    guarantee: 'workflow-progress',
    preset: 'everything',
    mechanisms: { areActivitiesResumed: false },
  },
  {
    name: 'signals-not-resumed',
    mistake: 'A host that takes over a shard does not wake workflows for signals that had already arrived.',
    anomaly: 'a signal was accepted, and its workflow sleeps on',
    guarantee: 'signal-delivery',
    preset: 'everything',
    mechanisms: { areSignalsResumed: false },
  },
  {
    name: 'completes-with-unseen-signals',
    mistake: 'A workflow may end with a decision that was made before the last signals came.',
    anomaly: 'a signal was accepted and dropped',
    guarantee: 'signal-delivery',
    preset: 'everything',
    mechanisms: { isUnseenSignalRefused: false },
  },
  {
    name: 'code-reads-clock',
    mistake: 'Workflow code reads the clock of its machine, which is another time at each replay.',
    anomaly: 'non-deterministic replay: the workflow is stuck',
    guarantee: 'deterministic-replay',
    preset: 'none',
    mechanisms: { codes: { trip: hastyTrip, pass } },
  },
];

export const CADENCE_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
