import type { Plan } from '../../definition/plan.ts';

/**
 * The case with the one experiment that shows a cause in an atomicity test.
 *
 * @param caseFile that of the whole run, beside which it is saved
 * @param position of the cause among the anomalies of the run
 */
export function causeFile(caseFile: string, { experiments }: Plan, position: number): string {
  return experiments === undefined ? `${caseFile.replace(/\.json$/, '')}.cause-${position + 1}.json` : caseFile;
}
