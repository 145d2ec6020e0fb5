import type { ProgressGuarantee } from '../../checkers/progress/check-progress.ts';
import type { ProgressOptions } from '../../checkers/progress/fault-windows.ts';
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
