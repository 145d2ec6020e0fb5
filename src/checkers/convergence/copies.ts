import { canonicalText, identityOf, isPlainObject, sameValue } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { stringifyJson } from '../../history/json/exact-json.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { clipped } from '../../history/text/plain-text.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { Cluster, serversInReach } from '../core/cluster/cluster.ts';
import { readCore } from '../core/cluster/core.ts';
import { Findings, isInvocation } from '../core/findings.ts';
import { nodeOf } from '../core/operations/final-reads.ts';
import type { Anomaly } from '../core/verdict.ts';

/** The final value of a key, according to one read or one server. */
export interface Copy {
  readonly key: unknown;
  /** Undefined if the source does not have the key. */
  readonly value: unknown;
  /** The read that returned the value, the observation that reports it, or the name of a server that reported nothing. */
  readonly source: Invocation | Operation | string;
  /** Copies are compared only within a round, such as a period without writes. Set it on all copies or on none. */
  readonly round?: number;
}

/** How to compare copies, and how to report those that differ. */
export interface CopyComparison {
  /** Maps a value to what is compared, such as {@link unordered}. By default, values must be deeply equal. */
  readonly normalize?: (value: unknown) => unknown;
  /** The kind of anomaly. Default: `diverged-replicas` for observations, `diverged-reads` for reads. */
  readonly kind?: string | ((first: Copy, other: Copy) => string);
  /** Describes two copies that differ. The default sentence mentions the key, both sources and both values. */
  readonly describe?: (first: Copy, other: Copy) => Sentence;
}

export interface ComparedCopies {
  readonly anomalies: readonly Anomaly[];
  readonly keys: number;
  /** The number of copies that were compared with another one. If 0, nothing was tested. */
  readonly comparisons: number;
}

/** Values longer than this many characters are cut down to the part that differs. */
const MAX_LENGTH = 60;
const CONTEXT = 12;

/** A `normalize` function for arrays that are sets: order and repetition do not matter. */
export function unordered(value: unknown): unknown {
  return Array.isArray(value) ? [...new Set(value.map((item) => canonicalText(item)))].sort() : value;
}

/**
 * Compares each copy with the first one of its key, so put authoritative copies first. Reports each kind of anomaly once
 * per key. O(copies).
 */
export function compareCopies(copies: Iterable<Copy>, comparison: CopyComparison = {}): ComparedCopies {
  const { normalize, kind = defaultKind, describe = describeDivergence } = comparison;
  const textOf = ({ value }: Copy): string | undefined =>
    value === undefined ? undefined : canonicalText(normalize === undefined ? value : normalize(value));
  const firsts = new Map<unknown, { readonly copy: Copy; readonly text: string | undefined; kinds: string[] }>();
  const findings = new Findings();
  let comparisons = 0;
  for (const copy of copies) {
    const key = identityOf(copy.round === undefined ? copy.key : [copy.key, copy.round]);
    const first = firsts.get(key);
    if (first === undefined) {
      firsts.set(key, { copy, text: textOf(copy), kinds: [] });
      continue;
    }
    comparisons++;
    if (copy.value === first.copy.value || textOf(copy) === first.text) continue;
    const found = typeof kind === 'string' ? kind : kind(first.copy, copy);
    if (first.kinds.includes(found)) continue;
    first.kinds.push(found);
    findings.add(found, () => describe(first.copy, copy));
  }
  return { anomalies: findings.all(), keys: firsts.size, comparisons };
}

/**
 * The last observation `f` of each server. If only a core of the cluster healed, servers outside it are excluded, since
 * no guarantee covers them.
 */
export function finalObservations(history: History, f: string): readonly Operation[] {
  const core = readCore(history);
  const last = new Map(history.observations(f).map((observation) => [observation.process, observation]));
  return [...last.values()].filter(({ process }) => core?.has(String(process)) !== false);
}

/** Cites the origin of a copy: a read, or a server with its observation. */
export function sourceOf({ source }: Copy): Sentence {
  if (typeof source === 'string') return cite.node(source);
  return isRead(source) ? sentence`${source}` : sentence`${cite.node(source.process)}${cite.entries(source)}`;
}

/**
 * Returns a predicate for whether a server that recovered has acknowledged an update. Any other server may have taken
 * the update with it. If the history doesn't record the `node`, all servers in the client's reach must have recovered.
 */
export function survivesInCore(history: History): (update: Invocation) => boolean {
  const core = readCore(history);
  if (core === undefined) return () => true;
  const cluster = Cluster.of(history);
  return (update) => {
    const node = nodeOf(update);
    if (typeof node === 'string') return core.has(node);
    if (cluster === undefined) return false;
    const { topology } = cluster;
    const home = topology.homes[cluster.clientOf(update)] ?? '';
    const reached = serversInReach(topology, cluster.statesDuring(update), home);
    return reached.length > 0 && reached.every((server) => core.has(topology.servers[server]?.name ?? ''));
  };
}

function isRead(source: Copy['source']): source is Invocation {
  return typeof source !== 'string' && isInvocation(source);
}

function defaultKind(_first: Copy, other: Copy): string {
  return isRead(other.source) ? 'diverged-reads' : 'diverged-replicas';
}

/** Cites a value, but keeps the brackets of a list, so that `[2]` differs from `2` and `[]` from nothing. */
export function citeWhole(value: unknown): Sentence {
  return Array.isArray(value) ? cite.literal(value) : cite.value(value);
}

/** Says who has a copy, and what its value is. */
export function describeCopy(copy: Copy, citeValue: typeof citeWhole = cite.value): Sentence {
  if (isRead(copy.source)) return sentence`${copy.source} returned ${citeValue(copy.value)}`;
  if (typeof copy.source === 'string') return sentence`${sourceOf(copy)} reported no state`;
  if (copy.value === undefined) return sentence`${sourceOf(copy)} does not have it`;
  if (copy.value === null) return sentence`${sourceOf(copy)} has deleted it`;
  return sentence`${sourceOf(copy)} has ${citeValue(copy.value)}`;
}

function describeDivergence(first: Copy, other: Copy): Sentence {
  const subject = first.key === null ? sentence`The value` : sentence`Key ${cite.key(first.key)}`;
  return sentence`${subject} did not converge: ${describeCopy(first)}, but ${describeCopy(other)}.`;
}

/**
 * Describes two reads that disagree. Values are shown as JSON, and large values are cut down to their first difference.
 */
export function describeDifference(first: Copy, other: Copy): Sentence {
  const [path, a, b] = narrow('', first.value, other.value);
  const subject = first.key === null ? sentence`The value` : sentence`Key ${cite.key(first.key)}`;
  const place = path === '' ? sentence`` : sentence` at ${path}`;
  return sentence`${subject} did not converge${place}: ${sourceOf(first)} returned ${a}, but ${sourceOf(other)} returned ${b}.`;
}

/** Returns the path to the first difference, such as `.items[3]`, and the text of each value at that path. */
function narrow(path: string, a: unknown, b: unknown): readonly [path: string, a: string, b: string] {
  const [textA = '', textB = ''] = [a, b].map((value) => (value === undefined ? 'nothing' : stringifyJson(value)));
  if (Math.max(textA.length, textB.length) <= MAX_LENGTH) return [path, textA, textB];
  if (typeof a === 'string' && typeof b === 'string') {
    let at = 0;
    while (a[at] === b[at]) at++;
    const start = Math.max(0, at - CONTEXT);
    const excerpt = (text: string): string =>
      JSON.stringify(`${start > 0 ? '…' : ''}${clipped(text.slice(start), 3 * CONTEXT)}`);
    return [`${path}${path === '' ? '' : ', '}character ${at}`, excerpt(a), excerpt(b)];
  }
  if (Array.isArray(a) && Array.isArray(b)) {
    let at = 0;
    while (at < a.length && at < b.length && sameValue(a[at], b[at])) at++;
    return narrow(`${path}[${at}]`, a[at], b[at]);
  }
  if (!isPlainObject(a) || !isPlainObject(b)) return [path, clipped(textA, MAX_LENGTH), clipped(textB, MAX_LENGTH)];
  const name = Object.keys({ ...a, ...b }).find((one) => one in a !== one in b || !sameValue(a[one], b[one]))!;
  return narrow(`${path}.${name}`, a[name], b[name]);
}

/** Returns a function that takes an item out of a multiset, and says whether it was there. */
export function bagOf(items: readonly unknown[]): (item: unknown) => boolean {
  const copiesOf = Map.groupBy(items.keys(), (i) => canonicalText(items[i]));
  return (item) => copiesOf.get(canonicalText(item))?.pop() !== undefined;
}
