import { groupBy } from '../support/group-by.ts';
import type { Instant } from './clock.ts';
import { compareCanonically } from './canonical.ts';

/** An invocation or a completion whose place in the history follows from its time. */
export interface TimedEvent {
  readonly record: Readonly<Record<string, unknown>>;
  readonly line: number;
  readonly at: Instant;
}

interface PairedEvent extends TimedEvent {
  readonly invocation: TimedEvent | undefined;
}

/**
 * Sorts events by time. Equal times, which are common with a coarse clock, imply no order. So an operation that
 * begins at the time at which another one ends overlaps it, as in Porcupine.
 *
 * @param events in the order of the file
 * @param isClientIrrelevant whether operations of one client may overlap; each then gets an idle process
 */
export function orderEvents(events: readonly TimedEvent[], isClientIrrelevant: boolean): readonly TimedEvent[] {
  const latest = new Map<unknown, TimedEvent>();
  const paired = events.map((event): PairedEvent => {
    if (isCall(event)) latest.set(event.record['process'], event);
    return { ...event, invocation: latest.get(event.record['process']) };
  });
  paired.sort((a, b) => byTime(a, b) || byTime(a.invocation ?? a, b.invocation ?? b));
  const instants = [...groupBy(paired, ({ at }) => at).values()];
  const ordered = instants.flatMap((tied) => (tied.length === 1 ? tied : callsFirst(tied, isClientIrrelevant)));
  return isClientIrrelevant ? onFreeProcesses(ordered) : ordered;
}

function byTime(a: TimedEvent, b: TimedEvent): number {
  return a.at < b.at ? -1 : a.at > b.at ? 1 : 0;
}

function isCall({ record }: TimedEvent): boolean {
  return record['type'] === 'invoke';
}

/**
 * Orders the events of one instant: calls, then clients that return and call again, then returns. With two such
 * clients, any order of lines would put a return of one before a call of the other, so, if allowed, the operations of
 * all clients but the first (by name) are made to overlap.
 */
function callsFirst(tied: readonly PairedEvent[], mayOverlap: boolean): readonly PairedEvent[] {
  const clients = [...groupBy(tied, ({ record }) => record['process']).values()];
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

/** Gives a client as many processes as it has pending operations. The field `client` keeps its name. */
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
