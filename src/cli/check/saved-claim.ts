import { existsSync } from 'node:fs';
import type { Catalogue } from '../../definition/catalogue.ts';
import type { Run } from '../../definition/run.ts';
import { fileBeside } from '../../search/cases/saved-run.ts';
import { UsageError } from '../../support/errors.ts';
import { readText } from '../../support/read-text.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import type { CommandInput } from '../command.ts';
import { openCase } from '../options/open-case.ts';

/**
 * Selects the claim of the system that produced a saved run. As with `replay`, a test file must be passed with
 * `--module`.
 * @throws UsageError if the run ended early
 * @throws CaseError if the run's system is not loaded
 */
export async function inferSavedClaim(
  caseFile: string,
  input: Pick<CommandInput, 'load' | 'terminal'>,
): Promise<{ options: { claim: string }; assumption: string; catalogue: Catalogue }> {
  const { catalogue, system, recorded } = await openCase(input, caseFile);
  const runFile = fileBeside(caseFile, 'run.json');
  const run = existsSync(runFile) ? (JSON.parse(readText(runFile)) as Partial<Run>) : {};
  if (recorded.digest === undefined || run.ending !== undefined)
    throw new UsageError(
      `${caseFile}: the run ended early, so guarantees that need the final operations could report false violations. ` +
        'Use --workload, --spec or --isolation to choose a check that does not need final operations.',
    );
  if (run.realVerdicts !== undefined)
    throw new UsageError(
      `${caseFile}: a verdict depends on secrets that the saved history lacks. Replay the case, or run the test with "secrets: false".`,
    );
  return {
    options: { claim: system.name },
    assumption: `${quotedFlag('--claim', system.name)}, from case.json`,
    catalogue,
  };
}
