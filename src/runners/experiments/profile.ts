import type { CallPoint } from '../../checkers/atomicity/experiment.ts';
import { sameValue } from '../../history/canonical.ts';
import type { Call, CallReply } from '../../history/call.ts';
import { isEffect } from '../../history/effects.ts';
import type { ActiveRequest } from './attribution.ts';

/** Late reads change nothing, so they are not worth a longer wait. */
const MAX_READING_MILLIS = 25;

/** A call that an operation always makes. Its tables are in lower case, and include those behind views. */
export interface UsualCall extends CallPoint, Pick<Call, 'to' | 'kind' | 'reads' | 'writes' | 'transaction' | 'locks'> {
  readonly reply?: CallReply | undefined;
  /** Whether it ends after its request. */
  readonly isLate?: boolean;
  /** Whether its reply differs between runs. */
  readonly varies?: boolean;
}

/** The behaviour of an operation when nothing else runs. */
export interface Profile {
  readonly calls: readonly UsualCall[];
  /** The tables that it changes, also through triggers and foreign keys, in lower case. */
  readonly changed: readonly string[];
  /** The time until its reply. */
  readonly durationMillis: number;
  /** The time for which calls and effects continue after its reply. */
  readonly tailMillis: number;
  /** Whether it chooses among several hosts. */
  readonly picksHost: boolean;
}

/** The profile that one run suggests. @param resolve see `ServiceUnderTest.resolve` */
export function profileOf(
  { calls, startMillis, endMillis, avoided }: ActiveRequest,
  { changed, activeMillis }: { readonly changed: readonly string[]; readonly activeMillis: number },
  resolve: (tables: readonly string[]) => readonly string[],
): Profile {
  return {
    calls: calls.map(({ call, occurrence, reply, atMillis, outlastsReply }) => ({
      ...call,
      occurrence,
      reply,
      isLate: outlastsReply === true || atMillis >= endMillis!,
      reads: resolve(call.reads),
      writes: resolve(call.writes),
    })),
    changed: resolve(changed),
    durationMillis: endMillis! - startMillis,
    tailMillis: activeMillis - endMillis!,
    picksHost: avoided.size > 0,
  };
}

/** Keeps what two runs have in common. The rest has filled a cache, or was the work of a rare background job. */
export function intersect(earlier: Profile, later: Profile): Profile {
  const calls = later.calls.flatMap((call) => {
    const twin = earlier.calls.find((one) => isSamePoint(one, call));
    return twin ? [{ ...call, varies: twin.varies === true || !sameValue(twin.reply, call.reply) }] : [];
  });
  const late = calls.filter(({ isLate }) => isLate);
  const changesLate = later.changed.some(isEffect) || late.some(({ kind }) => kind === 'write' || kind === 'commit');
  const maxTailMillis = changesLate ? Infinity : late.length > 0 ? MAX_READING_MILLIS : 0;
  return {
    ...later,
    calls,
    changed: later.changed.filter((table) => earlier.changed.includes(table)),
    durationMillis: Math.min(earlier.durationMillis, later.durationMillis),
    tailMillis:
      earlier.tailMillis > 0 && later.tailMillis > 0
        ? Math.min(maxTailMillis, Math.max(earlier.tailMillis, later.tailMillis))
        : 0,
  };
}

export function isSamePoint(one: CallPoint, other: CallPoint): boolean {
  return one.name === other.name && one.occurrence === other.occurrence;
}
