import { finalInvocations } from '../../checkers/cluster/final-phase.ts';
import type { Guarantee } from '../../checkers/guarantee.ts';
import { groupBy } from '../../group-by.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Run } from '../../search/simulate.ts';
import { ModuleError } from '../../search/user-code.ts';
import { functionNameOf, type Test } from './test-definition.ts';
import { outputOf } from '../../text/output-lines.ts';
import { plainValue } from '../../text/values.ts';

const LOG_LINES_SHOWN = 20;

/**
 * The same guarantee, but vacuous in a run in which some kind of operation never succeeded, or no final operation got
 * an answer. Otherwise a service would pass although its reads all fail, or although it hangs for good after a fault.
 */
export function requireSuccesses(guarantee: Guarantee): Guarantee {
  return {
    ...guarantee,
    check(history) {
      const verdict = guarantee.check(history);
      if (verdict.verdict === 'violated' || verdict.verdict === 'unknown') return verdict;
      const [reason = describeNoRecovery(history)] = describeKindsWithout(history, ({ outcome }) => outcome === 'ok');
      return reason === undefined ? verdict : { verdict: 'vacuous', exercised: verdict.exercised, reason };
    },
  };
}

/**
 * Checks that the test works without faults.
 *
 * @throws ModuleError if some kind of operation always ended in an error or a timeout, with the nodes' last output,
 *   or if a client function returned a value that the guarantees cannot read
 */
export function checkTrialRun(test: Test, { history, trace }: Pick<Run, 'history' | 'trace'>): void {
  const problems = describeKindsWithout(history, ({ outcome }) => outcome !== 'info');
  if (problems.length === 0) return checkResults(test, history);
  const output = (trace === undefined ? [] : outputOf(trace)).map(({ node, text }) => `  ${node} | ${text}`);
  const distinct = [...new Set(output)].slice(0, LOG_LINES_SHOWN);
  const lines = [
    ...problems.map((problem) => `  ${problem}`),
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

function describeNoRecovery(history: History): string | undefined {
  const final = finalInvocations(history);
  if (final.length === 0 || final.some(({ outcome }) => outcome !== 'info')) return undefined;
  const error = plainValue(final.at(-1)!.completion?.error ?? 'no reply');
  return `the service did not answer any operation after the recovery time; the last one ended with: ${error}`;
}

function describeKindsWithout(history: History, isWanted: (operation: Invocation) => boolean): readonly string[] {
  return [...groupBy(history.invocations, ({ invoke }) => invoke.f)]
    .filter(([, operations]) => !operations.some(isWanted))
    .map(([f, operations]) => {
      const byError = groupBy(operations, ({ completion }) => plainValue(completion?.error ?? 'no reply'));
      const [error, { length }] = [...byError].reduce((a, b) => (b[1].length > a[1].length ? b : a));
      return `${f} never succeeded; ${length} of ${operations.length} attempts ended with: ${error}`;
    });
}
