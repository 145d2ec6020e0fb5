import { HistoryError, show } from '../history/history-error.ts';
import type { Operation } from '../history/operation.generated.ts';
import type { Workload } from '../workloads/workload.ts';

/**
 * @param alternative what the user can do instead of renaming the operation
 * @throws HistoryError if the workload does not declare the operation
 */
export function requireDeclared({ name, operations }: Workload, { f, index }: Operation, alternative: string): void {
  if (Object.hasOwn(operations, f)) return;
  const known = Object.keys(operations).join(', ');
  throw new HistoryError(
    `unknown operation ${show(f)} in workload ${name}, which has ${known}. Map it to one of these with --rename ${f}=…, ${alternative}`,
    { operation: index, field: 'f' },
  );
}
