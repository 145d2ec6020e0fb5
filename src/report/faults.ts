import { groupBy } from '../group-by.ts';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import type { FaultDefinition, FaultFields } from '../nemesis/fault-definition.ts';
import { findFault } from '../nemesis/faults/catalogue.ts';
import type { Topology } from '../simulation/topology.ts';
import { countOf, durationText, listText, words } from '../text/plain-text.ts';
import { isFields, plainValue, valueText } from '../text/values.ts';

/** A recorded fault. Times are nanoseconds since the start of the run. */
export interface FaultInterval {
  /** Number on the page, from 1, by start. */
  readonly number: number;
  /** Id in the plan; undefined for a fault of another tool. */
  readonly id: number | undefined;
  /** Such as `partition` or `crash`. */
  readonly kind: string;
  readonly start: Operation;
  /** Undefined if the fault lasts until the end of the history. */
  readonly stop: Operation | undefined;
  readonly fromNanos: number;
  readonly toNanos: number;
  /** The value that the nemesis recorded. For our own faults, an object with targets, links and amounts. */
  readonly value: unknown;
}

const BEGINS = 'start-';
const ENDS = 'stop-';
/** Kinds of faults in Jepsen whose end has a name of its own. */
const OWN_ENDS: Readonly<Record<string, string>> = {
  kill: 'start',
  pause: 'resume',
  'bump-clock': 'reset-clock',
  'strobe-clock': 'reset-clock',
};

/**
 * All faults of a run, numbered by their start. A start is paired with the next end of the same kind and id; a fault
 * without end lasts until the last entry. Jepsen writes each nemesis entry twice, and only the second one has the
 * result.
 */
export function faultIntervals(history: History): readonly FaultInterval[] {
  const lastNanos = history.operations.at(-1)?.time ?? 0;
  const events = history.nemesis();
  const kindOf = kindReader(events);
  const open = new Map<string, Recorded>();
  const faults: Recorded[] = [];
  for (const event of events) {
    const kind = kindOf(event);
    if (kind !== undefined) {
      const again = open.get(keyOf(kind, event));
      if (again !== undefined) again.value = event.value ?? again.value;
      else {
        const fault = { start: event, value: event.value, kind };
        faults.push(fault);
        open.set(keyOf(kind, event), fault);
      }
    } else
      for (const [key, fault] of open)
        if (isEndOf(fault.kind, event.f) && key === keyOf(fault.kind, event)) {
          fault.stop = event;
          open.delete(key);
        }
  }
  return faults.map(({ start, stop, value, kind }, nth) => {
    const toNanos = stop?.time ?? lastNanos;
    return { number: nth + 1, id: idOf(value), kind, start, stop, value, fromNanos: start.time, toNanos };
  });
}

interface Recorded {
  readonly kind: string;
  readonly start: Operation;
  value: unknown;
  stop?: Operation;
}

/** Names that other tools give to a fault itself; its end is `heal`, or the same name with an ending. */
const PLAIN_KINDS = /^(partition|isolate|split|disconnect|crash|slow|delay|corrupt|drop|skew|clock)/;
const PLAIN_ENDS = /^(heal|recover|reconnect|restart|resume|reset|fast|unblock)|[-_](stop|end|heal|off)$/;

/** Returns a function that gives the kind of the fault which an entry begins; undefined for other entries. */
function kindReader(events: readonly Operation[]): (event: Operation) => string | undefined {
  // The oldest nemeses write only `start` and `stop`. For later ones, `start` ends a `kill`.
  const isOfOldest = events.some(({ f }) => f === 'stop') || !events.some(({ f }) => f === 'kill');
  return ({ f }) => {
    if (f.startsWith(BEGINS)) return f.slice(BEGINS.length);
    if (f === 'start' && isOfOldest) return 'fault';
    if (Object.hasOwn(OWN_ENDS, f)) return f;
    return PLAIN_KINDS.test(f) && !PLAIN_ENDS.test(f) ? f : undefined;
  };
}

function isEndOf(kind: string, f: string): boolean {
  if (f === `${ENDS}${kind}` || f === (kind === 'fault' ? 'stop' : OWN_ENDS[kind])) return true;
  return PLAIN_KINDS.test(kind) && PLAIN_ENDS.test(f);
}

/** Equal for the start and the end of a fault. One planned fault can crash several servers, each for a time of its own. */
function keyOf(kind: string, { value }: Operation): string {
  const id = idOf(value);
  return id === undefined ? kind : `${kind} ${id} ${String(isFields(value) ? value['targets'] : '')}`;
}

function idOf(value: unknown): number | undefined {
  return isFields(value) && typeof value['fault'] === 'number' ? value['fault'] : undefined;
}

/** The entry of the heal, if there is one. */
export function healOf(history: History): Operation | undefined {
  return history.nemesis().find((event) => event.f === 'heal');
}

/** The effect of a fault in one sentence, without its time. */
export function faultText({ kind, value }: Pick<FaultInterval, 'kind' | 'value'>, topology?: Topology): string {
  const described = idOf(value) === undefined ? undefined : findFault(kind);
  if (described === undefined || !isFields(value)) return foreignText(kind, value);
  const serverCount = topology?.servers.length;
  const servers = (names: readonly string[]): string => {
    if (names.length > 1 && names.length === serverCount) return `all ${countOf(names.length, 'server')}`;
    return names.length === 0 ? 'nobody' : listText(names);
  };
  const { targets } = value;
  const who = Array.isArray(targets) ? servers(targets.map(String)) : valueText(targets);
  return described.describe({ who, resolved: value, serverCount, servers, duration: durationText });
}

/** Describes a fault of another tool or a later version by its kind and recorded value. */
function foreignText(kind: string, value: unknown): string {
  const [tag, grudge] = Array.isArray(value) ? (value as readonly unknown[]) : [];
  if (tag === 'isolated' && isFields(grudge) && Object.keys(grudge).length > 0) return grudgeText(grudge);
  const name = words(kind);
  const { fault: _, ...fields } = isFields(value) ? value : {};
  const told = typeof value === 'string' ? words(value) : plainValue(isFields(value) ? fields : value);
  return `${name.charAt(0).toUpperCase()}${name.slice(1)}${told === '' ? '' : ` (${told})`}.`;
}

/** Describes a partition of Jepsen, which lists for each node the nodes that it doesn't hear. */
function grudgeText(grudge: Readonly<Record<string, unknown>>): string {
  const sides = groupBy(Object.keys(grudge).sort(), (node) => listText([grudge[node]].flat().map(String).sort()));
  const cuts = [...sides].filter(([unheard]) => unheard !== '').map(([unheard, nodes]) => [listText(nodes), unheard]);
  const isMutual = cuts.length === 2 && cuts[0]!.join() === cuts[1]!.toReversed().join();
  return `Partition (${(isMutual ? cuts.slice(0, 1) : cuts).map((cut) => cut.join(' cut off from ')).join('; ')}).`;
}

/** Such as `1 crash` or `2 crashes`. */
export function countOfFaults(count: number, kind: string): string {
  return countOf(count, ...nounsOfFault(kind));
}

/** Singular and plural, such as `crash` and `crashes`. For kinds of other tools, both are the kind itself. */
export function nounsOfFault(kind: string): readonly [one: string, several: string] {
  return findFault(kind)?.nouns ?? [words(kind), words(kind)];
}

/** Groups of fault kinds with a common colour. */
export type FaultGroup = FaultDefinition<string, FaultFields>['group'];

/** State of a fault's target servers. */
export type ServerState = NonNullable<FaultDefinition<string, FaultFields>['serverState']>;

/** The group of a kind. Unknown kinds of later versions or other tools are in the group `process`. */
export function faultGroupOf(kind: string): FaultGroup {
  return findFault(kind)?.group ?? 'process';
}

/** Undefined for a fault whose target servers keep running. */
export function serverStateOf(kind: string): ServerState | undefined {
  return findFault(kind)?.serverState;
}
