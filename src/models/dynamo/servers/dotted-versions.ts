/** Identifies a write: the `count`th write of `actor` to a key, from 1. */
export interface Dot {
  readonly actor: string;
  readonly count: number;
}

/**
 * A set of dots (write ids) that forms the causal context of a write. Each actor maps to `[n, …beyond]`, meaning all
 * dots up to `n`, plus individual higher dots in ascending order.
 * Unlike a version vector, a dot set can express "the fifth write but not the fourth" (Almeida, Shoker, Baquero, "Delta
 * state replicated data types", 2018).
 */
export type DotSet = Readonly<Record<string, readonly [number, ...number[]]>>;

export const NO_DOTS: DotSet = {};

export function hasDot(set: DotSet, { actor, count }: Dot): boolean {
  const seen = set[actor];
  return seen !== undefined && (count <= seen[0] || seen.indexOf(count, 1) > 0);
}

export function addDot(set: DotSet, { actor, count }: Dot): DotSet {
  return { ...set, [actor]: join(set[actor] ?? [0], [0, count]) };
}

/** Formats a dot set as canonical text, such as `a:3 b:0+2+5`. */
export function formatDots(set: DotSet): string {
  const actors = Object.keys(set).sort();
  return actors.map((actor) => `${actor}:${(set[actor] ?? []).join('+')}`).join(' ');
}

function compareDots(a: Dot, b: Dot): number {
  if (a.actor !== b.actor) return a.actor < b.actor ? -1 : 1;
  return a.count - b.count;
}

function join(a: readonly [number, ...number[]], b: readonly [number, ...number[]]): readonly [number, ...number[]] {
  const joined: [number, ...number[]] = [Math.max(a[0], b[0])];
  for (let inA = 1, inB = 1; inA < a.length || inB < b.length;) {
    const count = inB === b.length || (inA < a.length && a[inA]! < b[inB]!) ? a[inA++]! : b[inB++]!;
    if (count === joined[0] + 1) joined[0] = count;
    else if (count > joined[joined.length - 1]!) joined.push(count);
  }
  return joined;
}

/**
 * A value with its dotted version vector, as plain data. `dot` identifies the write, and `context` lists the writes
 * that the writer had seen (Preguiça et al., "Dotted version vectors", 2010).
 */
export interface Version<T> {
  readonly dot: Dot;
  readonly context: DotSet;
  readonly value: T;
  /** Time of the write by its coordinator's clock. Informational: versions are compared by causality. */
  readonly writtenMicros: number;
}

/** How one version is causally related to another. */
type Causality = 'equal' | 'descends' | 'precedes' | 'concurrent';

/** Concurrent versions of one key, ordered by dot. None descends from another. */
export type Siblings<T> = readonly Version<T>[];

export function compareVersions(a: Version<unknown>, b: Version<unknown>): Causality {
  if (compareDots(a.dot, b.dot) === 0) return 'equal';
  if (hasDot(a.context, b.dot)) return 'descends';
  return hasDot(b.context, a.dot) ? 'precedes' : 'concurrent';
}

/**
 * Merges two sets of siblings and drops versions that others descend from. Commutative, associative and idempotent, so
 * that replicas converge. Returns `stored` itself if nothing changed.
 */
export function mergeSiblings<T>(stored: Siblings<T>, incoming: Siblings<T>): Siblings<T> {
  const news = incoming.filter((version) =>
    stored.every((other) => {
      const causality = compareVersions(version, other);
      return causality === 'descends' || causality === 'concurrent';
    }),
  );
  if (news.length === 0) return stored;
  const kept = stored.filter((version) => news.every((other) => compareVersions(other, version) !== 'descends'));
  return [...kept, ...news].sort((a, b) => compareDots(a.dot, b.dot));
}

/** The causal context of a client that read these siblings. */
export function contextOf(siblings: Siblings<unknown>): DotSet {
  const seen: Record<string, DotSet[string]> = {};
  for (const { context, dot } of siblings) {
    for (const actor in context) {
      const known = seen[actor];
      const counts = context[actor]!;
      if (known !== counts) seen[actor] = known === undefined ? counts : join(known, counts);
    }
    seen[dot.actor] = join(seen[dot.actor] ?? [0], [0, dot.count]);
  }
  return seen;
}

/** Canonical text of a set of versions. */
export function identityOf(siblings: Siblings<unknown>): string {
  return siblings.map(({ dot }) => `${dot.actor}:${dot.count}`).join(' ');
}
