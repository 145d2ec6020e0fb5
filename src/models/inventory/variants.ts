import { CORRECT_LOG, type LogMechanisms } from '../parts/replicated-log/messages.ts';
import type { Variant } from '../system.ts';
import { CLOCK_ERROR_MICROS } from './config.ts';

/** The mechanisms that prevent overselling. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  /** Whether the answer "sold out" is stored with its request. */
  readonly isRefusalRecorded: boolean;
  /** The mechanisms of the replicated log. */
  readonly log: LogMechanisms;
  /** Whether free units are checked under the same lock under which they are taken. */
  readonly isCheckedUnderLock: boolean;
  /** Whether the store refuses changes with an outdated token or out of sequence. */
  readonly isFenced: boolean;
  /** Whether a reservation can be confirmed only while it has certainly not expired. */
  readonly isConfirmTimed: boolean;
  /** Bound on the error of the store's clocks that it reckons with when a reservation ends. */
  readonly clockErrorMicros: number;
  /** Whether expiry checks again that a reservation is still held. */
  readonly isExpiryRechecked: boolean;
  /** Whether a repeated cancellation has no effect. */
  readonly isCancelRemembered: boolean;
  /** Whether a shop that can't reach the store or the locks answers from its last known state. */
  readonly failsOpen: boolean;
}

export const CORRECT: Mechanisms = {
  isRefusalRecorded: true,
  log: CORRECT_LOG,
  isCheckedUnderLock: true,
  isFenced: true,
  isConfirmTimed: true,
  clockErrorMicros: CLOCK_ERROR_MICROS,
  isExpiryRechecked: true,
  isCancelRemembered: true,
  failsOpen: false,
};

interface InventoryVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly InventoryVariant[] = [
  {
    name: 'check-then-reserve',
    mistake: 'A shop reads how many units are free, and reserves some later without checking again.',
    anomaly: 'oversell: two customers are given the last units',
    guarantee: 'no-oversell',
    preset: 'none',
    mechanisms: { isCheckedUnderLock: false },
  },
  {
    name: 'no-fencing',
    mistake: 'The store accepts changes from a shop that has lost its lock without noticing (no fencing token).',
    anomaly: 'oversell: a shop that was paused for longer than its lease gives out units that others have given out',
    guarantee: 'no-oversell',
    preset: 'doctor',
    mechanisms: { isFenced: false },
  },
  {
    name: 'expiry-and-confirm-both-win',
    mistake: 'A reservation that is about to expire can be confirmed, and its units are returned all the same.',
    anomaly: 'two ends: units are sold and returned',
    guarantee: 'reservation-life-cycle',
    preset: 'latency-monkey',
    mechanisms: { isConfirmTimed: false, isExpiryRechecked: false },
  },
  {
    name: 'trusts-its-clock',
    mistake: 'The store takes its clock for exact when it decides whether a reservation has expired.',
    anomaly: 'early expiry: units are given to others before the time is over',
    guarantee: 'reservation-life-cycle',
    preset: 'everything',
    mechanisms: { clockErrorMicros: 0 },
  },
  {
    name: 'acknowledged-before-fsync',
    mistake: 'A server acknowledges an entry of the log before the entry is on its disk.',
    anomaly: 'lost reservation: what was acknowledged is gone after a power loss',
    guarantee: 'no-lost-reservation',
    preset: 'power-flicker',
    mechanisms: { log: { ...CORRECT_LOG, isAcceptSynced: false } },
  },
  {
    name: 'cancel-not-idempotent',
    mistake: 'A cancellation that is repeated returns the units once more.',
    anomaly: 'units invented',
    guarantee: 'stock-conservation',
    preset: 'none',
    mechanisms: { isCancelRemembered: false },
  },
  {
    name: 'fails-open',
    mistake: 'A shop that cannot reach the store answers by the last stock that it knew.',
    anomaly: 'answered in minority',
    guarantee: 'minority-refuses',
    preset: 'flapping',
    mechanisms: { failsOpen: true },
  },
  {
    name: 'refusal-not-recorded',
    mistake: 'A shop answers "sold out" without storing that answer.',
    anomaly: 'a refused request succeeds when it comes again',
    guarantee: 'idempotent-replies',
    preset: 'none',
    mechanisms: { isRefusalRecorded: false },
  },
];

export const INVENTORY_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
