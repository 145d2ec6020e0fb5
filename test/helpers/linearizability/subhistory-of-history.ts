import { ValueNumbers } from '../../../src/checkers/linearizability/call-table.ts';
import { type Subhistory, subhistoryOf } from '../../../src/checkers/linearizability/explain/subhistory.ts';
import { partitionCalls } from '../../../src/checkers/linearizability/partition.ts';
import { MemoizedModel } from '../../../src/checkers/linearizability/search/memoized-model.ts';
import { type SpecName, specOf } from '../../../src/checkers/linearizability/specs/catalogue.ts';
import type { Columns } from '../../../src/history/columns.ts';

/** All calls of a history on one object. */
export function subhistoryOfHistory(columns: Columns, name: SpecName): Subhistory {
  const spec = specOf(name);
  const model = new MemoizedModel(spec, new ValueNumbers(columns.values));
  return subhistoryOf(model, partitionCalls(columns, spec, undefined).partitions[0]!.calls);
}
