import type { VNode } from 'preact';
import type { Operation } from '../../../history/operation.generated.ts';
import { extraFields, extraText, OUTCOME_TEXT } from '../../../history/text/operation-text.ts';
import { countOf, millisText, printable } from '../../../history/text/plain-text.ts';
import { valueText } from '../../../history/text/values.ts';
import { ScrollTable, Section, TableHead, ValueCell } from '../document.tsx';
import type { CaseView } from './case-view.ts';
import { indicesText, type OperationRow, rowsNear, rowText } from './rows.ts';

const MAX_NEAR = 60;
const TIMES = { 'from (ms)': 'number', 'to (ms)': 'number', 'time (ms)': 'number' };

/** The operations around the violation as a table. The page's script adds the history and the downloads. */
export function OperationsSection({ view }: { readonly view: CaseView }): VNode {
  const near = rowsNear(view, Math.max(MAX_NEAR, view.citations.cited.length));
  return (
    <Section id="operations" title="Operations">
      {near.length > 0 && (
        <OperationTable view={view} rows={near} caption="Cited operations and concurrent events" isNear />
      )}
      <noscript>
        <p class="quiet">The table of the history and the downloads require JavaScript.</p>
      </noscript>
      <div id="history-place" />
      <ul id="downloads-place" class="downloads" aria-label="Downloads" />
    </Section>
  );
}

interface OperationTableProps {
  readonly view: CaseView;
  readonly rows: readonly OperationRow[];
  readonly caption: string;
  /** Whether citations link to these rows. Otherwise, each row has a link that pins it. */
  readonly isNear?: boolean;
  /** Index of the pinned entry. */
  readonly pinned?: number | undefined;
}

/** A table of history entries, with one row for each client operation and its result. */
export function OperationTable({ rows, caption, ...shared }: OperationTableProps): VNode {
  const times = shared.view.isTimed ? ['from (ms)', 'to (ms)'] : [];
  return (
    <ScrollTable caption={caption} class={shared.isNear === true ? 'operations' : 'operations history'}>
      <TableHead titles={['index', ...times, 'process', 'operation', 'outcome', 'details']} classes={TIMES} />
      <tbody>
        {rows.map((row) => (
          <Row key={row.first.index} row={row} {...shared} />
        ))}
      </tbody>
    </ScrollTable>
  );
}

type RowProps = Omit<OperationTableProps, 'rows' | 'caption'> & { readonly row: OperationRow };

function Row({ row, view, isNear = false, pinned }: RowProps): VNode {
  const { first, invocation } = row;
  const letter = view.citations.of(first)?.letter;
  const completion = invocation?.completion;
  const kind = letter !== undefined ? 'cited' : first.process === 'nemesis' ? 'nemesis' : undefined;
  const details = detailsText(view, row);
  return (
    <tr id={isNear ? `near-${first.index}` : undefined} class={kind} aria-current={first.index === pinned || undefined}>
      <th scope="row">
        {letter !== undefined && <span class="letter">{letter}</span>}
        {isNear ? indicesText(row) : <a href={`#op-${first.index}`}>{indicesText(row)}</a>}
      </th>
      {view.isTimed && (
        <td class="number" data-label="from (ms)">
          {millisText(first.time)}
        </td>
      )}
      {view.isTimed && (
        <td class="number" data-label={completion && 'to (ms)'}>
          {completion === undefined ? '' : millisText(completion.time)}
        </td>
      )}
      <td data-label="process">
        {printable(typeof first.process === 'number' ? view.wording.client(first.process) : first.process)}
      </td>
      <td>
        <ValueCell text={printable(rowText(view, row))} />
      </td>
      <td>{invocation !== undefined && <OutcomeWord outcome={invocation.outcome} />}</td>
      <td>{details !== '' && <ValueCell text={printable(details)} />}</td>
    </tr>
  );
}

function OutcomeWord({ outcome }: { readonly outcome: keyof typeof OUTCOME_TEXT }): VNode {
  const { sign, word } = OUTCOME_TEXT[outcome];
  return (
    <span class={`outcome ${outcome}`}>
      <span aria-hidden="true">{sign}</span> {word}
    </span>
  );
}

/** The error of a row, and the fields of its completion that Jepsen's format lacks. */
export function detailsText({ isSimulated }: CaseView, { first, invocation }: OperationRow): string {
  const completion = invocation?.completion;
  const error = completion?.['error'] ?? first['error'] ?? '';
  const extra = extraText((completion && extraFields(completion)) ?? {}, isSimulated);
  return [typeof error === 'string' ? error : valueText(error), extra].filter(Boolean).join('; ');
}

const MAX = 1000;

/**
 * Server observations, such as leases and replica states, grouped by name. A group starts expanded if the violation
 * cites any of its entries.
 */
export function ObservationsSection({ view }: { readonly view: CaseView }): VNode | null {
  const entries = view.history.operations.filter(({ process }) => typeof process === 'string' && process !== 'nemesis');
  const groups = Map.groupBy(entries, ({ f }) => f);
  if (groups.size === 0) return null;
  return (
    <Section id="observations" title="Server observations">
      {[...groups].map(([f, lines]) => (
        <details key={f} open={lines.some((line) => view.citations.of(line) !== undefined)}>
          <summary>
            {f}, {countOf(lines.length, 'entry')}
          </summary>
          <ObservationTable view={view} f={f} lines={lines} />
        </details>
      ))}
    </Section>
  );
}

interface ObservationTableProps {
  readonly view: CaseView;
  readonly f: string;
  readonly lines: readonly Operation[];
}

function ObservationTable({ view, f, lines }: ObservationTableProps): VNode {
  return (
    <>
      <ScrollTable caption={`${f}, as recorded`} class="operations">
        <TableHead titles={['index', 'time (ms)', 'server', 'value']} classes={TIMES} />
        <tbody>
          {lines.slice(0, MAX).map((line) => (
            <ObservationRow key={line.index} view={view} line={line} />
          ))}
        </tbody>
      </ScrollTable>
      {lines.length > MAX && <p class="quiet">{countOf(lines.length - MAX, 'more entry')} in the full history.</p>}
    </>
  );
}

function ObservationRow({ view, line }: { readonly view: CaseView; readonly line: Operation }): VNode {
  const letter = view.citations.of(line)?.letter;
  return (
    <tr class={letter === undefined ? undefined : 'cited'}>
      <th scope="row">
        {letter !== undefined && <span class="letter">{letter}</span>}
        {line.index}
      </th>
      <td class="number" data-label="time (ms)">
        {millisText(line.time)}
      </td>
      <td>{String(line.process)}</td>
      <td>
        <ValueCell text={valueText(line.value, view.wording.notation)} />
      </td>
    </tr>
  );
}
