// Puts events in the order of their times.
import { compareCanonically } from './canonical.ts';
import type { Instant } from './mapping/clock.ts';
import { History } from './history.ts';
import { mayBeNote } from './notes.ts';
import type { Fields } from './text/values.ts';

/** An invocation or a completion whose place in the history follows from its time. */
export interface TimedEvent {
  readonly record: Fields;
  readonly line: number;
  readonly at: Instant;
  /** Set if the value is a result, which a logger may have wrapped as `{ value: 3 }`. */
  readonly mayBeWrapped?: true | undefined;
}

interface PairedEvent extends TimedEvent {
  readonly invocation: TimedEvent | undefined;
}

/**
 * Sorts events by time. Equal times are common with a coarse clock and imply no order, so an operation that begins
 * exactly when another ends is treated as overlapping it, as in Porcupine.
 * @param events the events, in file order
 * @param isClientIrrelevant whether one client's operations may overlap. If so, overlapping operations are given
 *   separate processes.
 */
export function orderEvents(events: readonly TimedEvent[], isClientIrrelevant: boolean): readonly TimedEvent[] {
  const latest = new Map<unknown, TimedEvent>();
  const paired = events.map((event): PairedEvent => {
    if (isCall(event)) latest.set(event.record['process'], event);
    const invocation = latest.get(event.record['process']);
    const isNote = mayBeNote(event.record) && event.record['f'] !== invocation?.record['f'];
    const { record, line, at, mayBeWrapped } = event;
    return { record, line, at, mayBeWrapped, invocation: isNote ? undefined : invocation };
  });
  paired.sort((a, b) => byTime(a, b) || byTime(a.invocation ?? a, b.invocation ?? b));
  const ordered: PairedEvent[] = [];
  for (let start = 0, end = 1; start < paired.length; start = end++) {
    while (end < paired.length && byTime(paired[start]!, paired[end]!) === 0) end++;
    if (end === start + 1) ordered.push(paired[start]!);
    else for (const event of callsFirst(paired.slice(start, end), isClientIrrelevant)) ordered.push(event);
  }
  return isClientIrrelevant ? onFreeProcesses(ordered) : ordered;
}

function byTime(a: TimedEvent, b: TimedEvent): number {
  return a.at < b.at ? -1 : a.at > b.at ? 1 : 0;
}

function isCall({ record }: TimedEvent): boolean {
  return record['type'] === 'invoke';
}

/**
 * Orders events with the same timestamp so that as many operations as possible overlap. Calls come first and returns
 * last. A client that returns and then calls again goes in between.
 *
 * If two clients do that, any order would put one client's return before the other's call. With `mayOverlap`, only the
 * first of these clients (by name) keeps its order, and the other clients' operations overlap.
 */
function callsFirst(tied: readonly PairedEvent[], mayOverlap: boolean): readonly PairedEvent[] {
  const clients = [...Map.groupBy(tied, ({ record }) => record['process']).values()];
  const turns = clients.map((own) => {
    const firstReturn = own.findIndex((event) => !isCall(event));
    return firstReturn < 0 ? [] : own.slice(firstReturn, own.findLastIndex(isCall) + 1);
  });
  const [first] = turns
    .filter(({ length }) => length > 0)
    .sort(([a], [b]) => compareCanonically(a!.record['process'], b!.record['process']));
  const between = new Set(mayOverlap ? first : turns.flat());
  const others = tied.filter((event) => !between.has(event));
  return [...others.filter(isCall), ...between, ...others.filter((event) => !isCall(event))];
}

/**
 * Moves a client's overlapping operations to separate processes, since a process can have only one pending operation.
 * The original name is kept in the `client` field.
 */
function onFreeProcesses(events: readonly PairedEvent[]): readonly TimedEvent[] {
  const clients = new Map<unknown, (TimedEvent | null)[]>();
  const places = events.map((event) => {
    const { record, invocation } = event;
    if (invocation === undefined || record['process'] === 'nemesis') return -1;
    const open = clients.get(record['process']) ?? [];
    clients.set(record['process'], open);
    if (!open.includes(null)) open.push(null);
    const place = Math.max(0, open.indexOf(isCall(event) ? null : invocation));
    open[place] = isCall(event) ? invocation : null;
    return place;
  });
  if (places.every((place) => place <= 0)) return events;
  return events.map((event, i) => {
    if (places[i]! < 0) return event;
    const { process = 0 } = event.record;
    const client = typeof process === 'string' ? process : `client ${String(process)}`;
    return { ...event, record: { client, ...event.record, process: `${client} ${places[i]}` } };
  });
}

/**
 * A history without invocations, with the longest calls that it allows. With times, a call begins as soon as its client's
 * previous one has ended. Without them, all calls overlap, and only `client` says whose they are.
 */
export function withLongestCalls({ operations, hasTimes }: History): History {
  // An invocation goes behind the entry at this position.
  const previous = new Map<unknown, number>();
  const placed = operations.map((entry, position) => {
    const { process, type, client = `client ${process}` } = entry;
    if (typeof process === 'string') return { entry, position };
    const call = { ...entry, client, process: type === 'invoke' ? position : position - 1 };
    if (type === 'invoke') return { entry: call, position: (previous.get(client) ?? -1) + 0.5 };
    if (hasTimes) previous.set(client, position);
    return { entry: call, position };
  });
  const entries = placed.sort((a, b) => a.position - b.position).map(({ entry }, index) => ({ ...entry, index }));
  return new History(entries, { approximateTime: true, hasRealTime: false });
}
