import { type EffectName, hasEffect, hasOnlyEffects, readEffects } from '../../../history/fault-effects.ts';
import { faultEventOf, recordedGrudge } from '../../../history/fault-intervals.ts';
import type { History, Invocation } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { invalidValue } from '../operations/values.ts';

/** One fault, as recorded in the history. Amounts that don't apply to its kind are 0. */
export interface FaultSpan {
  /** For messages. Checks depend only on the effects. */
  readonly kind: string;
  readonly effects: readonly EffectName[];
  readonly start: Operation;
  /** Undefined if the fault never ended. */
  stop?: Operation;
  /** Undefined if the fault lists no servers, in which case it may affect all of them. */
  readonly targets: readonly string[] | undefined;
  /** For cut links: the servers from which each server receives nothing. */
  readonly grudge: Readonly<Record<string, readonly string[]>> | undefined;
  readonly perMillion: number;
  readonly micros: number;
}

/** Effects that neither stop a server nor lose or delay anything, so they never justify a missing or late answer. */
const HARMLESS: readonly EffectName[] = ['skewed', 'drifting', 'diverging', 'leaping', 'duplicated'];

/**
 * Returns all faults, ordered by start time.
 * @throws HistoryError if a fault's targets or grudge are not lists of servers
 */
export function readFaultSpans(history: History): readonly FaultSpan[] {
  const spans: FaultSpan[] = [];
  const active = new Map<string, FaultSpan>();
  for (const entry of history.nemesis()) {
    const event = faultEventOf(entry);
    if (event === undefined) continue;
    const begun = active.get(event.key);
    if (begun !== undefined) begun.stop ??= entry;
    if (!event.isStart) continue;
    const span = spanOf(event.kind, entry);
    spans.push(span);
    active.set(event.key, span);
  }
  return spans;
}

function spanOf(kind: string, start: Operation): FaultSpan {
  const { targets, perMillion = 0, micros = 0 } = Object(start.value) as Partial<FaultSpan>;
  const effects = readEffects(kind, start);
  const readGrudge = effects.includes('cut-servers') ? grudgeBetweenServers : recordedGrudge;
  const grudge = readGrudge(start.value) as FaultSpan['grudge'];
  const lists = [targets === undefined ? [] : targets, ...Object.values(grudge ?? {})];
  if (typeof (grudge ?? {}) === 'object' && lists.every((names) => Array.isArray(names)))
    return { kind, effects, start, targets, grudge, perMillion, micros };
  throw invalidValue(start, 'lists of servers as its targets, or a grudge');
}

/** The links between `targets` and `others`; false if they are not lists. */
function grudgeBetweenServers(value: unknown): unknown {
  const { targets, others, isOneWay } = Object(value) as Readonly<Record<string, unknown>>;
  if (!Array.isArray(targets) || !Array.isArray(others)) return false;
  const inwards = isOneWay === true ? [] : targets.map((name: string) => [name, others] as const);
  return Object.fromEntries([...inwards, ...others.map((name: string) => [name, targets] as const)]);
}

/** The faults that have at least one of these effects, ordered by start time. */
export function faultsWith(history: History, ...effects: readonly EffectName[]): readonly FaultSpan[] {
  return history.view(readFaultSpans).filter((fault) => hasEffect(fault, ...effects));
}

/** The faults that can delay or prevent an answer. A fault with empty targets is still waiting for its trigger. */
function readDisruptions(history: History): readonly FaultSpan[] {
  return history
    .view(readFaultSpans)
    .filter((fault) => !hasOnlyEffects(fault, ...HARMLESS) && fault.targets?.length !== 0);
}

/** The disruptive faults that were active at some moment between two times, in nanoseconds. */
export function disruptionsBetween(history: History, from: number, until: number): readonly FaultSpan[] {
  return history
    .view(readDisruptions)
    .filter(({ start, stop }) => start.time <= until && (stop?.time ?? Infinity) >= from);
}

/** The disruptive faults that were active during an operation, or at most `beforeNanos` before it. */
export function disruptionsDuring(
  history: History,
  { invoke, completion }: Invocation,
  beforeNanos = 0,
): readonly FaultSpan[] {
  return disruptionsBetween(history, invoke.time - beforeNanos, completion?.time ?? Infinity);
}

/** Whether a fault hits one of these servers, or cuts a link between two of them. */
export function affects({ targets, grudge }: FaultSpan, servers: readonly string[]): boolean {
  if (grudge !== undefined) return servers.some((to) => grudge[to]?.some((from) => servers.includes(from)));
  return targets?.some((name) => servers.includes(name)) ?? true;
}

/**
 * Returns a predicate for operations that ran with no disruptive fault active, either at the time or in the preceding
 * `beforeNanos`. Faults that have only `tolerated` effects are ignored.
 */
export function isUndisturbed(
  history: History,
  beforeNanos: number,
  tolerated: readonly EffectName[] = [],
): (operation: Invocation) => boolean {
  return (operation) =>
    disruptionsDuring(history, operation, beforeNanos).every((fault) => hasOnlyEffects(fault, ...tolerated));
}
