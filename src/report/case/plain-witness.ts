import { clientNaming, describeInvocation } from '../../checkers/describe.ts';
import { isReadOnly } from '../../checkers/availability/strong-operations.ts';
import type { Anomaly, CycleEdge } from '../../checkers/verdict.ts';
import type { Invocation } from '../../history/history.ts';
import { placeInLog } from '../../text/log-sentence.ts';
import { operationNoun, operationSentence } from '../../text/operation-sentence.ts';
import { durationText, instantText, stampText } from '../../text/plain-text.ts';
import { found, isFields, shown, shownKey } from '../../text/values.ts';
import { nameOfClient } from '../timeline/layout.ts';
import type { CaseView } from './case-view.ts';

/** A part of a sentence: a text, or a name that belongs to a history entry. */
export type Part = string | { readonly text: string; readonly index: number };

const CITED_OPERATION = /\(operation (\d+)\)/g;
/** Matches `process` before a server's name, where it is redundant. */
const SERVER_PROCESS = /\bprocess (?=[a-z])/gi;
const PIECE =
  /\uE000(\d+)\uE001|\bT(\d+)(?: \(([^)]*)\))?|\boperation (\d+)(?: \([^)]*\))?| \((?:operations?|observations?) [\d, and]+(?:client \d+)?\)|\b(\d{9,}) µs|\b(\d{4,}) µs|\b(\d{9,})\b/g;

/**
 * The anomaly that a page is about, for readers who know neither the checker nor the format of histories: with client
 * names, descriptions of operations, and rounded times.
 */
export function plainWitness(view: CaseView, anomaly: Anomaly): readonly Part[] {
  const special = anomaly.cycle === undefined ? SENTENCES[anomaly.kind]?.(view) : undefined;
  return special === undefined ? plainAnomaly(view, anomaly) : finished(special);
}

/** Any anomaly of the history in such words. */
export function plainAnomaly(view: CaseView, { kind, message, cycle }: Anomaly): readonly Part[] {
  if (cycle !== undefined && cycle.length > 0) return finished(cycleParts(view, cycle));
  return plainMessage(view, OF_RECORDS.has(kind) ? `the record ${message}` : message);
}

/** A checker's sentence in such words. */
export function plainMessage(view: CaseView, message: string): readonly Part[] {
  return finished(messageParts(view, message));
}

/** The same as text, for the console; empty without a violation. */
export function witnessText(view: CaseView): string {
  const parts = view.witness === undefined ? [] : plainWitness(view, view.witness.anomaly);
  return parts.map((part) => (typeof part === 'string' ? part : part.text)).join('');
}

/** Sentences from the cited entries, for anomalies whose messages are hard to read. */
const SENTENCES: Readonly<Record<string, (view: CaseView) => readonly Part[] | undefined>> = {
  'stale-read': (view) => {
    const [read, newer] = citedBy(view, /\(operation (\d+)\) was out of date: .* \(operation (\d+)\) had ended/);
    if (read === undefined || newer === undefined) return undefined;
    const what = isReadOnly(newer) ? ' had found something newer before' : ' had ended before that began';
    return [toldPart(view, read), ', although ', partOf(view, newer.invoke.index), what];
  },
  'thin-air-read': (view) => {
    const [read] = citedBy(view, /\(operation (\d+)\) returned what nobody ever wrote/);
    return read && [toldPart(view, read), ', which no successful write had written'];
  },
  'stale-order': (view) => {
    const [first, second] = view.citations.cited;
    const [before, after] = [first?.invocation?.completion, second?.invocation];
    if (before === undefined || after?.completion === undefined) return undefined;
    const [early, late] = [stampOf(before), stampOf(after.completion)];
    if (early === undefined || late === undefined) return undefined;
    const pause = durationText(Math.round((after.invoke.time - before.time) / 1000));
    return [
      partOf(view, first?.first.index ?? -1),
      ` ended ${pause} before `,
      partOf(view, after.invoke.index),
      ` began, and yet the later one got the earlier timestamp: ${stampText(late)}, against ${stampText(early)}.`,
    ];
  },
  'missing-commit': (view) => {
    const stamped = view.citations.cited.flatMap(({ first, invocation }) => {
      const completion = invocation?.completion;
      return completion === undefined
        ? []
        : [
            {
              index: first.index,
              commitTimestamp: completion['commitTimestamp'],
              readTimestamp: completion['readTimestamp'],
            },
          ];
    });
    const reader = stamped.find(({ readTimestamp }) => typeof readTimestamp === 'number');
    const writer = stamped.find(({ commitTimestamp }) => typeof commitTimestamp === 'number');
    if (reader === undefined || writer === undefined) return undefined;
    return [
      partOf(view, reader.index),
      ` read the state at ${stampText(Number(reader.readTimestamp))} and does not show what `,
      partOf(view, writer.index),
      ` had committed at ${stampText(Number(writer.commitTimestamp))}.`,
    ];
  },
  'diverged-logs': (view) => {
    const about = view.witness?.anomaly.message ?? '';
    const held = view.citations.cited.flatMap(({ first }) => {
      const place = isFields(first.value) ? placeInLog(first.value['partitions'], about) : undefined;
      return place === undefined ? [] : [{ ...place, server: String(first.process), index: first.index }];
    });
    const [one, other] = held;
    if (one === undefined || other === undefined) return undefined;
    return [
      `At ${one.where}, which both take for final, `,
      { text: one.server, index: one.index },
      ` holds ${one.record} and `,
      { text: other.server, index: other.index },
      ` holds ${other.record}.`,
    ];
  },
  'double-capture': (view) => {
    const captures = view.citations.cited.filter(({ first }) => first.f === 'network-entry' && isFields(first.value));
    const [once] = captures;
    if (once === undefined || captures.length < 2 || !isFields(once.first.value)) return undefined;
    const times = captures.flatMap(({ first }, nth): readonly Part[] => [
      nth === 0 ? '' : nth === captures.length - 1 ? ' and ' : ', ',
      { text: `at ${instantText(first.time)}`, index: first.index },
    ]);
    const amount = isFields(once.first.value) ? shown(once.first.value['amount']) : '';
    return [`The card was charged ${amount} for ${shown(once.first.value['reference'])} `, ...times, '.'];
  },
  'duplicate-event': (view) => {
    const applied = view.citations.cited.filter(({ first }) => isFields(first.value));
    const [once, again] = applied;
    if (once === undefined || again === undefined || !isFields(once.first.value)) return undefined;
    const { sequence, type, reference } = once.first.value;
    return [
      `${String(once.first.process)} applied event ${shown(sequence)} (${shown(type)}) of ${shown(reference)} `,
      { text: `at ${instantText(once.first.time)}`, index: once.first.index },
      ' and ',
      { text: `again at ${instantText(again.first.time)}`, index: again.first.index },
      '.',
    ];
  },
};

/** The operations whose indices a pattern finds in the checker's message. */
function citedBy({ witness, history }: CaseView, pattern: RegExp): readonly (Invocation | undefined)[] {
  const [, ...indices] = pattern.exec(witness?.anomaly.message ?? '') ?? [];
  return indices.map((index) => history.invocations.find(({ invoke }) => invoke.index === Number(index)));
}

/** Such as `c2 reads x and finds 1`, linked to its row. */
function toldPart(view: CaseView, invocation: Invocation): Part {
  const { index, process } = invocation.invoke;
  return { text: `${nameOfClient(view, Number(process))} ${operationSentence(invocation)}`, index };
}

/** Anomalies whose messages begin with a record instead of a noun. */
const OF_RECORDS: ReadonlySet<string> = new Set(['unprocessed', 'processed-twice']);

function stampOf(completion: Readonly<Record<string, unknown>>): number | undefined {
  const stamp = completion['commitTimestamp'] ?? completion['readTimestamp'];
  return typeof stamp === 'number' ? stamp : undefined;
}

function cycleParts(view: CaseView, edges: readonly CycleEdge[]): readonly Part[] {
  const clauses = edges.map((edge) => clauseOf(view, edge));
  const parts = clauses.flatMap((clause, nth) => [
    ...(nth === 0 ? [] : [nth === clauses.length - 1 ? ', and ' : ', ']),
    ...clause,
  ]);
  const so =
    edges.length === 2
      ? '. So each would have to come before the other.'
      : '. So each would have to come before the next, and the last before the first.';
  return [...parts, so];
}

/** The reason why the first transaction of an edge precedes the second. */
function clauseOf(view: CaseView, { from, to, type, key, value, nextValue }: CycleEdge): readonly Part[] {
  const [first, second] = [partOf(view, from), partOf(view, to)];
  const where = key === undefined ? '' : ` to ${shownKey(key)}`;
  switch (type) {
    case 'wr':
      return [second, ` saw ${written(value)} that `, first, ` had written${where}`];
    case 'rw':
      return [first, ` did not see ${written(nextValue)} that `, second, ` wrote${where}`];
    case 'ww':
      return [first, ` wrote${where} before `, second];
    case 'process':
      return [first, ' came before ', second, ' at the same client'];
    case 'realtime':
      return [first, ' had ended when ', second, ' began'];
    case 'order':
      return [first, ' is ordered before ', second];
  }
}

function written(value: unknown): string {
  return value === undefined || value === null ? 'what' : `the ${found(value)}`;
}

/** A checker's message with plain names of operations, processes and times. */
function messageParts(view: CaseView, message: string): readonly Part[] {
  const marked = markOperations(view, message);
  const parts: Part[] = [];
  let end = 0;
  for (const match of marked.matchAll(PIECE)) {
    parts.push(marked.slice(end, match.index), ...plainPiece(view, match));
    end = match.index + match[0].length;
  }
  parts.push(marked.slice(end));
  return parts;
}

/**
 * Replaces operations such as `c1's read of x (operation 3)` by marks, so that later replacements don't
 * change their values.
 */
function markOperations({ history }: CaseView, message: string): string {
  const named = clientNaming(history);
  let text = message.replace(SERVER_PROCESS, '');
  for (const [, index = ''] of message.matchAll(CITED_OPERATION)) {
    const invocation = history.invocations.find(({ invoke }) => invoke.index === Number(index));
    if (invocation !== undefined)
      text = text.replace(named(describeInvocation(invocation)), () => `\uE000${index}\uE001`);
  }
  return text;
}

function plainPiece(view: CaseView, match: RegExpMatchArray): readonly Part[] {
  const [whole, marked, transaction, about, named, stamp, micros, bare] = match;
  const index = marked ?? transaction ?? named;
  if (index !== undefined) {
    const [, timestamp] = /timestamp (\d+) µs/.exec(about ?? '') ?? [];
    const part = partOf(view, Number(index));
    return timestamp === undefined ? [part] : [part, ` (timestamp ${stampText(Number(timestamp))})`];
  }
  if (whole.startsWith(' (')) return clientParts(view, whole);
  if (stamp !== undefined || bare !== undefined) return [stampText(Number(stamp ?? bare))];
  if (micros !== undefined) return [durationText(Number(micros))];
  return [whole];
}

/** The replacement of ` (operation 3)` after a call: its client, unless the sentence names that by itself. */
function clientParts(view: CaseView, citation: string): readonly Part[] {
  if (view.spec === undefined && !citation.includes('client')) return [];
  const index = view.citations.firstIndexOf(Number(/\d+/.exec(citation)));
  const { invoke } = view.history.invocations.find((one) => one.invoke.index === index) ?? {};
  return invoke === undefined
    ? []
    : [' by ', { text: nameOfClient(view, Number(invoke.process)), index: invoke.index }];
}

/** Adds the capital letter and the full stop of a sentence. */
function finished(parts: readonly Part[]): readonly Part[] {
  const [first, ...rest] = parts.filter((part) => part !== '');
  if (first === undefined) return [];
  const last = rest.at(-1) ?? first;
  const isEnded = typeof last === 'string' && /[.!?]$/.test(last);
  return [begun(first), ...rest, ...(isEnded ? [] : ['.'])];
}

/** Adds a capital letter, except to names of servers and clients such as `n1`. */
function begun(part: Part): Part {
  if (typeof part !== 'string') return { ...part, text: part.text.replace(/^client /, 'Client ') };
  return /^[a-z]+( |$)/.test(part) ? part.charAt(0).toUpperCase() + part.slice(1) : part;
}

/** An operation as a noun, such as `c4’s transaction`, linked to its row. */
function partOf(view: CaseView, index: number): Part {
  const first = view.citations.firstIndexOf(index);
  const invocation = view.history.invocations.find(({ invoke }) => invoke.index === first);
  if (first === undefined || invocation === undefined) return `operation ${index}`;
  return {
    text: `${nameOfClient(view, Number(invocation.invoke.process))}’s ${operationNoun(invocation)}`,
    index: first,
  };
}
