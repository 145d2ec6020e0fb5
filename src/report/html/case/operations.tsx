import type { VNode } from 'preact';
import type { Operation } from '../../../history/operation.generated.ts';
import { extraFields, OUTCOME_TEXT } from '../../../history/text/operation-text.ts';
import { countOf, millisText } from '../../../history/text/plain-text.ts';
import { valueText } from '../../../history/text/values.ts';
import { ScrollTable, Section, ValueCell } from '../document.tsx';
import type { ShownWindow } from '../timeline/layout.ts';
import type { CaseView } from './case-view.ts';
import { type OperationRow, rowsNear } from './rows.ts';

const MAX_NEAR = 60;

interface OperationsProps {
  readonly view: CaseView;
  readonly windows: readonly ShownWindow[];
}

/** The operations around the violation as a table, the full history (drawn by the script), and the downloads. */
export function OperationsSection({ view, windows }: OperationsProps): VNode {
  const near = rowsNear(view, windows, Math.max(MAX_NEAR, view.citations.cited.length));
  return (
    <Section id="operations" title="Operations">
      {near.length > 0 && (
        <OperationTable view={view} rows={near} caption="Cited operations and concurrent events" prefix="near" />
      )}
      <h3 id="history">Full history, {countOf(view.history.operations.length, 'entry')}</h3>
      <noscript>
        <p class="quiet">The full history, the interactive diagrams and the downloads require JavaScript.</p>
      </noscript>
      <div id="history-place" />
      <h3>Downloads</h3>
      <ul id="downloads-place" class="downloads" />
    </Section>
  );
}

interface OperationTableProps {
  readonly view: CaseView;
  readonly rows: readonly OperationRow[];
  readonly caption: string;
  /** Prefix of the rows' ids: `near` or `op`. */
  readonly prefix: string;
}

/** A table of history entries, with one row for each client operation and its result. */
function OperationTable({ view, rows, caption, prefix }: OperationTableProps): VNode {
  return (
    <ScrollTable caption={caption} class="operations">
      <thead>
        <tr>
          <th scope="col">index</th>
          {view.isTimed && (
            <th scope="col" class="number">
              from (ms)
            </th>
          )}
          {view.isTimed && (
            <th scope="col" class="number">
              to (ms)
            </th>
          )}
          <th scope="col">process</th>
          <th scope="col">f</th>
          <th scope="col">value</th>
          <th scope="col">outcome</th>
          <th scope="col">error</th>
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <Row key={row.first.index} row={row} view={view} prefix={prefix} />
        ))}
      </tbody>
    </ScrollTable>
  );
}

function Row({
  row,
  view,
  prefix,
}: Pick<OperationTableProps, 'view' | 'prefix'> & { readonly row: OperationRow }): VNode {
  const { first, invocation } = row;
  const letter = view.citations.of(first)?.letter;
  const completion = invocation?.completion;
  const error = completion?.['error'] ?? first['error'];
  const kind = letter !== undefined ? 'cited' : first.process === 'nemesis' ? 'nemesis' : undefined;
  return (
    <tr id={`${prefix}-${first.index}`} class={kind}>
      <th scope="row">
        {letter !== undefined && <span class="letter">{letter}</span>}
        {completion === undefined ? first.index : `${first.index}–${completion.index}`}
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
      <td data-label="process">{String(first.process)}</td>
      <td>{first.f}</td>
      <td>
        <ValueCell text={resultText(row)} />
      </td>
      <td>{invocation !== undefined && <OutcomeWord outcome={invocation.outcome} />}</td>
      <td>{error !== undefined && <ValueCell text={typeof error === 'string' ? error : valueText(error)} />}</td>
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

/**
 * Formats a successful operation's result and any extra completion fields. For other outcomes, formats the argument.
 */
function resultText({ first, invocation }: OperationRow): string {
  if (invocation === undefined) return valueText(first.value);
  const { completion, outcome, invoke } = invocation;
  if (outcome !== 'ok' || completion === undefined) return valueText(invoke.value);
  const extra = extraFields(completion);
  const value = valueText(completion.value);
  return extra === undefined ? value : `${value} ${valueText(extra)}`;
}

const MAX = 1000;

/**
 * Server observations, such as leases and replica states, grouped by name. A group starts expanded if the violation
 * cites any of its entries.
 */
export function ObservationsSection({ view }: { readonly view: CaseView }): VNode | null {
  const groups = new Map<string, Operation[]>();
  for (const op of view.history.operations) {
    if (typeof op.process !== 'string' || op.process === 'nemesis') continue;
    groups.set(op.f, [...(groups.get(op.f) ?? []), op]);
  }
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
        <thead>
          <tr>
            <th scope="col">index</th>
            <th scope="col" class="number">
              time (ms)
            </th>
            <th scope="col">server</th>
            <th scope="col">value</th>
          </tr>
        </thead>
        <tbody>
          {lines.slice(0, MAX).map((line) => (
            <ObservationRow key={line.index} line={line} letter={view.citations.of(line)?.letter} />
          ))}
        </tbody>
      </ScrollTable>
      {lines.length > MAX && <p class="quiet">{countOf(lines.length - MAX, 'more entry')} in the full history.</p>}
    </>
  );
}

function ObservationRow({ line, letter }: { readonly line: Operation; readonly letter: string | undefined }): VNode {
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
        <ValueCell text={valueText(line.value)} />
      </td>
    </tr>
  );
}
