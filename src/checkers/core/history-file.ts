import type { Columns } from '../../history/columns.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { LinearizabilityOptions } from '../linearizability/check-linearizability.ts';
import type { SpecName } from '../linearizability/specs/catalog.ts';
import type { Verdict } from './verdict.ts';

/**
 * A history file that has not been loaded yet, so that a guarantee can read it in whichever form needs the least
 * memory.
 */
export interface HistoryFile {
  /** True for a regular file, which can be read more than once. False for a pipe. */
  readonly isRegular: boolean;
  history(): Promise<History>;
  /** @param independent splits the values `[key, value]` */
  columns(independent: boolean): Promise<Columns>;
  operations(visit: (operation: Operation) => void): Promise<{ readonly hasRealTime: boolean }>;
  /**
   * Checks linearizability on worker threads. The spec must be given by name, because functions cannot be sent to a
   * worker.
   */
  checkInParts(columns: Columns, options: LinearizabilityOptions & { readonly spec: SpecName }): Promise<Verdict>;
}
