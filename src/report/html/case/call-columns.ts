import { scalarsOf } from '../../../history/mentions.ts';
import type { TracedCall, TracedMessage } from '../../../simulation/trace.ts';
import { groupBy } from '../../../support/group-by.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { overlaps } from '../timeline/layout.ts';
import { type CaseView, causesOf } from './case-view.ts';
import type { Cited } from './citations.ts';

const MAX_COLUMNS = 3;
const MAX_CALLS = 100;
/** With more calls than this, only the relevant ones are shown at first. */
const MAX_UNFOLDED_CALLS = 8;
const MAX_RELEVANT_CALLS = 7;
/** Shorter input values are ignored, because they could appear in a statement by chance. */
const MIN_VALUE_LENGTH = 3;

/** A call between two servers, with the message that completed its request. */
export interface SentCall extends TracedCall {
  readonly message: TracedMessage;
}

/** A cited operation with the calls that servers made for it. */
export interface CallColumn {
  readonly cited: Cited;
  /** The client's own requests. */
  readonly requests: readonly SentCall[];
  readonly calls: readonly SentCall[];
  readonly relevant: readonly SentCall[];
}

/** The calls of the operations that caused a violation; empty if none are known. */
export function callColumnsOf(view: CaseView): readonly CallColumn[] {
  const clients = new Set(view.topology?.clients.map(({ name }) => name));
  const sent = (view.trace?.messages ?? []).flatMap((message) =>
    (message.calls ?? []).map((call) => ({ ...call, message })),
  );
  const byOperation = groupBy(sent, ({ message }) => message.operation);
  const all = withNeeded(view).flatMap((cited) => {
    // Ignore calls made after the operation completed, since a timer that it started may poll for the rest of the run.
    // If the operation timed out, keep them: the server may still be working on it.
    const endNanos = cited.invocation?.outcome === 'info' ? Infinity : cited.toNanos;
    const own = (byOperation.get(cited.first.index) ?? []).filter(
      ({ message }) => message.sentMicros * NANOS_PER_MICRO <= endNanos,
    );
    const calls = own.filter(({ message }) => !clients.has(message.from)).slice(0, MAX_CALLS);
    return calls.length === 0
      ? []
      : [{ cited, calls, requests: own.filter(({ message }) => clients.has(message.from)) }];
  });
  const isConcurrent = (one: Cited): number => Number(all.some(({ cited }) => cited !== one && overlaps(cited, one)));
  const chosen = all.toSorted((a, b) => isConcurrent(b.cited) - isConcurrent(a.cited)).slice(0, MAX_COLUMNS);
  const calls = chosen.flatMap((column) => column.calls);
  const written = new Set(calls.flatMap(({ writes }) => writes));
  return chosen
    .sort((a, b) => a.cited.first.index - b.cited.first.index)
    .map((column) => ({
      ...column,
      relevant: calls.length <= MAX_UNFOLDED_CALLS ? column.calls : relevantCalls(column.cited, column.calls, written),
    }));
}

/**
 * Returns the operations that caused the violation. A minimal case needs all its operations to fail, so the uncited
 * ones are included too, without letter labels.
 */
function withNeeded(view: CaseView): readonly Cited[] {
  const { failure, history, citations, endNanos } = view;
  const others = (failure?.shrunk?.end === 'minimal' ? history.invocations : [])
    .filter(({ invoke }) => citations.of(invoke) === undefined && invoke['final?'] !== true)
    .map((invocation) => {
      const { invoke: first, completion } = invocation;
      return { letter: '', first, invocation, fromNanos: first.time, toNanos: completion?.time ?? endNanos };
    });
  return [...causesOf(view), ...others];
}

/** Writes, failures, transaction boundaries, and reads of written tables (preferring reads that mention the input). */
function relevantCalls(
  { first }: Cited,
  calls: readonly SentCall[],
  written: ReadonlySet<string>,
): readonly SentCall[] {
  const inputs = scalarsOf(first.value).filter(({ text }) => text.length >= MIN_VALUE_LENGTH);
  const reads = calls.filter(
    (call) => call.kind === 'read' && (written.size === 0 || call.reads.some((table) => written.has(table))),
  );
  const withInput = reads.filter((call) => inputs.some(({ text }) => call.text.includes(`'${text}'`)));
  const shownReads = withInput.length > 0 ? withInput : reads;
  return calls
    .filter(
      (call) =>
        ['write', 'begin', 'commit', 'rollback'].includes(call.kind) ||
        shownReads.includes(call) ||
        call.reply === undefined ||
        call.reply?.isError === true,
    )
    .slice(0, MAX_RELEVANT_CALLS);
}
