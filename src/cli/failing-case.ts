import { isDeepStrictEqual } from 'node:util';
import { guaranteesOf } from '../claims/guarantees.ts';
import { show } from '../history/history-error.ts';
import { knownSystems, systemNamed } from '../models/registry.ts';
import type { FailureCase } from '../report/report-view.ts';
import { CaseError, type CaseFile, isEdited, readCase } from '../search/case-file.ts';
import { codeVersion } from '../search/code-version.ts';
import { type Explanation, explanationBeside } from '../search/explain/explanation.ts';
import type { Plan } from '../search/plan.ts';
import { type JudgedRun, runPlan } from '../search/run-plan.ts';
import { findAnomaly, type Signature, signatureOf } from '../search/shrink/signature.ts';
import { parseName, UsageError } from './arguments.ts';

/**
 * Reads a case file.
 *
 * @throws CaseError for an invalid file; UsageError for the name of a system
 */
export function openCase(path: string): CaseFile {
  if (!knownSystems().some(({ name }) => name === path)) return readCase(path);
  throw new UsageError(
    `${path} is a system; expected a case file, as \`capcheck run ${path}\` leaves it for a failure.`,
  );
}

/**
 * Runs a recorded case again.
 *
 * @throws CaseError when the system or a checker fails on a plan that may have been edited; their own error if the plan
 * is as it was recorded
 */
export function runCase(path: string, recorded: CaseFile, options: { readonly trace?: boolean } = {}): JudgedRun {
  try {
    return runPlan(recorded.plan, options);
  } catch (error) {
    if (isEdited(recorded) === false) throw error;
    const [what = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
    const cause = isEdited(recorded) === true ? '' : `, or fits only code version ${recorded.codeVersion}`;
    const { plan } = recorded;
    throw new CaseError(path, `${blame(plan)}: ${plan.system} can't run this; the plan was edited${cause} (${what}).`);
  }
}

/** A bad value often fails only when a later operation meets it. */
const MOST_BLAMED = 3;

/** Names operations and faults that a plan needs to throw, each found by bisection. Models have no schema of values. */
function blame(plan: Plan): string {
  const parts = [
    ...plan.operations.map((part, nth) => ({ part, name: `"plan.operations.${nth}" (${part.f} ${show(part.value)})` })),
    ...plan.faults.map((part, nth) => ({ part, name: `"plan.faults.${nth}" (${part.kind})` })),
  ];
  const blamed: typeof parts = [];
  const throwsWithFirst = (count: number): boolean => {
    const kept = new Set([...parts.slice(0, count), ...blamed].map(({ part }) => part));
    const operations = plan.operations.filter((part) => kept.has(part));
    try {
      runPlan({ ...plan, operations, faults: plan.faults.filter((part) => kept.has(part)) });
      return false;
    } catch {
      return true;
    }
  };
  for (let enough = parts.length; enough > 0 && blamed.length < MOST_BLAMED && !throwsWithFirst(0);) {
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
  readonly recorded: CaseFile;
  readonly judged: JudgedRun;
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
export function openFailingCase(path: string, options: FailingCaseOptions): FailingCase {
  const recorded = openCase(path);
  const { plan, shrunk } = recorded;
  const system = systemNamed(plan.system);
  const { guarantee } = options;
  const known = guaranteesOf(system.claim).map(({ name }) => name);
  const asked = guarantee === undefined ? undefined : parseName(`guarantee of ${plan.system}`, guarantee, known);
  const judged = runCase(path, recorded);
  const signature = signatureOf(judged.result.judgement, system, plan.variant, asked ?? shrunk?.signature.guarantee);
  if (signature !== undefined) return { recorded, judged, signature };
  throw new UsageError(`${path} violates ${asked === undefined ? 'nothing' : `other guarantees than ${asked}`}.`);
}

/**
 * Runs a case again with a trace, and collects all data for its page. Omits a stored explanation if it belongs to an
 * older version of the case or the code.
 */
export function loadFailureCase(
  caseFile: string,
  recorded: CaseFile,
  { explanation }: { readonly explanation?: Explanation } = explanationBeside(caseFile),
): FailureCase {
  const { run, result } = runCase(caseFile, recorded, { trace: true });
  const { shrunk } = recorded;
  const anomaly = explanation && findAnomaly(result.judgement, explanation.signature);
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
