import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { capabilitiesOf, isExact } from '../../definition/systems/look-up.ts';
import type { FailureCase } from '../../report/html/report-view.ts';
import { isEdited } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { confirmFailure, keepsOriginal } from '../../search/cases/confirm-failure.ts';
import { type OpenedCase, runCase } from '../../search/cases/recorded-case.ts';
import { fileBeside, readSavedRun } from '../../search/cases/saved-run.ts';
import { type Explanation, explanationBeside } from '../../search/explain/explanation.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { findAnomaly } from '../../search/shrink/signature.ts';

/**
 * Collects the data for a case's failure report, by rerunning it with a trace or reading its saved run. A stored
 * explanation is omitted if it belongs to an older version of the case or the code.
 */
export async function loadFailureCase(
  opened: Omit<OpenedCase, 'catalogue'>,
  { explanation }: { readonly explanation?: Explanation } = explanationBeside(opened.path),
): Promise<FailureCase & CheckedRun> {
  const { system, path: caseFile, recorded } = opened;
  const hasOriginal =
    keepsOriginal(system) && isEdited(recorded) === false && existsSync(fileBeside(caseFile, 'run.json'));
  const trace = !capabilitiesOf(system).isLong;
  // The case of a cause has only a plan, even if its runner takes real time.
  if ((isExact(system) || system.runner.narrow) && !hasOriginal)
    return failureOfCase(opened, await runCase(opened, { trace }), explanation);
  const saved = await readSavedRun(system, caseFile, recorded.plan);
  return failureOfCase(opened, trace ? await confirmFailure(system, saved, { trace }) : saved, explanation);
}

/** Like `loadFailureCase`, for a run of the case that has happened already. */
export function failureOfCase(
  { system, path: caseFile, recorded }: Omit<OpenedCase, 'catalogue'>,
  { run, result }: CheckedRun,
  explanation: Explanation | undefined,
): FailureCase & CheckedRun {
  const failure = { caseFile, codeVersion: codeVersion(system), result, run };
  const { shrunk, migrated } = recorded;
  // What was found out about the original faults says nothing about their stand-ins.
  if (migrated !== undefined) return failure;
  const anomaly = explanation && findAnomaly(result.claimResult, explanation.signature);
  return {
    ...failure,
    ...(shrunk === undefined ? {} : { shrunk }),
    ...(explanation !== undefined && isDeepStrictEqual(explanation.anomaly.operations, anomaly?.operations)
      ? { explanation }
      : {}),
  };
}
