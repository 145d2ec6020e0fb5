import type { VNode } from 'preact';
import { countOf } from '../../../history/text/plain-text.ts';
import { ScrollTable, ValueCell } from '../../../report/html/document.tsx';
import { columnValueOf, describeRow, nameOutcome } from '../checker/describe.ts';
import { type Difference, rowOf, unchanged } from '../checker/differences.ts';
import { type Actor, isJob, kindOf } from '../checker/experiment.ts';
import type { Finding } from '../checker/findings.ts';
import { isReplyTable, type MaskedRow, type TrialOutcome } from '../checker/outcome.ts';
import { repliesOf, type Trial } from '../checker/trial.ts';
import { actorTitle, letterOf, shownActors } from './steps.ts';

const MAX_LINES = 12;
const MAX_NEW_ROWS = 6;
/** Columns in which the outcomes differ are always shown, even beyond this limit. */
const MAX_COLUMNS = 5;

/** One outcome's cell in a line of the table. */
interface Content {
  /** Such as `2 new rows`, `deleted` or `409`. */
  readonly summary: string;
  readonly rows: readonly MaskedRow[];
}

/** The rows and replies that differ in a trial, next to their values before the trial and after each serial order. */
export function RowsTable({ finding }: { readonly finding: Finding }): VNode {
  const { trial, specification } = finding;
  const isSerial = trial.experiment.kind === 'serial';
  const serial = (isSerial ? [] : specification.ordersOf(trial)).flatMap((order) =>
    order.actors.length > 0 ? specification.runsOf(order).slice(-1) : [],
  );
  const outcomes = [trial, ...serial].map((one) => specification.outcomeOf(one));
  const lineOf = (difference: Difference): string => rowOf(difference).identity ?? difference.table;
  // An invariant doesn't say which rows it is about, so show all that changed.
  const rows = finding.differences.flatMap((one) =>
    one.damage === 'broken-invariant' ? outcomes[0]!.rows : rowOf(one),
  );
  const lines = new Map(
    [...Map.groupBy(rows, (row) => row.identity ?? row.change.table)].map(([line, [first]]) => [line, first!]),
  );
  // For every serial order, show at least one row that differs from the trial.
  for (const { differences } of serial.map((one) => specification.compareWith(trial, one)))
    if (
      differences[0] &&
      differences[0].damage !== 'broken-invariant' &&
      !differences.some((one) => lines.has(lineOf(one)))
    )
      lines.set(lineOf(differences[0]), rowOf(differences[0]));
  const omitted = lines.size > MAX_LINES ? ` The history has ${lines.size - MAX_LINES} more.` : '';
  return (
    <ScrollTable
      caption={`${shownActors(trial)
        .map((actor) => actorTitle(trial, actor))
        .join(
          '; ',
        )}. ${isSerial ? 'The rows that changed' : 'The rows and replies that differ'}. Generated values are shown as placeholders.${omitted}`}
      class="states"
    >
      <thead>
        <tr>
          <th scope="col">row</th>
          <th scope="col">before</th>
          <th scope="col" class="actual">
            after the calls below
          </th>
          {serial.map((one, i) => (
            <th key={i} scope="col">
              {nameOrder(trial, one)}
              {one.experiment.repairMillis && `, ${one.experiment.repairMillis / 1_000} s later`}
              {one.experiment.branches && ', with its parts reversed'}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {[...lines].slice(0, MAX_LINES).map(([line, row]) => (
          <Line key={line} trial={trial} example={row} outcomes={outcomes} />
        ))}
      </tbody>
    </ScrollTable>
  );
}

function nameOrder(trial: Trial, run: Trial): string {
  if (trial.experiment.kind === 'interruption' && !trial.experiment.actors.some(isJob))
    return `after ${countOf(repliesOf(run).length, 'undisturbed request')}`;
  const keyOf = (actor: Actor): string => `${actor.caller} ${kindOf(actor)}`;
  const keys = trial.actors.map(keyOf);
  const letters = run.experiment.actors.map((actor) => {
    const position = keys.indexOf(keyOf(actor));
    // Match each actor only once, since two rounds of the same poller have the same key.
    keys[position] = '';
    return letterOf(position);
  });
  const steps = run.experiment.steps.map(({ actor, until }) => `${letters[actor]}${until ? ' takes its row' : ''}`);
  return `after ${steps.join(', then ')}${letters.length === 1 ? ' alone' : ''}`;
}

function contentOf({ rows, replies }: TrialOutcome, example: MaskedRow): Content {
  const { identity, change } = example;
  if (isReplyTable(change.table)) {
    const [reply, row] = [...replies].findLast(([, one]) => one.identity === identity) ?? [];
    return {
      summary: reply === undefined ? 'not sent' : nameOutcome(reply),
      rows: reply?.outcome === 'ok' ? [row!] : [],
    };
  }
  const own = rows.filter((row) => row.change.table === change.table && row.identity === identity);
  if (identity === undefined) return { summary: countOf(own.length, 'new row'), rows: own };
  const [row = unchanged(example)] = own;
  return row.cells === null ? { summary: 'deleted', rows: [] } : { summary: 'present', rows: [row] };
}

interface LineProps {
  readonly trial: Trial;
  readonly example: MaskedRow;
  /** The trial's own outcome comes first. */
  readonly outcomes: readonly TrialOutcome[];
}

/** One reply, one old row, or all new rows of a table. */
function Line({ trial, example, outcomes }: LineProps): VNode {
  const { table, before, key } = example.change;
  const old: Content = { summary: 'present', rows: before === null ? [] : [unchanged(example)] };
  const contents = outcomes.map((outcome) => contentOf(outcome, example));
  const actual = contents[0]!;
  const all = [old, ...contents].flatMap(({ rows }) => rows);
  const valuesOf = (rows: readonly MaskedRow[], column: string): readonly string[] =>
    rows.map((row) => columnValueOf(row, column)).sort();
  const hasSummary = contents.some(({ summary }) => summary !== old.summary);
  const hasContext = hasSummary && !isReplyTable(table);
  const columns = [...new Set(all.flatMap((row) => row.columns))]
    .filter((column) => valuesOf(all, column).some((value) => value !== 'null'))
    .filter((column, i) => new Set(valuesOf(all, column)).size > 1 || (hasContext && i < MAX_COLUMNS));
  const cellOf = ({ summary, rows }: Content, isSerial: boolean): VNode => {
    const differs = (column: string): boolean =>
      isSerial && summary === actual.summary && valuesOf(rows, column).join() !== valuesOf(actual.rows, column).join();
    return (
      <>
        {hasSummary && <span class={isSerial && summary !== actual.summary ? 'differs' : 'quiet'}>{summary}</span>}
        {rows.slice(0, columns.length > 0 ? MAX_NEW_ROWS : 0).map((row, i) => (
          <div key={i} class="row">
            {columns.map((column) => (
              <div key={column} class={differs(column) ? 'differs' : undefined}>
                <span class="quiet">{column}</span> <ValueCell text={columnValueOf(row, column)} />
              </div>
            ))}
          </div>
        ))}
      </>
    );
  };
  const [reply] = [...outcomes[0]!.replies].findLast(([, one]) => one.identity === example.identity) ?? [];
  return (
    <tr>
      <th scope="row">
        {reply === undefined ? table : `reply to ${letterOf(trial.actors.findIndex((actor) => actor === reply))}`}{' '}
        {before !== null && <span class="quiet">{describeRow(unchanged(example), key)}</span>}
      </th>
      <td>{before === null ? '–' : cellOf(old, false)}</td>
      {contents.map((content, i) => (
        <td key={i} class={i === 0 ? 'actual' : undefined}>
          {cellOf(content, i > 0)}
        </td>
      ))}
    </tr>
  );
}
