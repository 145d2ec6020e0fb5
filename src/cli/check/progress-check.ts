import type { ProgressGuarantee } from '../../checkers/progress/check-progress.ts';
import type { ProgressOptions } from '../../checkers/progress/fault-windows.ts';
import type { Progress } from '../../checkers/progress/measure-progress.ts';
import { progressNotes, progressTables } from '../../checkers/progress/progress-text.ts';
import { formatTable } from '../../report/reporters/text/table.ts';
import { MICROS_PER_MILLI, NANOS_PER_MILLI } from '../../support/units.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import { parseDuration } from '../options/arguments.ts';
import type { CheckOptions } from './check-options.ts';

/**
 * The guarantees about progress that the options require.
 *
 * @param isAlone whether nothing else is checked; `--progress` then needs a verdict of its own
 */
export async function progressGuarantees(
  { requireSuccess, maxRecovery }: CheckOptions,
  options: ProgressOptions,
  isAlone: boolean,
): Promise<readonly ProgressGuarantee[]> {
  const scope = requireSuccess ?? (isAlone && maxRecovery === undefined ? 'overall' : undefined);
  if (scope === undefined && maxRecovery === undefined) return [];
  const { operationsSucceed, SUCCESS_SCOPES } = await import('../../checkers/progress/check-progress.ts');
  const { timelyRecovery } = await import('../../checkers/recovery/timely-recovery.ts');
  const guarantees: ProgressGuarantee[] = [];
  if (scope !== undefined)
    guarantees.push(
      operationsSucceed({ ...options, scope: parseName('scope of --require-success', scope, SUCCESS_SCOPES) }),
    );
  if (maxRecovery !== undefined) {
    const maxRecoveryMicros = parseDuration('--max-recovery', maxRecovery) * MICROS_PER_MILLI;
    guarantees.push(timelyRecovery({ ...options, maxRecoveryMicros }));
  }
  return guarantees;
}

/** The option with which a history must be read for `--max-recovery`. */
export function outageOption({ maxRecovery }: CheckOptions): { readonly outageNanos?: number } {
  return maxRecovery === undefined
    ? {}
    : { outageNanos: parseDuration('--max-recovery', maxRecovery) * NANOS_PER_MILLI };
}

/** The notes on a lack of progress and, if `isFull`, the tables. */
export function formatProgress(progress: Progress, isFull: boolean): string {
  const lines = progressNotes(progress).map((note) => `  note: ${note}`);
  if (isFull) {
    const { unrecognized } = progress;
    if (unrecognized.length > 0)
      lines.push(
        `  note: unknown nemesis operations: ${unrecognized.join(', ')}; name them start-KIND or stop-KIND with --rename`,
      );
    lines.push(...progressTables(progress).flatMap(({ rows }) => ['', ...formatTable(rows, '  ')]));
  }
  return lines.map((line) => `${line}\n`).join('');
}
