import type { Anomaly } from '../../checkers/verdict.ts';
import { guaranteesOf } from '../../claims/guarantees.ts';
import { judge } from '../../claims/judge.ts';
import type { Judgement } from '../../claims/judgement.ts';
import { faultEventOf } from '../../history/fault-event.ts';
import { systemNamed } from '../../models/registry.ts';
import type { Plan } from '../plan.ts';
import { type Run, simulate } from '../simulate.ts';
import { findAnomaly, type Signature } from './signature.ts';

/** A plan to run, and the failure that it must show. */
export interface ProbeTask {
  readonly plan: Plan;
  readonly signature: Signature;
  /** Whether the same plan must pass without the variant's bug. */
  readonly isControlled: boolean;
}

const NOTHING: Probe = { evidence: undefined };

/** The result of a probe. */
export interface Probe {
  /** Undefined for a plan that doesn't show the anomaly. */
  readonly evidence: Evidence | undefined;
}

/**
 * Runs a plan and checks whether it still fails in the same way. A plan that crashes the code under test doesn't count.
 * If `isControlled`, a plan on which the correct system also fails doesn't count either, since it has another cause.
 */
export function probe({ plan, signature, isControlled }: ProbeTask): Probe {
  const run = simulateOrNothing(plan);
  if (run === undefined) return NOTHING;
  const judgement = judgeOne(run, signature.guarantee);
  const anomaly = findAnomaly(judgement, signature);
  return anomaly !== undefined && (!isControlled || passesWithoutMistake(plan, signature))
    ? { evidence: evidenceOf(run, anomaly) }
    : NOTHING;
}

/**
 * Whether the correct system passes this plan. Judges only the guarantee in question, since checks of others can take
 * minutes on a history with many unknown outcomes. An unknown verdict is not a pass.
 */
function passesWithoutMistake(plan: Plan, { guarantee }: Signature): boolean {
  if (plan.variant === null || plan.pastContract !== null) return true;
  const run = simulateOrNothing({ ...plan, variant: null });
  if (run === undefined) return false;
  const { verdict } = judgeOne(run, guarantee);
  return verdict === 'holds' || verdict === 'vacuous';
}

function judgeOne({ plan, history }: Run, guarantee: string): Judgement {
  const { claim } = systemNamed(plan.system);
  const guarantees = guaranteesOf(claim).filter(({ name }) => name === guarantee);
  return judge(history, { guarantees, tradeoffs: [] });
}

function simulateOrNothing(plan: Plan): Run | undefined {
  try {
    return simulate(plan, { isSearch: true });
  } catch {
    return undefined;
  }
}

const NANOS_PER_MICRO = 1000;

/** The actual effect of a fault in a run. */
export interface ObservedFault {
  /** Id of the planned fault. */
  readonly fault: number;
  /** Its kind in the history, which differs from the planned one for faults that wait for a condition. */
  readonly kind: string;
  readonly atMicros: number;
  readonly durationMicros: number;
  /** Targets, links and amounts in the history. */
  readonly resolved: Readonly<Record<string, unknown>>;
}

/** Data of a failing run that edits of its plan need. */
export interface Evidence {
  readonly timing: Timing;
  /** Indices of the first witness's operations in the history. */
  readonly witness: readonly number[];
  readonly observedFaults: readonly ObservedFault[];
}

/** Extracts this data from a run. */
export function evidenceOf(run: Run, { operations }: Anomaly): Evidence {
  return { timing: timingOf(run), witness: operations, observedFaults: observedFaultsIn(run) };
}

function observedFaultsIn({ history }: Run): readonly ObservedFault[] {
  const events = history.nemesis();
  return events.flatMap((start, nth) => {
    const { time, value } = start;
    const begun = faultEventOf(start);
    if (begun?.isStart !== true || !isResolved(value)) return [];
    const { kind, key } = begun;
    const end = events.slice(nth + 1).find((event) => faultEventOf(event)?.key === key);
    const { fault, ...resolved } = value;
    const atMicros = time / NANOS_PER_MICRO;
    return [{ fault, kind, atMicros, durationMicros: (end?.time ?? time) / NANOS_PER_MICRO - atMicros, resolved }];
  });
}

function isResolved(value: unknown): value is { readonly fault: number } & Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && 'fault' in value && typeof value.fault === 'number';
}

/** The interval of an operation, in microseconds. `endMicros` is null for an operation without completion. */
export interface OperationTiming {
  readonly startMicros: number;
  readonly endMicros: number | null;
  /** Indices of its entries in the history. */
  readonly lines: readonly number[];
}

/**
 * The intervals of all invoked operations, by their id in the plan. Edits of a plan use them to keep other operations
 * at their times.
 */
export type Timing = ReadonlyMap<number, OperationTiming>;

function timingOf({ history, invokedAt }: Run): Timing {
  const { operations, pairs } = history;
  const timeOf = (index: number): number | null => {
    const time = operations[index]?.time;
    return time === undefined ? null : time / NANOS_PER_MICRO;
  };
  return new Map(
    [...invokedAt].map(([id, invoked]): [number, OperationTiming] => {
      const completed = pairs[invoked] ?? -1;
      const lines = completed < 0 ? [invoked] : [invoked, completed];
      return [id, { startMicros: timeOf(invoked) ?? 0, endMicros: timeOf(completed), lines }];
    }),
  );
}
