import { faultEventOf, recordedGrudge } from '../../../history/fault-event.ts';
import type { History } from '../../../history/history.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import type { RecordedTopology } from './topology.ts';

/** The connectivity of the cluster between two events of the nemesis. Servers are numbered as in the topology. */
export interface FaultState {
  /** Indices in the history of the events that began and ended the state; `until` is `Infinity` for the last state. */
  readonly from: number;
  readonly until: number;
  readonly fromNanos: number;
  readonly untilNanos: number;
  /** 1 for each server that is neither down nor paused. */
  readonly live: Uint8Array;
  /** 1 for each server that loses at least half of its messages, or all of some kind. */
  readonly lossy: Uint8Array;
  /** 1 for each server whose messages are delayed. */
  readonly clogged: Uint8Array;
  /** 1 for each server on which some or all syncs do not complete. */
  readonly stalled: Uint8Array;
  /** 1 at `a * servers + b` if messages from server `a` reach server `b`. */
  readonly links: Uint8Array;
  /** Number of active partitions. */
  readonly partitions: number;
}

const DOWN_KINDS: readonly string[] = [
  'crash',
  'power-loss',
  'disk-loss',
  'pause',
  'bit-rot',
  'truncated-file',
  'misdirected-write',
  'read-error',
  'shutdown',
];

const STALLING_KINDS: readonly string[] = ['stalled-disk', 'selective-stall'];
const SEPARATING_KINDS: readonly string[] = ['partition', 'clog', ...STALLING_KINDS, ...DOWN_KINDS];

/** The message loss rate, in parts per million, at or above which a server counts as unusable. */
const HEAVY_LOSS = 500_000;

interface ActiveFault {
  readonly kind: string;
  readonly targets: readonly string[];
  readonly grudge: Readonly<Record<string, readonly string[]>>;
}

/** All states of a run, in order and without gaps. */
export function readFaultStates(history: History, topology: RecordedTopology): readonly FaultState[] {
  const active = new Map<string, ActiveFault>();
  const states: FaultState[] = [];
  const close = (until: number, untilNanos: number): void => {
    const { until: from = -1, untilNanos: fromNanos = -Infinity } = states.at(-1) ?? {};
    states.push({ from, until, fromNanos, untilNanos, ...stateOf(topology, [...active.values()]) });
  };
  for (const event of history.nemesis()) {
    const fault = faultEventOf(event);
    const { targets = [], perMillion, serverState } = (event.value ?? {}) as Readonly<Record<string, unknown>>;
    const isHeavyLoss =
      fault?.kind === 'selective-loss' || (fault?.kind === 'loss' && Number(perMillion) >= HEAVY_LOSS);
    // A fault of any other kind can record that it stops its targets.
    const isStopping = serverState === 'down' || serverState === 'paused';
    if (fault === undefined || !(SEPARATING_KINDS.includes(fault.kind) || isHeavyLoss || isStopping)) continue;
    close(event.index, event.time);
    const grudge = recordedGrudge(event.value) ?? {};
    if (fault.isStart) active.set(fault.key, { kind: fault.kind, ...readAim(event, targets, grudge) });
    else active.delete(fault.key);
  }
  close(Infinity, Infinity);
  return states;
}

/** @throws HistoryError if the fault does not name servers */
function readAim(event: Operation, targets: unknown, grudge: unknown): Pick<ActiveFault, 'targets' | 'grudge'> {
  const isMap = typeof grudge === 'object' && grudge !== null;
  if (isMap && [targets, ...Object.values(grudge)].every((names) => Array.isArray(names)))
    return { targets: targets as readonly string[], grudge: grudge as ActiveFault['grudge'] };
  throw new HistoryError(`invalid fault ${show(event.value)}; expected lists of servers as its targets, or a grudge`, {
    operation: event.index,
    field: 'value',
  });
}

/** The states during an operation. `lookBackNanos` extends the interval to before the invocation. */
export function statesDuring(
  states: readonly FaultState[],
  invoke: Operation,
  completion: Operation | undefined,
  lookBackNanos = 0,
): readonly FaultState[] {
  const since = invoke.time - lookBackNanos;
  const end = completion?.index ?? Infinity;
  return states.filter(
    ({ from, until, untilNanos }) => from < end && (until > invoke.index || (lookBackNanos > 0 && untilNanos >= since)),
  );
}

function stateOf(
  { servers }: RecordedTopology,
  faults: readonly ActiveFault[],
): Pick<FaultState, 'live' | 'lossy' | 'clogged' | 'stalled' | 'links' | 'partitions'> {
  const count = servers.length;
  const numbersOf = (names: readonly string[]): readonly number[] =>
    names.map((name) => servers.findIndex((server) => server.name === name)).filter((number) => number >= 0);
  const live = new Uint8Array(count).fill(1);
  const lossy = new Uint8Array(count);
  const clogged = new Uint8Array(count);
  const stalled = new Uint8Array(count);
  const links = new Uint8Array(count * count).fill(1);
  for (const { kind, targets, grudge } of faults) {
    for (const server of numbersOf(targets)) {
      if (kind === 'loss' || kind === 'selective-loss') lossy[server] = 1;
      else if (kind === 'clog') clogged[server] = 1;
      else if (STALLING_KINDS.includes(kind)) stalled[server] = 1;
      else live[server] = 0;
    }
    for (const [receiver, unheard] of Object.entries(grudge))
      for (const to of numbersOf([receiver])) for (const from of numbersOf(unheard)) links[from * count + to] = 0;
  }
  return { live, lossy, clogged, stalled, links, partitions: faults.filter(({ kind }) => kind === 'partition').length };
}

/** An interval with at least one active fault, in nanoseconds. */
interface FaultInterval {
  readonly from: number;
  until: number;
}

/** The intervals with active faults; overlapping faults are merged. */
export function readFaultIntervals(history: History, ignoredKinds: readonly string[] = []): readonly FaultInterval[] {
  const intervals: FaultInterval[] = [];
  const active = new Set<string>();
  for (const event of history.nemesis()) {
    const fault = faultEventOf(event);
    if (fault === undefined || ignoredKinds.includes(fault.kind)) continue;
    if (fault.isStart) {
      if (active.size === 0) intervals.push({ from: event.time, until: Infinity });
      active.add(fault.key);
      continue;
    }
    active.delete(fault.key);
    const latest = intervals.at(-1);
    if (active.size === 0 && latest !== undefined) latest.until = event.time;
  }
  return intervals;
}
