import type { VNode } from 'preact';
import type { History } from '../../../history/history.ts';
import { describeExit } from '../../../history/text/exit.ts';
import { type OutputLine, outputOf } from '../../../history/text/output-lines.ts';
import { clipped, countOf, durationText, millisText, printable } from '../../../history/text/plain-text.ts';
import { isFields } from '../../../history/text/values.ts';
import type { TracedMessage, TracedRun } from '../../../simulation/trace.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { ScrollTable, Section, TableHead } from '../document.tsx';
import { faultText } from '../faults.ts';
import { type CaseView, causesOf } from './case-view.ts';

/** With more messages than this, only the cited operations' messages are listed. */
const MAX_MESSAGES = 300;
const MAX_OUTPUT_LINES = 2000;
/** A longer table would bury the sections after it, so only its `LAST_ROWS` are shown at first. */
const MAX_UNFOLDED_ROWS = 400;
const LAST_ROWS = 40;
/** A message's transit time is shown only from this threshold up, since shorter times are normal. */
const LATE_MICROS = 20_000;
/** Rows of a live run's output that are shown before and after each cited operation. */
const NEAR_ROWS = 8;
const MAX_OPERATION_LENGTH = 200;
const MAX_LINE_LENGTH = 500;

interface Row {
  readonly nanos: number;
  readonly where: string;
  readonly kind: 'message' | 'stdout' | 'stderr' | 'file' | 'event';
  readonly text: string;
  readonly note?: string | undefined;
  readonly source?: string | undefined;
  /** Index of the invocation that caused it. */
  readonly operation?: number;
}

interface DeploymentEvent {
  readonly nanos: number;
  readonly where: string;
  readonly text: string;
}

/** A chronological table of messages, output, exits and faults. Shown only for services and programs. */
export function TrafficSection({ view }: { readonly view: CaseView }): VNode | null {
  const realOutput = view.failure?.run.output;
  if (realOutput !== undefined) return <ServerOutput view={view} all={realOutput} />;
  if (view.trace === undefined) return null;
  const cited = new Set(view.citations.cited.map(({ first }) => first.index));
  const all = view.trace.messages.filter(isListed);
  const isComplete = all.length <= MAX_MESSAGES;
  const ofCited = all.filter(({ operation }) => cited.has(operation));
  // A pass cites no operation, and neither does an exit.
  const showsCited = !isComplete && ofCited.length > 0;
  const messages = showsCited
    ? ofCited.slice(0, MAX_MESSAGES).map(rowOf)
    : untilViolation(all.map(rowOf), MAX_MESSAGES, view);
  const output = outputOf(view.trace);
  const files = fileRowsOf(view.trace);
  if (!all.some(({ text }) => text !== undefined) && output.length + files.length === 0) return null;
  const rows = [
    ...eventsOf(view),
    ...untilViolation(output.map(outputRow), MAX_OUTPUT_LINES, view),
    ...untilViolation(files, MAX_OUTPUT_LINES, view),
    ...messages,
  ]
    .map(withVersions(view))
    .sort((a, b) => a.nanos - b.nanos);
  const extent = cited.size > 0 ? 'up to the cited operations' : 'up to the end';
  const caption = [
    isComplete
      ? 'All requests and responses'
      : showsCited
        ? `The ${messages.length === MAX_MESSAGES ? 'first ' : ''}messages of the cited operations, out of ${countOf(all.length, 'message')} (shrink the case to see them all)`
        : `${MAX_MESSAGES} of ${countOf(all.length, 'message')}, ${extent} (replay with --trace FILE to see them all)`,
    output.length > MAX_OUTPUT_LINES
      ? `${MAX_OUTPUT_LINES} of ${countOf(output.length, 'line')} of output, ${extent}`
      : 'the output of each process',
    ...(files.length > MAX_OUTPUT_LINES ? [`${MAX_OUTPUT_LINES} of ${files.length} file operations`] : []),
    ...(files.length > 0 && files.length <= MAX_OUTPUT_LINES ? ['its file operations'] : []),
  ].join(', and ');
  const table = tablesOf(view, ['message or output', 'sent by']);
  // If there are very many file operations, as with a database, leave them out of the short table so that they don't
  // crowd out other rows.
  return (
    <Section id="traffic" title="Requests and output">
      {view.system?.runner?.capabilities?.canInspect && (
        <p class="quiet">
          To stop in a debugger at one of these times, add <code>--inspect TIME</code> to the replay command.
        </p>
      )}
      {rows.length > MAX_UNFOLDED_ROWS ? (
        <>
          {table(
            untilViolation(
              files.length > MAX_OUTPUT_LINES ? rows.filter(({ kind }) => kind !== 'file') : rows,
              LAST_ROWS,
              view,
            ),
            cited.size > 0 ? 'Up to the cited operations' : 'The end of the run',
          )}
          <details>
            <summary>All {countOf(rows.length, 'row')}</summary>
            {table(rows, caption)}
          </details>
        </>
      ) : (
        table(rows, caption)
      )}
    </Section>
  );
}

/**
 * Up to `max` rows, ending at the last cited entry if there are enough before it. If nothing is cited, the last rows.
 */
function untilViolation(rows: readonly Row[], max: number, view: CaseView): readonly Row[] {
  const times = causesOf(view).map(({ first, invocation }) => (invocation?.completion ?? first).time);
  const lastNanos = times.length === 0 ? Infinity : Math.max(...times);
  const end = Math.max(max, rows.findLastIndex(({ nanos }) => nanos <= lastNanos) + 1);
  return rows.slice(end - max, end);
}

/** The output of real servers, with the faults and the cited operations. */
function ServerOutput({ view, all }: { readonly view: CaseView; readonly all: readonly OutputLine[] }): VNode | null {
  if (all.length === 0) return null;
  const output = untilViolation(all.map(outputRow), MAX_OUTPUT_LINES, view).map((row) => {
    return { ...row, text: clipped(row.text, MAX_LINE_LENGTH) };
  });
  const operations = view.citations.cited.flatMap(({ first, invocation }): readonly Row[] => {
    if (invocation === undefined) return [];
    const where = view.wording.client(first.process);
    const text = clipped(view.wording.operation(invocation, true), MAX_OPERATION_LENGTH);
    return [{ nanos: first.time, where, kind: 'message', text, operation: first.index }];
  });
  const rows = [...eventsOf(view), ...output, ...operations].map(withVersions(view)).sort((a, b) => a.nanos - b.nanos);
  const cited = rows.flatMap(({ nanos }, i) =>
    view.citations.cited.some(({ first }) => first.time === nanos) ? [i] : [],
  );
  const centres = cited.length > 0 ? cited : [rows.length - 1];
  const near = rows.filter((_, i) => centres.some((centre) => Math.abs(i - centre) <= NEAR_ROWS));
  const table = tablesOf(view, ['output or event']);
  const lines = countOf(all.length, 'line');
  const summary =
    output.length === all.length ? `All ${lines}` : `${output.length} of ${lines}; see the "logs" folder for the rest`;
  return (
    <Section id="traffic" title="Server output">
      {near.length < rows.length ? (
        <>
          {table(near, cited.length > 0 ? 'Around the cited operations' : 'The last lines')}
          <details>
            <summary>{summary}</summary>
            {table(rows, 'Output, faults and cited operations')}
          </details>
        </>
      ) : (
        table(rows, summary)
      )}
    </Section>
  );
}

function withVersions({ history }: CaseView): (row: Row) => Row {
  const nameOf = versionedNames(history);
  return (row) => ({ ...row, where: row.where.replaceAll(/\S+/g, (host) => nameOf(host, row.nanos)) });
}

function outputRow({ micros, node, stream, text, operation }: OutputLine): Row {
  return { nanos: micros * NANOS_PER_MICRO, where: node, kind: stream, text, operation };
}

function fileRowsOf({ annotations }: TracedRun): readonly Row[] {
  return annotations.flatMap(({ name, value, micros, node, operation }): readonly Row[] => {
    if (name !== 'file') return [];
    const { text } = JSON.parse(value) as { text: string };
    return [{ nanos: micros * NANOS_PER_MICRO, where: node, kind: 'file', text, operation }];
  });
}

/** Returns a function that draws a table of rows. `titles` are those of the columns after the time and the node. */
function tablesOf(
  { citations }: CaseView,
  titles: readonly string[],
): (rows: readonly Row[], caption: string) => VNode {
  const letters = new Map(citations.cited.map(({ first, letter }) => [first.index, letter]));
  return (rows, caption) => (
    <ScrollTable caption={caption} class="operations traffic">
      <TableHead titles={['time (ms)', 'node', ...titles]} classes={{ 'time (ms)': 'number' }} />
      <tbody>
        {rows.map((row, i) => (
          <TrafficRow key={i} row={row} letter={letters.get(row.operation ?? -1)} />
        ))}
      </tbody>
    </ScrollTable>
  );
}

function TrafficRow({ row, letter }: { readonly row: Row; readonly letter: string | undefined }): VNode {
  const { nanos, where, kind, text, note, source } = row;
  return (
    <tr class={kind === 'event' ? 'nemesis' : letter === undefined ? undefined : 'cited'}>
      <td class="number">
        {letter !== undefined && <span class="letter">{letter}</span>}
        {millisText(nanos)}
      </td>
      <th scope="row">{where}</th>
      <td>
        {kind !== 'message' && kind !== 'event' && <span class="quiet">{kind} </span>}
        {kind === 'event' ? text : <code>{printable(text)}</code>}
        {note !== undefined && <b> {note}</b>}
      </td>
      <td class="quiet">{source}</td>
    </tr>
  );
}

function isListed({ kind, text, arrivals }: TracedMessage): boolean {
  if (kind === 'retransmission') return arrivals.some(({ isLost }) => !isLost);
  return text !== undefined || kind === 'reset';
}

function rowOf({
  sentMicros,
  from,
  to,
  kind,
  text = 'connection reset',
  source,
  operation,
  arrivals,
}: TracedMessage): Row {
  const arrival = arrivals.find(({ isLost }) => !isLost);
  const transitMicros = (arrival?.micros ?? 0) - sentMicros;
  const notes = [
    ...(kind === 'retransmission' ? ['retransmitted'] : []),
    ...(arrival === undefined ? ['lost'] : []),
    ...(kind === 'datagram' && arrivals.filter(({ isLost }) => !isLost).length > 1 ? ['duplicated'] : []),
    ...(transitMicros > LATE_MICROS ? [`received after ${durationText(transitMicros)}`] : []),
  ];
  const note = notes.length === 0 ? undefined : notes.join(', ');
  return {
    nanos: sentMicros * NANOS_PER_MICRO,
    where: `${from} → ${to}`,
    kind: 'message',
    text,
    note,
    source,
    operation,
  };
}

function eventsOf({ faults, history, topology }: CaseView): readonly Row[] {
  const exits = history.observations('exit').map(({ time, process, value }): Row => {
    return { nanos: time, where: String(process), kind: 'event', text: `The process exits${describeExit(value)}` };
  });
  const bounds = faults.flatMap((fault): readonly Row[] => [
    { nanos: fault.fromNanos, where: `fault ${fault.number}`, kind: 'event', text: faultText(fault, topology) },
    { nanos: fault.toNanos, where: `fault ${fault.number}`, kind: 'event', text: 'The fault ends.' },
  ]);
  return [...bounds, ...exits, ...deploymentEvents(history).map((event): Row => ({ ...event, kind: 'event' }))];
}

/** The end of each graceful shutdown, and each start of a second version. */
export function deploymentEvents(history: History): readonly DeploymentEvent[] {
  const eventsOf = (f: string, describe: (value: Readonly<Record<string, unknown>>) => string): DeploymentEvent[] =>
    history
      .observations(f)
      .flatMap(({ time, process, value }) =>
        isFields(value) ? [{ nanos: time, where: String(process), text: describe(value) }] : [],
      );
  return [
    ...eventsOf('shutdown', ({ code, killed }) =>
      killed === true ? 'The grace period is over.' : `The process ends after SIGTERM, with code ${String(code)}.`,
    ),
    ...eventsOf('upgrade', ({ to }) => `Version 2 starts: ${String(to)}`),
  ];
}

/** Returns a function that labels a host name with the version running at a given time, if the host has two. */
export function versionedNames(history: History): (host: string, nanos: number) => string {
  const upgrades = new Map(
    history
      .observations('upgrade')
      .toReversed()
      .map(({ process, time }) => [process, time]),
  );
  return (host, nanos) => (upgrades.has(host) ? `${host} (v${nanos < upgrades.get(host)! ? 1 : 2})` : host);
}
