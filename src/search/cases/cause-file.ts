import type { Plan } from '../../definition/plan.ts';

/**
 * The path of the single-experiment case for one cause in an atomicity test.
 *
 * @param caseFile the whole run's case file. The new case is saved next to it.
 * @param position the cause's index among the run's anomalies
 */
export function causeFile(caseFile: string, { experiments }: Plan, position: number): string {
  return experiments === undefined ? `${caseFile.replace(/\.json$/, '')}.cause-${position + 1}.json` : caseFile;
}
