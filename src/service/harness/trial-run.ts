import { describeKindsWithout } from '../../checkers/untested.ts';
import { caveatsOf } from '../../claims/check-claim.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { History } from '../../history/history.ts';
import { ModuleError } from '../../support/module-error.ts';
import type { RunOutput } from '../../system/run.ts';
import { functionNameOf, type ServiceTest } from '../../system/test-definition.ts';
import { outputOf } from '../../text/output-lines.ts';

const LOG_LINES_SHOWN = 20;

/**
 * Checks that the test works without faults.
 *
 * @throws ModuleError if some kind of operation always ended in an error or a timeout, with the nodes' last output,
 *   or if a client function returned a value that the guarantees cannot read
 */
export function checkTrialRun(test: ServiceTest, { history, trace }: RunOutput): void {
  const problems = describeKindsWithout(
    history,
    ({ outcome, completion }) => outcome !== 'info' && completion?.['sent'] !== false,
  );
  if (problems.length === 0) return checkResults(test, history);
  const output = (trace === undefined ? [] : outputOf(trace)).map(({ node, text }) => `  ${node} | ${text}`);
  const distinct = [...new Set(output)].slice(0, LOG_LINES_SHOWN);
  const lines = [
    ...problems.map((problem) => `  ${problem}`),
    ...caveatsOf(history).map((note) => `  note: ${note}`),
    ...(distinct.length > 0 ? ['Output:', ...distinct] : []),
  ];
  throw new ModuleError([`test ${test.name} does not work even without faults:`, ...lines].join('\n'));
}

/** Verdicts and other errors of checkers are left to the seeds, which print a command that reproduces them. */
function checkResults({ file, workload, guarantees }: ServiceTest, history: History): void {
  try {
    for (const guarantee of [...workload.guarantees, ...guarantees]) guarantee.check(history);
  } catch (error) {
    if (!(error instanceof HistoryError)) return;
    const operation = history.operations[error.place.operation ?? -1];
    if (operation?.type === 'ok')
      throw new ModuleError(
        `${file}: client function ${functionNameOf(operation.f)} returned an invalid result: ${error.problem}`,
      );
  }
}
