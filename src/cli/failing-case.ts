import { isDeepStrictEqual } from 'node:util';
import { guaranteesOf } from '../claims/guarantees.ts';
import { knownSystems, systemNamed } from '../models/registry.ts';
import type { FailureCase } from '../report/report-view.ts';
import { CaseError, type CaseFile, readCase } from '../search/case-file.ts';
import { codeVersion } from '../search/code-version.ts';
import { explanationBeside } from '../search/explain/explanation.ts';
import { type JudgedRun, runPlan } from '../search/run-plan.ts';
import { SimulationError } from '../search/simulate.ts';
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
 * @throws CaseError when the run fails under the code version that recorded it, since its plan must have been edited;
 * SimulationError when it fails under another version, whose code may be broken
 */
export function runCase(path: string, recorded: CaseFile, options: { readonly trace?: boolean } = {}): JudgedRun {
  try {
    return runPlan(recorded.plan, options);
  } catch (error) {
    if (!(error instanceof SimulationError) || recorded.codeVersion !== codeVersion()) throw error;
    const [what = ''] = error.message.split('\n');
    throw new CaseError(path, `its plan was edited, and can't be run as it is now: ${what}`);
  }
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
export function loadFailureCase(caseFile: string, recorded: CaseFile): FailureCase {
  const { run, result } = runCase(caseFile, recorded, { trace: true });
  const { shrunk } = recorded;
  const { explanation } = explanationBeside(caseFile);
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
