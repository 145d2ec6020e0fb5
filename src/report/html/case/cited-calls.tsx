import type { VNode } from 'preact';
import { clipped, countOf, instantText, millisText, printable, words } from '../../../history/text/plain-text.ts';
import { plainValue, valueText } from '../../../history/text/values.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { ScrollTable } from '../document.tsx';
import { faultText } from '../faults.ts';
import type { CallColumn, SentCall } from './call-columns.ts';
import { type CaseView, causesOf, isNeeded } from './case-view.ts';
import { shortText } from './short-sql.ts';

const MAX_TEXT_LENGTH = 180;
const MAX_RESULT_LENGTH = 50;
const MAX_EVENTS = 4;
/** Matches an insert's columns after the fourth, when they would leave no room for the values. */
const MANY_COLUMNS = /^(INSERT INTO \S+ ?\((?:\w+, ?){4})[^()]{40,}?[)…] ?(?=VALUES)/i;
const CAPTION =
  "Calls are matched to operations by timing: each call was sent when one of the operation's messages arrived, or led to the operation's reply.";

interface Row {
  readonly nanos: number;
  readonly cells: readonly VNode[];
}

interface Props {
  readonly view: CaseView;
  readonly columns: readonly CallColumn[];
}

/** The statements and requests of the cited operations side by side, in the order in which they were sent. */
export function CitedCalls({ view, columns }: Props): VNode {
  const total = columns.flatMap(({ calls }) => calls).length;
  return (
    <>
      <Table view={view} columns={columns} isWhole={false} />
      {columns.some(
        ({ calls, relevant }) =>
          relevant.length < calls.length || calls.some(({ text }) => text.length > MAX_TEXT_LENGTH),
      ) && (
        <details>
          <summary>{countOf(total, 'call')} of these operations in full</summary>
          <Table view={view} columns={columns} isWhole />
        </details>
      )}
    </>
  );
}

function Table({ view, columns, isWhole }: Props & { readonly isWhole: boolean }): VNode {
  const callRows = columns.flatMap((column) =>
    (isWhole ? column.calls : column.relevant).map((call): Row => ({
      nanos: call.message.sentMicros * NANOS_PER_MICRO,
      cells: columns.map((one) => (
        <td key={one.cited.first.index}>{one === column && <CallCell call={call} isWhole={isWhole} />}</td>
      )),
    })),
  );
  const rows = [...callRows, ...eventRows({ view, columns })].sort((a, b) => a.nanos - b.nanos);
  return (
    <ScrollTable caption={isWhole ? 'Calls, in the order they were sent' : CAPTION} class="calls">
      <thead>
        <tr>
          <th scope="col" class="time">
            time (ms)
          </th>
          {columns.map(({ cited: { letter, first }, requests: [request] }) => (
            <th key={first.index} scope="col">
              {letter !== '' && <span class="letter">{letter}</span>}
              <b>{words(first.f)}</b> by {view.wording.client(first.process)} at {instantText(first.time)}
              {request && ` on ${request.message.to}`}
              <br />
              <code>{printable(clipped(request?.text ?? valueText(first.value), MAX_TEXT_LENGTH))}</code>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ nanos, cells }, i) => (
          <tr key={i}>
            <td class="time">{millisText(nanos)}</td>
            {cells}
          </tr>
        ))}
      </tbody>
      <tfoot>
        <tr>
          <td class="time">result</td>
          {columns.map(({ cited: { first, invocation }, requests }) => (
            <td key={first.index}>
              <b>{invocation!.outcome === 'info' ? 'unknown' : invocation!.outcome}</b>{' '}
              <code>
                {printable(
                  clipped(plainValue(invocation!.completion?.error ?? requests.at(-1)?.reply?.text), MAX_RESULT_LENGTH),
                )}
              </code>
            </td>
          ))}
        </tr>
      </tfoot>
    </ScrollTable>
  );
}

/** The needed faults, and the other causes, such as effects. */
function eventRows({ view, columns }: Props): readonly Row[] {
  const { faults, wording, topology, isCited } = view;
  const row = (nanos: number, name: string, text: string): Row => ({
    nanos,
    cells: [
      <td key={name} colSpan={columns.length}>
        <div class="call">
          <span>
            <b>{name}</b> {printable(clipped(text, 2 * MAX_TEXT_LENGTH))}
          </span>
        </div>
      </td>,
    ],
  });
  const needed = faults.filter((fault) => isNeeded(view, fault)).slice(0, MAX_EVENTS);
  const others = causesOf(view)
    .filter((cause) => !columns.some(({ cited }) => cited === cause))
    .slice(0, MAX_EVENTS);
  return [
    ...needed.map((fault) => row(fault.fromNanos, `Fault ${fault.number}:`, faultText(fault, topology))),
    // Show when each fault ends, because a reply appears in its request's row even if the fault delayed it.
    ...needed
      .filter(({ fromNanos, toNanos }) => toNanos > fromNanos)
      .map(({ number, toNanos }) => row(toNanos, `Fault ${number} ends.`, '')),
    ...others.map(({ letter, first, invocation }) =>
      row(
        first.time,
        `${letter}: ${wording.client(first.process)}`,
        invocation ? wording.operation(invocation) : wording.observation(first, isCited),
      ),
    ),
  ];
}

function CallCell({ call, isWhole }: { readonly call: SentCall; readonly isWhole: boolean }): VNode {
  const { text, kind, reply, isReplyLost, message } = call;
  return (
    <div class={kind === 'write' ? 'call proof' : 'call'}>
      {message.source !== undefined && <span class="source">{message.source.split('/').slice(-2).join('/')}</span>}
      <code title={`${message.from} to ${message.to}`}>
        {printable(isWhole ? text : clipped(shortText(call).replace(MANY_COLUMNS, '$1…) '), MAX_TEXT_LENGTH))}
      </code>
      {reply?.text !== text.toUpperCase() && (
        <code class={reply === undefined || reply.isError ? 'reply bad' : 'reply quiet'} title={reply?.text}>
          → {printable(reply?.text.replace(/^SELECT 0$/, 'no rows') ?? 'no reply')}
        </code>
      )}
      {isReplyLost && <span class="fate">this reply was lost</span>}
      {message.isGuessed && <span class="fate">a guess based on timing: sent during this operation</span>}
    </div>
  );
}
