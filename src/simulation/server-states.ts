import { isPlainObject } from '../history/canonical.ts';
import type { Node } from './node.ts';
import type { Simulation } from './simulation.ts';

/** The fields of a server's state that have changed by some time. Plain data. */
export interface StateChange {
  readonly micros: number;
  readonly server: string;
  /** A field that is gone has the value null. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** Whether they come from `describeState`. Otherwise they are the program's public fields. */
  readonly isDescribed: boolean;
}

/**
 * Looks at the state of the servers after the events of each given time. A server that is down keeps its last state.
 * Call the result at the end of the run.
 *
 * @param times microseconds, in ascending order
 */
export function watchStates({ kernel, nodes }: Simulation, times: readonly number[]): () => readonly StateChange[] {
  const changes: StateChange[] = [];
  /** The JSON of each field of each server. */
  const known = new Map<Node, ReadonlyMap<string, string>>();
  const programs = new Map<Node, NonNullable<Node['program']>>();
  /** The nodes that have had no event since the last look. */
  const unchanged = new Set<string>();
  let next = 0;

  const look = (node: Node, program: NonNullable<Node['program']>, micros: number): void => {
    const described = program.describeState?.();
    // A program that has restarted, and not yet reported its state, has not necessarily lost it.
    if (described !== undefined && Object.keys(described).length === 0) return;
    const state = copyOfData({ ...(described ?? program) }, []) as StateChange['fields'];
    const before = known.get(node) ?? new Map<string, string>();
    const after = new Map(Object.entries(state).map(([name, value]) => [name, JSON.stringify(value)]));
    const names = new Set([...after.keys(), ...before.keys()].filter((name) => before.get(name) !== after.get(name)));
    const fields = Object.fromEntries([...names].map((name) => [name, state[name] ?? null]));
    if (names.size > 0) changes.push({ micros, server: node.name, fields, isDescribed: described !== undefined });
    known.set(node, after);
    unchanged.add(node.name);
  };
  const lookUntil = (micros: number): void => {
    for (const node of nodes) if (node.role === 'server' && node.program) programs.set(node, node.program);
    for (; (times[next] ?? Infinity) < micros; next++)
      for (const [node, program] of programs) if (!unchanged.has(node.name)) look(node, program, times[next]!);
  };
  const { observer } = kernel;
  kernel.observer = {
    act: (...action) => observer?.act(...action),
    runOverride: (name) => observer?.runOverride?.(name),
    beginEvent(micros, node) {
      lookUntil(micros);
      if (node === undefined) unchanged.clear();
      else unchanged.delete(node);
      observer?.beginEvent(micros, node);
    },
  };
  return () => {
    lookUntil(Infinity);
    return changes;
  };
}

/** Leaves out what is not data: functions, instances of classes such as the host, and references to `parents`. */
function copyOfData(value: unknown, parents: readonly unknown[]): unknown {
  if (typeof value === 'function' || parents.includes(value)) return undefined;
  if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value))) return String(value);
  if (typeof value !== 'object' || value === null) return value ?? null;
  const copy = (item: unknown): unknown => copyOfData(item, [...parents, value]);
  if (Array.isArray(value) || value instanceof Set) return [...value].map((item) => copy(item) ?? null);
  const entries = value instanceof Map ? [...value] : isPlainObject(value) ? Object.entries(value) : undefined;
  return (
    entries &&
    Object.fromEntries(entries.map(([key, item]) => [key, copy(item)]).filter(([, item]) => item !== undefined))
  );
}
