import type { VNode } from 'preact';
import type { Finding } from '../../../checkers/atomicity/analysis.ts';
import { describeRow, valueText } from '../../../checkers/atomicity/describe.ts';
import { type Difference, rowAfter } from '../../../checkers/atomicity/differences.ts';
import type { Row, Trial } from '../../../checkers/atomicity/experiment.ts';
import { ordersOf, type Specification } from '../../../checkers/atomicity/specification.ts';
import type { State } from '../../../checkers/atomicity/state.ts';
import { countOf } from '../../../history/text/plain-text.ts';
import { groupBy } from '../../../support/group-by.ts';
import { ScrollTable, ValueCell } from '../document.tsx';
import { letterOf } from './steps.ts';

const MAX_LINES = 12;
const MAX_NEW_ROWS = 6;
/** Columns in which the states differ are shown in any case. */
const MAX_COLUMNS = 5;

/** The rows in which a trial differs, beside the same rows before it and after each serial order. */
export function RowsTable({
  finding,
  specification,
}: {
  readonly finding: Finding;
  readonly specification: Specification;
}): VNode {
  const { trial } = finding;
  const serial = ordersOf(trial).map((order) => specification.outcomesOf(order)[0]![0]!);
  const states = [trial, ...serial].map((one) => specification.stateOf(one, trial.experiment));
  const lineOf = ({ table, identity }: Difference): string => identity ?? table;
  const lines = groupBy(finding.differences, lineOf);
  // Each serial order needs a line that rules it out.
  for (const differences of serial.map((one) => specification.differences(trial, one)))
    if (!differences.some((one) => lines.has(lineOf(one)))) lines.set(lineOf(differences[0]!), [differences[0]!]);
  const omitted = lines.size > MAX_LINES ? ` The history has ${lines.size - MAX_LINES} more.` : '';
  return (
    <ScrollTable caption={`The rows that differ. Generated values have placeholders.${omitted}`} class="states">
      <thead>
        <tr>
          <th scope="col">row</th>
          <th scope="col">before</th>
          <th scope="col" class="actual">
            after these calls
          </th>
          {serial.map((one, i) => (
            <th key={i} scope="col">
              {nameOrder(trial, one)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {[...lines].slice(0, MAX_LINES).map(([line, differences]) => (
          <Line key={line} differences={differences} states={states} />
        ))}
      </tbody>
    </ScrollTable>
  );
}

function nameOrder({ experiment }: Trial, { replies }: Trial): string {
  if (experiment.kind === 'interruption') return `after ${countOf(replies.length, 'undisturbed request')}`;
  const letters = replies.map(({ caller, outcome }) => {
    const letter = letterOf(experiment.requests.findIndex((request) => request.caller === caller));
    return outcome === 'ok' ? letter : `${letter} (${outcome})`;
  });
  return `after ${letters.join(', then ')}${letters.length === 1 ? ' alone' : ''}`;
}

/** One old row, or all new rows of a table. */
function Line({
  differences,
  states,
}: {
  readonly differences: readonly Difference[];
  readonly states: readonly State[];
}): VNode {
  const { table, identity, key, actual } = differences[0]!;
  const areIdsNamed = /<id \w+>/.test(valueText(actual));
  const changes = states.map(({ rows, linked }) =>
    (areIdsNamed ? linked : rows).filter((row) => row.change.table === table && row.identity === identity),
  );
  const { before } = changes.flat()[0]!.change;
  const old = before === null ? [] : [before];
  const cells = changes.map((own) => (own.length === 0 ? old : own.map(rowAfter).filter((row) => row !== null)));
  const all = [...old, ...cells.flat()];
  const valuesOf = (rows: readonly Row[], column: string): readonly string[] =>
    rows.map((row) => valueText(row[column])).sort();
  const isDifferent = (column: string): boolean => new Set(valuesOf(all, column)).size > 1;
  const hasContext = before === null || cells.some(({ length }) => length === 0);
  const columns = [...new Set(all.flatMap((row) => Object.keys(row)))]
    .filter((column) => all.some((row) => row[column] !== null))
    .filter((column, i) => isDifferent(column) || (hasContext && i < MAX_COLUMNS));
  const cellOf = (rows: readonly Row[], isSerial: boolean): VNode => {
    const hasSameCount = rows.length === cells[0]!.length;
    const count = before === null ? countOf(rows.length, 'new row') : rows.length === 0 ? 'deleted' : 'present';
    const differs = (column: string): boolean =>
      hasSameCount && valuesOf(rows, column).join() !== valuesOf(cells[0]!, column).join();
    return (
      <>
        {hasContext && <span class={isSerial && !hasSameCount ? 'differs' : 'quiet'}>{count}</span>}
        {rows.slice(0, MAX_NEW_ROWS).map((row, i) => (
          <div key={i} class="row">
            {columns.map((column) => (
              <div key={column} class={isSerial && differs(column) ? 'differs' : undefined}>
                <span class="quiet">{column}</span> <ValueCell text={valueText(row[column])} />
              </div>
            ))}
          </div>
        ))}
      </>
    );
  };
  return (
    <tr>
      <th scope="row">
        {table} {before !== null && <span class="quiet">{describeRow(before, key)}</span>}
      </th>
      <td>{before === null ? '–' : cellOf(old, false)}</td>
      {cells.map((rows, i) => (
        <td key={i} class={i === 0 ? 'actual' : undefined}>
          {cellOf(rows, i > 0)}
        </td>
      ))}
    </tr>
  );
}
