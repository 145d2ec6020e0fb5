import { capabilitiesOf } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { caseCommand } from '../../report/command-line.ts';
import { isBug } from '../../report/html/report-view.ts';
import { differsFromHead } from '../../search/explain/revisions.ts';
import type { RunResult } from '../../search/plans/run-result.ts';

/**
 * The command that leads from a failure to the uncommitted edit that may have caused it. Undefined if a model has no such
 * edit, or if the run is meant to fail.
 */
export function compareCommand(
  system: System,
  run: Pick<RunResult, 'system' | 'variant' | 'outsideFaultModel'>,
  caseFile: string,
): string | undefined {
  const isEdited = capabilitiesOf(system).isWhiteBox && isBug(run) && differsFromHead(system);
  return isEdited ? `${caseCommand(system, 'explain', caseFile)} --against HEAD` : undefined;
}
