import type { Share } from '../../checkers/linearizability/budgets.ts';
import type { LinearizabilityOptions } from '../../checkers/linearizability/check-linearizability.ts';
import type { SpecName } from '../../checkers/linearizability/specs/catalog.ts';
import type { Columns } from '../../history/columns.ts';

/** Options for a check on several threads. They must name the spec, since functions cannot cross threads. */
export type PartsOptions = LinearizabilityOptions & { readonly spec: SpecName };

/** A part of a history, to be checked by a thread. */
export interface PartRequest {
  readonly columns: Columns;
  readonly options: PartsOptions;
  readonly share: Share;
}
