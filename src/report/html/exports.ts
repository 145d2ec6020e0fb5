import { stringifyJson } from '../../history/json/exact-json.ts';
import { operationText } from '../../history/text/operation-text.ts';
import type { CaseFile } from '../../search/cases/case-file.ts';
import { caseGuarantees } from '../../search/cases/case-guarantees.ts';
import type { TracedMessage, TracedRun } from '../../simulation/trace.ts';
import type { CaseView } from './case/case-view.ts';
import type { FailureCase } from './report-view.ts';
import { clientNumberOf } from './timeline/layout.ts';

/**
 * The case file of a failing run, for `capcheck replay`. Part of the page, so that the page suffices to reproduce the
 * run.
 */
export function caseText({ result, run, codeVersion }: FailureCase): string {
  const { digest, checkpoints, events, claimResult } = result;
  const content: CaseFile = {
    format: 'capcheck-case/1',
    codeVersion: codeVersion ?? 'unknown',
    plan: run.plan,
    digest,
    checkpoints,
    events,
    verdict: claimResult.verdict,
    guarantees: caseGuarantees(claimResult),
  };
  return `${JSON.stringify(content, undefined, 1)}\n`;
}

/** A send or an arrival. */
interface Happening {
  readonly micros: number;
  readonly node: string;
  readonly text: string;
  /** The message's index, used to merge the sender's vector clock on arrival. */
  readonly message: number;
  readonly isSend: boolean;
}

/**
 * The messages of a run as a log with vector clocks, two lines for each event, for ShiViz (Beschastnikh et al., CACM
 * 2016). The expression for its parser is `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)`.
 */
export function shivizLog(trace: TracedRun): string {
  const clocks = new Map<string, Map<string, number>>();
  const carried = new Map<number, ReadonlyMap<string, number>>();
  const lines: string[] = [];
  for (const { node, text, message, isSend, micros } of happeningsOf(trace)) {
    const clock = clocks.get(node) ?? new Map<string, number>();
    clocks.set(node, clock);
    if (!isSend)
      for (const [other, count] of carried.get(message) ?? []) clock.set(other, Math.max(clock.get(other) ?? 0, count));
    clock.set(node, (clock.get(node) ?? 0) + 1);
    if (isSend) carried.set(message, new Map(clock));
    lines.push(`${hostName(node)} ${JSON.stringify(Object.fromEntries(clock))}\n${micros} us: ${text}\n`);
  }
  return lines.join('');
}

function happeningsOf({ messages }: TracedRun): readonly Happening[] {
  const all = messages.flatMap(({ sentMicros, from, to, kind, arrivals }, message) => [
    { micros: sentMicros, node: from, text: `send ${kind} to ${to}`, message, isSend: true },
    ...arrivals
      .filter(({ isLost }) => !isLost)
      .map(({ micros }) => ({ micros, node: to, text: `receive ${kind} from ${from}`, message, isSend: false })),
  ]);
  // Events of the same microsecond are sorted by message, so that a reply follows the arrival of its request.
  return all.toSorted((a, b) => a.micros - b.micros || a.message - b.message || Number(b.isSend) - Number(a.isSend));
}

/** ShiViz reads the host up to the first space. */
function hostName(node: string): string {
  return node.replaceAll(/\s/g, '_');
}

const CLIENTS = 1;
const FAULTS = 2;
const MESSAGES = 3;

/**
 * A run in the Trace Event Format of Perfetto and chrome://tracing: operations by client, faults, and messages. Times
 * are microseconds.
 */
export function chromeTrace(view: CaseView): string {
  const endMicros = view.endNanos / 1000;
  const operations = view.history.invocations.map((invocation) => {
    const { invoke, completion, outcome } = invocation;
    const args = { index: invoke.index, outcome, value: invoke.value, result: completion?.value ?? null };
    const tid = clientNumberOf(view, Number(invoke.process));
    const span = slice(invoke.time, completion?.time ?? view.endNanos);
    return { ...span, name: operationText(invocation), cat: outcome, pid: CLIENTS, tid, args };
  });
  const faults = view.faults.map(({ kind, number, fromNanos, toNanos, value }) => {
    return { ...slice(fromNanos, toNanos), name: kind, cat: 'fault', pid: FAULTS, tid: number, args: { value } };
  });
  const messages = (view.trace?.messages ?? []).flatMap((message, id) => messageEvents(message, id, endMicros));
  const names = [
    ...['clients', 'faults', 'messages'].map((name, i) => named('process_name', i + 1, 0, name)),
    ...(view.topology?.clients ?? []).map(({ name }, i) => named('thread_name', CLIENTS, i, name)),
  ];
  return `${stringifyJson({ displayTimeUnit: 'ms', traceEvents: [...names, ...operations, ...faults, ...messages] })}\n`;
}

/**
 * Exports a message as an async event. Ordinary trace events on one thread must be nested or disjoint, but messages can
 * overlap freely.
 */
function messageEvents(message: TracedMessage, id: number, endMicros: number): readonly object[] {
  const { sentMicros, from, to, kind, operation, copies, arrivals } = message;
  const end = arrivals.at(-1)?.micros ?? (copies === 0 ? sentMicros : endMicros);
  const isLost = copies === 0 || arrivals.some((arrival) => arrival.isLost);
  const shared = {
    name: `${from} → ${to}: ${kind}`,
    cat: isLost ? 'lost' : 'message',
    id,
    pid: MESSAGES,
    tid: 0,
  };
  return [
    { ph: 'b', ...shared, ts: sentMicros, args: { operation, copies } },
    { ph: 'e', ...shared, ts: Math.max(sentMicros, end) },
  ];
}

function slice(fromNanos: number, toNanos: number): object {
  return { ph: 'X', ts: fromNanos / 1000, dur: toNanos / 1000 - fromNanos / 1000 };
}

function named(what: string, pid: number, tid: number, name: string): object {
  return { ph: 'M', name: what, pid, tid, args: { name } };
}
