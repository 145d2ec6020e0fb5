import type { Command } from 'commander';
import { isDeepStrictEqual } from 'node:util';
import { show } from '../history/history-error.ts';
import type { FailureCase } from '../report/report-view.ts';
import { CaseError, type CaseFile, isEdited, type LiveCase, readCase } from '../search/case-file.ts';
import { codeVersion } from '../search/code-version.ts';
import { type Explanation, explanationBeside } from '../search/explain/explanation.ts';
import type { Plan } from '../search/plan.ts';
import { type CheckedRun, type ObserverOptions, runPlan } from '../search/run-plan.ts';
import { findAnomaly, type Signature, signatureOf } from '../search/shrink/signature.ts';
import type { Run } from '../search/simulate.ts';
import { parseName, UsageError } from './arguments.ts';
import type { System } from '../system/system.ts';
import { isRealTime, systemNamed } from '../system/look-up.ts';
import { INVARIANTS } from '../checkers/invariants.ts';

/**
 * Reads a case file.
 *
 * @throws CaseError for an invalid file; UsageError for the name of a system
 */
export function openCase(systems: readonly System[], path: string): CaseFile {
  if (!systems.some(({ name }) => name === path)) return readCase(systems, path);
  throw new UsageError(
    `${path} is a system; expected a case file, which \`capcheck run ${path}\` writes for each failure.`,
  );
}

/**
 * Rejects flags that the kind of case would ignore.
 *
 * @param liveOnly the attribute names of the flags that need a live case
 * @param shared those that apply to both kinds, besides `--module` and `--json`
 */
export function requireFlagsFor(
  live: LiveCase | undefined,
  command: Command,
  liveOnly: readonly string[],
  shared: readonly string[] = [],
): void {
  for (const option of command.options) {
    const name = option.attributeName();
    if (command.getOptionValueSource(name) !== 'cli' || ['module', 'json', ...shared].includes(name)) continue;
    if (liveOnly.includes(name) !== (live !== undefined))
      throw new UsageError(
        `${option.long} ${live === undefined ? 'applies only' : 'does not apply'} to the case of a live run.`,
      );
  }
}

const HOW_TO_SELECT =
  " (set the store's option `engine`, or CAPCHECK_REDIS or CAPCHECK_POSTGRES, to `server` or `embedded`)";

/**
 * Runs a recorded case again.
 *
 * @throws CaseError when the system or a checker fails on a plan that may have been edited; their own error if the plan
 * is as it was recorded; CaseError if a store is other software than in the recording
 */
export function runCase(system: System, path: string, recorded: CaseFile, options: ObserverOptions = {}): CheckedRun {
  const checked = runRecordedPlan(system, path, recorded, options);
  const nameOf = (engine: string): string | undefined => engine.split(' ')[0];
  const other = changedEngines(recorded, checked.run).find(({ before, now }) => nameOf(before) !== nameOf(now));
  if (other === undefined) return checked;
  throw new CaseError(
    path,
    `${other.role} was recorded with ${other.before}, but is now ${other.now}, on which the same plan gives another run. ` +
      `Select the recorded engine${recorded.plan.program === undefined ? HOW_TO_SELECT : ''}, or delete the field "engines" to run the plan anyway.`,
  );
}

/** The stores whose software or version differs from the recorded one. */
export function changedEngines(recorded: CaseFile, run: Run): readonly { role: string; before: string; now: string }[] {
  return Object.entries(recorded.engines ?? {}).flatMap(([role, before]) => {
    const now = run.engines?.[role] ?? before;
    return now === before ? [] : [{ role, before, now }];
  });
}

function runRecordedPlan(system: System, path: string, recorded: CaseFile, options: ObserverOptions): CheckedRun {
  try {
    return runPlan(system, recorded.plan, options);
  } catch (error) {
    if (isEdited(recorded) === false) throw error;
    const [what = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
    const cause = isEdited(recorded) === true ? '' : ', or requires a different code version';
    const { plan } = recorded;
    throw new CaseError(
      path,
      `${blame(system, plan)}: ${plan.system} cannot run this plan; it was edited${cause} (${what}).`,
    );
  }
}

/** An invalid value often throws only when a later operation encounters it. */
const MAX_BLAMED = 3;

/**
 * Bisects the plan for the operations and faults that make it throw. Needed because models have no schema for values.
 */
function blame(system: System, plan: Plan): string {
  const parts = [
    ...plan.operations.map((part, i) => ({ part, name: `"plan.operations.${i}" (${part.f} ${show(part.value)})` })),
    ...plan.faults.map((part, i) => ({ part, name: `"plan.faults.${i}" (${part.kind})` })),
  ];
  const blamed: typeof parts = [];
  const throwsWithFirst = (count: number): boolean => {
    const kept = new Set([...parts.slice(0, count), ...blamed].map(({ part }) => part));
    const operations = plan.operations.filter((part) => kept.has(part));
    try {
      runPlan(system, { ...plan, operations, faults: plan.faults.filter((part) => kept.has(part)) });
      return false;
    } catch {
      return true;
    }
  };
  for (let enough = parts.length; enough > 0 && blamed.length < MAX_BLAMED && !throwsWithFirst(0);) {
    for (let tooFew = 0; enough - tooFew > 1;) {
      const middle = (tooFew + enough) >> 1;
      if (throwsWithFirst(middle)) enough = middle;
      else tooFew = middle;
    }
    blamed.unshift(parts[--enough]!);
  }
  if (blamed.length === 0) return 'field "plan", even without operations and faults';
  return `field ${blamed.map(({ name }) => name).join(' with ')}`;
}

/** A failing case and its failure. */
export interface FailingCase {
  readonly system: System;
  readonly recorded: CaseFile;
  readonly checked: CheckedRun;
  readonly signature: Signature;
}

/** Options that select the failure of a case. */
export interface FailingCaseOptions {
  readonly guarantee?: string;
}

/**
 * Reads and runs a case. Selects the failure of the given guarantee; by default, the one for which the case was shrunk,
 * or else the one that its variant causes.
 *
 * @throws UsageError for a case without this failure; and as `openCase`
 */
export function openFailingCase(systems: readonly System[], path: string, options: FailingCaseOptions): FailingCase {
  const recorded = openCase(systems, path);
  const { plan, shrunk, expected = shrunk?.signature } = recorded;
  const system = systemNamed(systems, plan.system);
  if (isRealTime(system))
    throw new UsageError(
      `${path} runs in real time here, so each run differs, and runs cannot be compared. This command needs an exact engine: Go, or Linux on x86-64 with a C compiler and ptrace.`,
    );
  const { guarantee } = options;
  const known = [...system.claim.guarantees, INVARIANTS].map(({ name }) => name);
  const requested = guarantee === undefined ? undefined : parseName(`${plan.system} guarantee`, guarantee, known);
  const checked = runCase(system, path, recorded);
  const signature = signatureOf(checked.result.claimResult, system, plan.variant, requested ?? expected?.guarantee);
  if (signature !== undefined) return { system, recorded, checked, signature };
  throw new UsageError(
    `${path} violates ${requested === undefined ? 'nothing' : `only guarantees other than ${requested}`}.`,
  );
}

/**
 * Runs a case again with a trace, and collects all data for its page. Omits a stored explanation if it belongs to an
 * older version of the case or the code.
 */
export function loadFailureCase(
  system: System,
  caseFile: string,
  recorded: CaseFile,
  { explanation }: { readonly explanation?: Explanation } = explanationBeside(caseFile),
): FailureCase {
  const { run, result } = runCase(system, caseFile, recorded, { trace: true });
  const { shrunk } = recorded;
  const anomaly = explanation && findAnomaly(result.claimResult, explanation.signature);
  return {
    caseFile,
    codeVersion: codeVersion(),
    result,
    run,
    ...(shrunk === undefined ? {} : { shrunk }),
    ...(explanation !== undefined && isDeepStrictEqual(explanation.anomaly.operations, anomaly?.operations)
      ? { explanation }
      : {}),
  };
}
