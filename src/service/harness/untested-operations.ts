import type { Guarantee } from '../../checkers/guarantee.ts';
import { describeKindsWithout, unlessUntested } from '../../checkers/untested.ts';
import { caveatsOf } from '../../claims/check-claim.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { History } from '../../history/history.ts';
import type { Run } from '../../search/simulate.ts';
import { ModuleError } from '../../search/user-code.ts';
import { outputOf } from '../../text/output-lines.ts';
import { RECOVERY } from '../../checkers/liveness/recovery.ts';
import { functionNameOf, type Test } from './test-definition.ts';
import { withoutUnsentEffects } from './unsent-requests.ts';

const LOG_LINES_SHOWN = 20;

/** The guarantees that a run of the test is checked against: those of its workload, its own, and `RECOVERY`. */
export function guaranteesOf({ workload, guarantees, singleRequests }: Test): readonly Guarantee[] {
  const others = [...workload.guarantees, ...guarantees]
    .filter(({ name }) => name !== RECOVERY.name)
    .map((guarantee) => withoutUnsentEffects(guarantee, singleRequests));
  return unlessUntested(others, [RECOVERY]);
}

/**
 * Checks that the test works without faults.
 *
 * @throws ModuleError if some kind of operation always ended in an error or a timeout, with the nodes' last output,
 *   or if a client function returned a value that the guarantees cannot read
 */
export function checkTrialRun(test: Test, { history, trace }: Pick<Run, 'history' | 'trace'>): void {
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
function checkResults({ file, workload, guarantees }: Test, history: History): void {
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
