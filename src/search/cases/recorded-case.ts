import { withImplicit } from '../../checkers/core/claims/history-claim.ts';
import type { Catalogue } from '../../definition/catalogue.ts';
import type { Plan } from '../../definition/plan.ts';
import type { Run, SimulateOptions } from '../../definition/run.ts';
import { isExact } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { show } from '../../history/history-error.ts';
import { UsageError } from '../../support/errors.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import type { CheckedRun } from '../plans/check-run.ts';
import { runPlan } from '../plans/run-plan.ts';
import { type Signature, signatureOf } from '../shrink/signature.ts';
import { CaseError, type CaseFile, isEdited } from './case-file.ts';

/** A case file, with the system that runs it. */
export interface OpenedCase {
  readonly path: string;
  readonly catalogue: Catalogue;
  readonly system: System;
  readonly recorded: CaseFile;
}

/**
 * Reruns a recorded case. If the plan is unedited, errors from the system or a checker are passed on unchanged.
 * @throws CaseError if the system or a checker fails on a plan that may have been edited, or if a store uses different
 *   software than in the recording
 */
export async function runCase(
  opened: Omit<OpenedCase, 'catalogue'>,
  options: SimulateOptions = {},
): Promise<CheckedRun> {
  const { path, recorded } = opened;
  const checked = await runRecordedPlan(opened, options);
  const nameOf = (engine: string): string | undefined => engine.split(' ')[0];
  const other = changedEngines(recorded, checked.run).find(({ before, now }) => nameOf(before) !== nameOf(now));
  if (other === undefined) return checked;
  const how = opened.system.runner.advice?.engine;
  throw new CaseError(
    path,
    `${other.role} was recorded with ${other.before}, but is now ${other.now}, so the same plan would produce a different run. ` +
      `Select the recorded engine${how === undefined ? '' : ` (${how})`}, or delete the field "engines" to run the plan anyway.`,
  );
}

/** The stores whose software or version differs from the recorded one. */
export function changedEngines(recorded: CaseFile, run: Run): readonly { role: string; before: string; now: string }[] {
  return Object.entries(recorded.engines ?? {}).flatMap(([role, before]) => {
    const now = run.engines?.[role] ?? before;
    return now === before ? [] : [{ role, before, now }];
  });
}

async function runRecordedPlan(
  { system, path, recorded }: Omit<OpenedCase, 'catalogue'>,
  options: SimulateOptions,
): Promise<CheckedRun> {
  try {
    return await runPlan(system, recorded.plan, options);
  } catch (error) {
    if (isEdited(recorded) === false) throw error;
    const [what = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
    const cause = isEdited(recorded) === true ? '' : ', or requires a different code version';
    const { plan } = recorded;
    throw new CaseError(
      path,
      `${await blame(system, plan)}: ${plan.system} cannot run this plan; it was edited${cause} (${what}).`,
    );
  }
}

/**
 * How many parts of a plan can be blamed together. One is not enough, because an invalid value often throws only when a
 * later operation uses it.
 */
const MAX_BLAMED = 3;

/**
 * Bisects the plan for the operations and faults that make it throw. Needed because models have no schema for values.
 */
async function blame(system: System, plan: Plan): Promise<string> {
  const parts = [
    ...plan.operations.map((part, i) => ({ part, name: `"plan.operations.${i}" (${part.f} ${show(part.value)})` })),
    ...plan.faults.map((part, i) => ({ part, name: `"plan.faults.${i}" (${part.kind})` })),
  ];
  const blamed: typeof parts = [];
  const throwsWithFirst = async (count: number): Promise<boolean> => {
    const kept = new Set([...parts.slice(0, count), ...blamed].map(({ part }) => part));
    const operations = plan.operations.filter((part) => kept.has(part));
    try {
      await runPlan(system, { ...plan, operations, faults: plan.faults.filter((part) => kept.has(part)) });
      return false;
    } catch {
      return true;
    }
  };
  for (let enough = parts.length; enough > 0 && blamed.length < MAX_BLAMED && !(await throwsWithFirst(0));) {
    for (let tooFew = 0; enough - tooFew > 1;) {
      const middle = (tooFew + enough) >> 1;
      if (await throwsWithFirst(middle)) enough = middle;
      else tooFew = middle;
    }
    blamed.unshift(parts[--enough]!);
  }
  if (blamed.length === 0) return 'field "plan", even without operations and faults';
  return `field ${blamed.map(({ name }) => name).join(' with ')}`;
}

/**
 * Selects which of a case's failures to work on. In order of preference, that is the failure selected by `--guarantee`,
 * the failure that the case was shrunk for, or the failure that its variant causes. Uses the recorded verdicts unless
 * the case was rerun.
 * @throws UsageError if the case doesn't have that failure
 */
export function chooseFailure(
  opened: OpenedCase,
  checked: CheckedRun | undefined,
  [name, another]: readonly string[] = [],
): Signature {
  const { path, system, recorded } = opened;
  const { plan, shrunk, expected = shrunk?.signature } = recorded;
  if (another !== undefined) throw new UsageError('this command takes only one --guarantee.');
  const known = withImplicit(system.claim.guarantees).map((guarantee) => guarantee.name);
  const requested = name === undefined ? undefined : parseName(`${plan.system} guarantee`, name, known);
  const wanted = requested ?? expected?.guarantee;
  const signature = checked
    ? signatureOf(checked.result.claimResult, system, plan.variant, wanted)
    : recordedSignatures(recorded).find(({ guarantee }) => guarantee === (wanted ?? guarantee));
  if (signature !== undefined) return signature;
  throw new UsageError(
    `${path} ${requested === undefined ? 'does not violate any guarantee' : `violates other guarantees, but not ${requested}`}.`,
  );
}

/**
 * Whether `explain` supports a run. It needs an exactly replayable simulation, so that it can change one decision at a
 * time.
 */
export function canExplain(
  system: System,
  { isSimulated, unreplayable }: Pick<Run, 'isSimulated' | 'unreplayable'>,
): boolean {
  return isSimulated && isExact(system) && unreplayable === undefined;
}

/** The failure that a case was saved for. Undefined if it passed, or if its plan has been edited since. */
export function recordedFailure(recorded: CaseFile): Signature | undefined {
  if (isEdited(recorded) === true) return undefined;
  const all = recordedSignatures(recorded);
  const shrunkFor = recorded.shrunk?.signature;
  return recorded.expected ?? (all.some(({ guarantee }) => guarantee === shrunkFor?.guarantee) ? shrunkFor : all[0]);
}

function recordedSignatures({ guarantees = [], expected }: CaseFile): readonly Signature[] {
  const violated = guarantees.flatMap(({ name, anomalies: [first] }) =>
    first ? [{ guarantee: name, kind: first.kind }] : [],
  );
  return [...violated, ...(expected ? [expected] : [])];
}
