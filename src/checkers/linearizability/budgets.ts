import type { Columns } from '../../history/columns.ts';

/** Resource limits, shared by all searches in a check. */
export interface BudgetOptions {
  /**
   * Maximum number of steps for all searches together. A step is about the work of trying one call in one state.
   * Default: 40 million, plus 40 for each operation.
   */
  readonly stepBudget?: number;
  /** Memory for all searches together, in bytes. Default: 640 MiB. */
  readonly memoryBytes?: number;
}

/** The fractions of the budgets that one part of a history may use. */
export interface BudgetShare {
  readonly steps: number;
  readonly bytes: number;
}

export const WHOLE_BUDGET: BudgetShare = { steps: 1, bytes: 1 };

const DEFAULT_STEPS = 40_000_000;
/** Scales the budget so that a long but easy history can't exhaust it. Each operation has two events. */
const DEFAULT_STEPS_AN_EVENT = 20;
/** Including garbage left by the search, the process grows by up to 1 GiB. */
const DEFAULT_BYTES = 640 * 2 ** 20;

/** The budgets for a history, with their defaults. */
export function budgetsOf(
  columns: Pick<Columns, 'length'>,
  { stepBudget, memoryBytes }: BudgetOptions,
): Required<BudgetOptions> {
  return {
    stepBudget: stepBudget ?? DEFAULT_STEPS + DEFAULT_STEPS_AN_EVENT * columns.length,
    memoryBytes: memoryBytes ?? DEFAULT_BYTES,
  };
}
