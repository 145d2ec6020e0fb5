import type { History, Invocation } from '../../src/history/history.ts';

/** Statistics of a run's workload. Shares are fractions of all client operations. */
export interface Variety {
  readonly operations: number;
  /** Number of invocations of each function, by name. */
  readonly shapes: Readonly<Record<string, number>>;
  /**
   * Number of distinct keys. Only the first element of a value, or the keys of a transaction's steps, are recognized.
   */
  readonly keys: number;
  /** Share of the most used key in all uses of keys; 0 without keys. */
  readonly hottestKey: number;
  /** Share of operations that overlap another one with a common key. */
  readonly contended: number;
  /** Share of operations with unknown outcome. */
  readonly unknown: number;
}

/** Computes the statistics of a run. O(n · overlapping operations). */
export function measureVariety({ invocations }: History): Variety {
  const shapes = new Map<string, number>();
  const uses = new Map<string, number>();
  const open: { readonly until: number; readonly keys: readonly string[]; readonly at: number }[] = [];
  const contended = new Set<number>();
  invocations.forEach((invocation, at) => {
    const { invoke, completion } = invocation;
    shapes.set(invoke.f, (shapes.get(invoke.f) ?? 0) + 1);
    const keys = keysOf(invocation);
    for (const key of keys) uses.set(key, (uses.get(key) ?? 0) + 1);
    for (let i = open.length - 1; i >= 0; i--) {
      const other = open[i]!;
      if (other.until < invoke.index) open.splice(i, 1);
      else if (other.keys.some((key) => keys.includes(key))) contended.add(other.at).add(at);
    }
    open.push({ until: completion?.index ?? Infinity, keys, at });
  });
  const count = Math.max(1, invocations.length);
  const used = [...uses.values()];
  return {
    operations: invocations.length,
    shapes: Object.fromEntries([...shapes].sort(([a], [b]) => (a < b ? -1 : 1))),
    keys: uses.size,
    hottestKey: used.length === 0 ? 0 : Math.max(...used) / used.reduce((sum, times) => sum + times, 0),
    contended: contended.size / count,
    unknown: invocations.filter(({ outcome }) => outcome === 'info').length / count,
  };
}

/** The distinct keys of an operation. */
function keysOf({ invoke: { value } }: Invocation): readonly string[] {
  if (!Array.isArray(value)) return [];
  const [first] = value as readonly unknown[];
  if (typeof first === 'string') return [first];
  const steps = value.filter((step): step is readonly unknown[] => Array.isArray(step));
  return [...new Set(steps.flatMap(([, key]) => (typeof key === 'string' ? [key] : [])))];
}
