import type { Columns } from '../../history/columns.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { LinearizabilityOptions } from '../linearizability/check-linearizability.ts';
import type { SpecName } from '../linearizability/specs/catalog.ts';
import type { Verdict } from './verdict.ts';

/** A file that a guarantee reads itself, in the form that needs the least memory. */
export interface HistoryFile {
  /** Whether it can be read more than once, unlike a pipe. */
  readonly isRegular: boolean;
  history(): Promise<History>;
  /** @param independent splits the values `[key, value]` */
  columns(independent: boolean): Promise<Columns>;
  operations(visit: (operation: Operation) => void): Promise<{ readonly hasRealTime: boolean }>;
  /** Checks linearizability on several threads. Functions cannot be sent to them, so the spec must be a name. */
  checkInParts(columns: Columns, options: LinearizabilityOptions & { readonly spec: SpecName }): Promise<Verdict>;
}
