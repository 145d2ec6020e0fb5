import type { History, Invocation } from '../../../src/history/history.ts';

/** The reference implementation's state at each line of a run: which nodes were down, and which links were cut. */
interface Moment {
  readonly down: ReadonlySet<string>;
  readonly isCut: (to: string, from: string) => boolean;
}

/** Whether a client could not exchange words with a majority during an operation. */
export function isCutOffSlowly(history: History, invocation: Invocation, homes: readonly string[]): boolean {
  return 2 * talkersOf(history, invocation, homes).length <= serversOf(history).length;
}

/** Whether a trip was booked into a region none of whose servers could exchange words with the client meanwhile. */
export function isBookedBlindly(history: History, homes: readonly string[]): boolean {
  return history.of('travel').some((journey) => {
    const { to } = journey.invoke.value as { readonly to: string };
    return journey.outcome === 'ok' && talkersOf(history, journey, homes).every(({ quorum }) => quorum !== to);
  });
}

/**
 * The servers with which a client could exchange words during an operation: follows every rumour from line to line of
 * the history, in both directions, as if each link that works between two lines could be used any number of times in
 * any order before or after.
 */
function talkersOf(
  history: History,
  { invoke, completion }: Invocation,
  homes: readonly string[],
): readonly ReportedServer[] {
  const home = homes[Number(invoke.process) % homes.length] ?? '';
  const moments = momentsOf(history).slice(invoke.index, completion?.index ?? history.operations.length);
  const works = (from: string, to: string): boolean => from === to || moments.some(({ isCut }) => !isCut(to, from));
  const runs = (server: string): boolean => moments.some(({ down }) => !down.has(server));
  const relays = serversOf(history).flatMap(({ name }) => (runs(name) ? [name] : []));
  return serversOf(history).filter(
    ({ name }) => runs(name) && hasPath(home, name, relays, works) && hasPath(name, home, relays, works),
  );
}

/** Tries every way without a loop. */
function hasPath(
  from: string,
  to: string,
  relays: readonly string[],
  works: (from: string, to: string) => boolean,
  visited: readonly string[] = [],
): boolean {
  if (works(from, to)) return true;
  return relays.some(
    (relay) => !visited.includes(relay) && works(from, relay) && hasPath(relay, to, relays, works, [...visited, relay]),
  );
}

/** The state of the world right after each line. */
function momentsOf(history: History): readonly Moment[] {
  return history.operations.map((_, at) => {
    const events = history.operations.slice(0, at + 1).filter(({ process }) => process === 'nemesis');
    const active = events.filter(
      (event, i) =>
        event.f.startsWith('start-') &&
        !events
          .slice(i)
          .some((later) => later.f === event.f.replace('start', 'stop') && faultOf(later) === faultOf(event)),
    );
    const down = new Set(active.flatMap(({ value }) => (value as { targets?: string[] }).targets ?? []));
    const isCut = (to: string, from: string): boolean =>
      active.some(
        ({ value }) => (value as { grudge?: Record<string, string[]> }).grudge?.[to]?.includes(from) === true,
      );
    return { down, isCut };
  });
}

function faultOf({ value }: { readonly value: unknown }): unknown {
  return (value as { fault?: unknown }).fault;
}

interface ReportedServer {
  readonly name: string;
  readonly quorum?: string;
}

function serversOf(history: History): readonly ReportedServer[] {
  const topology = history.nemesis().find(({ f }) => f === 'topology');
  return (topology?.value as { servers: readonly ReportedServer[] } | undefined)?.servers ?? [];
}
