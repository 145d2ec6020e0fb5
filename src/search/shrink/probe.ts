import { checkClaim } from '../../checkers/core/claims/check-claim.ts';
import type { ClaimResult } from '../../checkers/core/claims/claim-result.ts';
import { INVARIANTS } from '../../checkers/core/implicit-guarantees.ts';
import type { Anomaly } from '../../checkers/core/verdict.ts';
import { isUnfinished, type Plan } from '../../definition/plan.ts';
import type { Run } from '../../definition/run.ts';
import { capabilitiesOf } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { lostChangesOf, type RecordedLoss } from '../../history/lost-changes.ts';
import { indexWrites, scalarsOf } from '../../history/mentions.ts';
import { ELECTED } from '../../history/observations.ts';
import { type ObservedFault, observedFaultsIn } from '../../history/observed-faults.ts';
import type { Fault } from '../../nemesis/faults/catalogue.ts';
import { InvalidTestError } from '../../support/errors.ts';
import { unlessStopped } from '../../support/stop.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { claimFor } from '../plans/check-run.ts';
import { execute } from '../plans/run-plan.ts';
import { findAnomaly, type Signature, signatureOf } from './signature.ts';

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
  readonly evidence: ShrinkFacts | undefined;
}

/**
 * Runs a plan and checks whether it still fails in the same way. A plan that crashes the code under test doesn't count.
 * If `isControlled`, a plan on which the correct system also fails doesn't count either, since it has another cause.
 */
export async function probe(system: System, task: ProbeTask): Promise<Probe> {
  const seeksInvariant = task.plan.ambush !== undefined && task.signature.guarantee === INVARIANTS.name;
  const run = await execute(system, task.plan, { seeksInvariant }).catch(unlessStopped);
  return run === undefined ? NOTHING : examine(system, run, task);
}

/** Like `probe`, for a run that has happened already. */
export async function examine(system: System, run: Run, { plan, signature, isControlled }: ProbeTask): Promise<Probe> {
  let anomaly: Anomaly | undefined;
  try {
    anomaly = findAnomaly(checkOne(system, run, signature.guarantee), signature);
  } catch (error) {
    // A user's check may throw because shrinking removed an operation or a server that it relies on. That just means
    // the plan doesn't reproduce the failure.
    if (!(error instanceof InvalidTestError || error instanceof UnknownNameError)) throw error;
  }
  return anomaly !== undefined && (!isControlled || (await passesWithoutBug(system, run.plan, signature)))
    ? { evidence: { ...evidenceOf(system, run, anomaly), ...(isUnfinished(plan) && { plan: run.plan }) } }
    : NOTHING;
}

/**
 * Whether the correct system passes this plan. Checks only the guarantee in question, since checks of others can take
 * minutes on a history with many unknown outcomes. An unknown verdict is not a pass.
 */
export async function passesWithoutBug(system: System, plan: Plan, { guarantee }: Signature): Promise<boolean> {
  if (plan.variant === null || plan.outsideFaultModel !== null) return true;
  const run = await execute(system, { ...plan, variant: null }).catch(unlessStopped);
  if (run === undefined) return false;
  const { verdict } = checkOne(system, run, guarantee);
  return verdict === 'holds' || verdict === 'vacuous';
}

/** A note for the failure of a model's variant, if the correct model fails the same plan in the same way. */
export async function noteOnBase(system: System, plan: Plan, claimResult: ClaimResult): Promise<string | undefined> {
  const { variant, outsideFaultModel } = plan;
  if (variant === null || outsideFaultModel !== null || !capabilitiesOf(system).isFast) return undefined;
  const signature = signatureOf(claimResult, system, variant);
  const control =
    signature && (await probe(system, { plan: { ...plan, variant: null }, signature, isControlled: false }));
  return control?.evidence && `${system.name} fails this run in the same way without the bug ${variant}`;
}

/** Checks one guarantee, and those that every claim implies. */
export function checkOne(system: System, run: Run, guarantee: string): ClaimResult {
  const guarantees = claimFor(system, run).guarantees.filter(({ name }) => name === guarantee);
  return checkClaim(run.history, { guarantees, tradeoffs: [] });
}

/** The facts about a failing run that the shrinking passes need in order to edit its plan. */
export interface ShrinkFacts extends Pick<Run, 'isSimulated' | 'digest'> {
  /** Set if the plan had an ambush or a script: the plan with its strikes written out. */
  readonly plan?: Plan;
  /** The winner of each election. */
  readonly winners: readonly string[];
  readonly timing: OperationTimes;
  /** See `Capabilities.keepsStartTimes`. */
  readonly keepsStartTimes?: boolean;
  /** Indices of the first witness's operations in the history. */
  readonly witness: readonly number[];
  /** Indices of the earlier operations that appear to supply the witness's inputs. */
  readonly prerequisites: readonly number[];
  /** The intervals of the witness's entries before the final phase, in microseconds. */
  readonly citedSpans: readonly (readonly [start: number, end: number])[];
  readonly observedFaults: readonly ObservedFault[];
  readonly lostChanges: readonly RecordedLoss[];
}

/** Extracts the `ShrinkFacts` for an anomaly from a failing run. */
export function evidenceOf(system: System, run: Run, { operations }: Anomaly): ShrinkFacts {
  return {
    isSimulated: run.isSimulated,
    winners: run.history.observations(ELECTED).map(({ process }) => String(process)),
    timing: timingOf(run),
    keepsStartTimes: capabilitiesOf(system).keepsStartTimes,
    digest: run.digest,
    witness: operations,
    prerequisites: run.plan.durationMicros === undefined ? [] : prerequisitesOf(run, operations),
    citedSpans: spansOf(run, operations),
    observedFaults: observedFaultsIn(run.history),
    lostChanges: lostChangesOf(run.history),
  };
}

/** When a fault began, in microseconds; undefined if it waited for an event that didn't occur. */
export function faultStartOf({ observedFaults }: ShrinkFacts, { id, when, atMicros }: Fault): number | undefined {
  return when === undefined ? atMicros : observedFaults.find(({ fault }) => fault === id)?.atMicros;
}

function prerequisitesOf({ history }: Run, witness: readonly number[]): readonly number[] {
  const writes = indexWrites(history);
  const cited = new Set(witness);
  const found = new Set(
    history.invocations.filter(
      ({ invoke, completion = invoke }) => cited.has(invoke.index) || cited.has(completion.index),
    ),
  );
  for (const { invoke } of found)
    for (const scalar of invoke['final?'] === true ? [] : scalarsOf(invoke.value)) {
      const first = writes.of(scalar).find(({ outcome }) => outcome === 'ok');
      if (first !== undefined && first.invoke.f !== invoke.f && first.completion!.index < invoke.index)
        found.add(first);
    }
  return [...found].map(({ invoke }) => invoke.index);
}

function spansOf({ history }: Run, witness: readonly number[]): ShrinkFacts['citedSpans'] {
  const { operations, pairs } = history;
  const final = history.nemesis().find(({ f }) => f === 'final')?.index ?? operations.length;
  return witness
    .filter((index) => index < final)
    .map((index) => {
      const times = [index, pairs[index]!].flatMap((at) => operations[at]?.time ?? []);
      return [Math.min(...times) / NANOS_PER_MICRO, Math.max(...times) / NANOS_PER_MICRO];
    });
}

/** The interval of an operation, in microseconds. `endMicros` is null for an operation without completion. */
export interface OperationTiming {
  readonly startMicros: number;
  readonly endMicros: number | null;
  /** The history indices of the operation's invocation and completion. */
  readonly lines: readonly number[];
}

/**
 * The intervals of all invoked operations, by their id in the plan. Edits of a plan use them to keep other operations
 * at their times.
 */
export type OperationTimes = ReadonlyMap<number, OperationTiming>;

function timingOf({ history, invokedAt }: Run): OperationTimes {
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
