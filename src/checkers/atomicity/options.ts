import { type Experiment, operationsOf } from './experiment.ts';

/** A difference that is no bug. It applies where all of its fields match. */
export interface AcceptedDifference<Name extends string = string> {
  /** Two names for the races of a pair, in any order; one name for the interruptions of an operation. */
  readonly operations?: readonly [Name] | readonly [Name, Name];
  /** A table, a pattern of Redis keys such as `cache:*`, or `effect:NAME`, as in the report. */
  readonly table?: string;
  /** With a column, missing and extra rows are still reported. */
  readonly column?: string;
  /** Why it is harmless. Results repeat it. */
  readonly reason: string;
}

/** The options of the check of atomicity. */
export interface AtomicityOptions<Name extends string = string> {
  /** Differences that do not fail the test. The result points out each entry that has matched nothing. */
  readonly accept?: readonly AcceptedDifference<Name>[];
  /** Write-only tables that fail the test when they differ, such as a ledger. By default, they only give notes. */
  readonly compare?: readonly string[];
}

/** Whether an entry concerns an experiment. */
export function appliesTo({ operations }: AcceptedDifference, experiment: Experiment): boolean {
  if (operations?.length === 1 && experiment.kind !== 'interruption') return false;
  return operations === undefined || operations.toSorted().join() === operationsOf(experiment).join();
}

/** Whether an entry covers a column or, without one, whole rows of a table. */
export function covers(entry: AcceptedDifference, table: string, column?: string): boolean {
  return (entry.table ?? table) === table && (entry.column ?? column) === column;
}

/** Such as `orders.label in pay + rename`. */
export function nameEntry({ operations, table, column }: AcceptedDifference): string {
  const place = [table, column].filter(Boolean).join('.');
  const experiments = operations?.length === 1 ? `${operations[0]} interrupted` : operations?.join(' + ');
  return [place, experiments].filter(Boolean).join(' in ');
}
