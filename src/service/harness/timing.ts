import { RETRY_MICROS } from '../../checkers/recovery/recovery.ts';
import { maxStartupMicros } from '../../nemesis/draw-episodes.ts';
import { MICROS_PER_MILLI, MICROS_PER_SECOND } from '../../support/units.ts';
import { SETUP_TIMEOUT_MILLIS } from '../../system/client-functions.ts';
import type { Plan } from '../../system/plan.ts';
import type { Timing } from '../../system/system.ts';
import type { ServiceTest } from '../../system/test-definition.ts';
import { type Phases, phasesOf } from '../../workloads/client-program.ts';
import type { Start } from './readiness.ts';

const DEFAULT_DURATION_MICROS = 15_000_000;
/** A run of the default duration is longer by the time of this many starts, so that it has several episodes of faults. */
const STARTS_PER_RUN = 10;
/** The number of final operations for which each client has time, if all of them take until their timeout. */
const MAX_FINAL_OPERATIONS = 50;
/** Clients that timeouts have delayed use this time for their remaining operations. */
const LOAD_AFTER_HEAL_MICROS = 5_000_000;

/** How the services of a test start without faults. Plain data. */
export interface Survey {
  /** On the database that the schema creates. */
  readonly first: Start;
  /** On the database with which runs begin. */
  readonly restart: Start;
  /** Whether that is the one that the first start has left. */
  readonly isMigrated: boolean;
}

/** The phases of a run with the given time until the heal, in microseconds. */
export function servicePhases(test: ServiceTest, faultsMicros: number = requestedMicros(test)): Phases {
  const graces = Object.values(test.nodes).map(({ graceMillis = 0 }) => graceMillis * MICROS_PER_MILLI);
  return phasesOf({
    faultsMicros,
    // A shutdown that begins at the heal must not use up the time for recovery.
    loadAfterHealMicros: Math.max(LOAD_AFTER_HEAL_MICROS, ...graces),
    recoveryMicros: test.recoveryMillis * MICROS_PER_MILLI,
    finalOperationsMicros: MAX_FINAL_OPERATIONS * (test.timeoutMillis * MICROS_PER_MILLI + RETRY_MICROS),
  });
}

/** Fits the duration of a run to the measured starts. After a cold start, it includes the recovery and `setup`. */
export function fitTiming(test: ServiceTest, { first, restart }: Survey, isColdStart: boolean): Timing {
  if (isColdStart) {
    const afterFaultsMillis = test.recoveryMillis + (test.setup === undefined ? 0 : SETUP_TIMEOUT_MILLIS);
    const healMicros = maxStartupMicros(first.micros) + first.micros + afterFaultsMillis * MICROS_PER_MILLI;
    return { healMicros, startMicros: first.micros };
  }
  const seconds = test.timeLimitMillis === undefined ? (STARTS_PER_RUN * restart.micros) / MICROS_PER_SECOND : 0;
  return { healMicros: requestedMicros(test) + Math.floor(seconds) * MICROS_PER_SECOND, startMicros: restart.micros };
}

/** The time at which `setup` is called after a cold start. */
export function coldSetupMicros({ recoveryMillis }: ServiceTest, { faults }: Plan): number {
  const ends = faults.map(({ atMicros, durationMicros }) => atMicros + durationMicros);
  return Math.max(0, ...ends) + recoveryMillis * MICROS_PER_MILLI;
}

function requestedMicros({ timeLimitMillis }: ServiceTest): number {
  return timeLimitMillis === undefined ? DEFAULT_DURATION_MICROS : timeLimitMillis * MICROS_PER_MILLI;
}
