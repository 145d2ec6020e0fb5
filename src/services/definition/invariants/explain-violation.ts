import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isInvocation } from '../../../checkers/core/findings.ts';
import type { Anomaly } from '../../../checkers/core/verdict.ts';
import { effectF } from '../../../history/effects.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { indexWrites, isId, Mentions, type Scalar, scalarsOf } from '../../../history/mentions.ts';
import { BROKEN_INVARIANT } from '../../../history/observations.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { cite, type Sentence, sentence } from '../../../history/text/sentence.ts';
import { isFields } from '../../../history/text/values.ts';
import { partitionPoint } from '../../../support/binary-search.ts';
import { packageFile } from '../../../support/package-files.ts';
import { assertedValues, describeAssertion, isAssertionError } from './assertion.ts';
import type { HistoryQuery } from './invariant-context.ts';

/** Lists with more entries than this are reported only by their length. */
const MAX_CITED = 6;
/** Items with more fields than this are cut down to the relevant fields. */
const MAX_FIELDS = 4;
/** With source maps, stack frames from dist/ point to src/. */
const OWN_CODE = ['dist/', 'src/'].map((folder) => fileURLToPath(packageFile(folder)));
const FRAME = /^ +at (?:.*? \()?(.+):(\d+):\d+\)?$/;

/** A value that appears in more entries than this is too common to identify any of them. */
const MAX_RELATED = 6;

/** If a failure needs more items than this, as a wrong sum does, listing them doesn't explain it. */
const MAX_ITEMS = 4;

/** The entries that share an id or a name with the values for which a check fails. */
interface Producers {
  readonly operations: readonly Invocation[];
  readonly effects: readonly Operation[];
  /** The shared values. */
  readonly links: readonly Scalar[];
}

interface Failure {
  readonly history: History;
  readonly counterexamples: readonly Counterexample[];
  /** The names of the fields that the check read. */
  readonly fields: readonly string[];
  readonly sources: readonly HistoryQuery[];
  /** The failed assertion; undefined for a predicate. */
  readonly error: unknown;
  readonly place: string | undefined;
  /** An extra sentence about what the check read. */
  readonly note: string | undefined;
}

/** Positions of selected list items, keyed by source. */
export type Positions = ReadonlyMap<string, ReadonlySet<number>>;

/** Items of one list that suffice to make a check fail. */
interface Counterexample {
  readonly source: HistoryQuery;
  readonly positions: readonly number[];
}

/** The first place in a stack trace that is neither in Node nor in a package, as `file:line`. */
export function placeOf(error: unknown): string | undefined {
  const frames = (error instanceof Error ? (error.stack ?? '') : '').split('\n').flatMap((text) => {
    const [, file, line] = FRAME.exec(text) ?? [];
    return file === undefined ? [] : [{ file: file.startsWith('file:') ? fileURLToPath(file) : file, line }];
  });
  const frame = frames.find(
    ({ file }) => !/^node:|[\\/]node_modules[\\/]/.test(file) && !OWN_CODE.some((folder) => file.startsWith(folder)),
  );
  return frame && `${relative('.', frame.file)}:${frame.line}`;
}

/** The anomaly of a failed check. */
export function explainViolation(name: string, failure: Failure): Anomaly {
  const { history, sources, counterexamples, error, place, note } = failure;
  const assertion = isAssertionError(error) ? error : undefined;
  const { operations, effects, links } = findProducers(
    history,
    sources,
    counterexamples,
    failure.fields,
    assertion ? assertedValues(assertion) : [],
  );
  const fields = new Set([...failure.fields, ...links.map(({ field }) => field)]);
  const failing = counterexamples.map((one) => describeCounterexample(one, fields));
  const others = sources.filter((source) => !counterexamples.some((one) => one.source === source));
  const read = others.map((source) => describeSource(source, fields, failing.length > 0));
  const related = [...operations, ...effects].map((entry) => describeEntry(entry, fields));
  const sentences = [
    sentence`"${name}" does not hold${place === undefined ? sentence`` : sentence` (${place})`}.`,
    ...(failing.length === 0 ? [] : [sentence`It fails for ${cite.join(failing, ', with ')}.`]),
    ...(read.length === 0
      ? []
      : [sentence`The check ${failing.length === 0 ? sentence`read` : sentence`also read`} ${cite.join(read, '; ')}.`]),
    ...(related.length === 0 ? [] : [sentence`The same values occur in ${cite.list(related)}.`]),
    ...(note === undefined ? [] : [note]),
  ];
  return {
    kind: BROKEN_INVARIANT,
    ...sentence`${cite.join(sentences, ' ')}${assertion ? describeAssertion(assertion) : sentence``}`,
  };
}

function describeCounterexample(
  { source: { kind, entries, items }, positions }: Counterexample,
  fields: ReadonlySet<string>,
): Sentence {
  if (kind !== 'final' && kind !== 'rows') return cite.list(positions.map((at) => describeEntry(entries[at]!, fields)));
  const values = cite.list(positions.map((at) => cite.value(reduced(items[at], fields))));
  const origin = entries[0]!;
  return sentence`${values} in the result of ${isInvocation(origin) ? origin : sentence`its query${cite.entries(origin)}`}`;
}

/**
 * Describes one source of data that the check read.
 * @param isBrief show only the length of lists, because other entries already explain the failure
 */
function describeSource(
  { kind, name, entries, items }: HistoryQuery,
  fields: ReadonlySet<string>,
  isBrief: boolean,
): Sentence {
  const [first] = entries;
  if (kind === 'rows' && first !== undefined && !isInvocation(first))
    return sentence`${items.length === 0 ? sentence`no rows` : sentence`the rows ${cite.value(items)}`}${cite.entries(first)}`;
  if (kind === 'final' && first !== undefined && isInvocation(first))
    return sentence`${first}, which returned ${cite.value(reduced(first.completion!.value, fields))}`;
  const call = sentence`${kind}('${name}')`;
  if (entries.length === 0) return sentence`${call}: none`;
  if (isBrief || entries.length > MAX_CITED)
    return sentence`${call}: ${cite.count(entries.length, kind === 'effects' ? 'effect' : 'operation')}`;
  return sentence`${call}: ${cite.list(entries.map((entry) => describeEntry(entry, fields)))}`;
}

function describeEntry(entry: Invocation | Operation, fields: ReadonlySet<string>): Sentence {
  if (isInvocation(entry)) return sentence`${entry}`;
  const name = entry.f.slice(effectF('').length);
  return sentence`${name} ${cite.value(reduced(entry.value, fields))} from ${cite.node(entry.process)}${cite.entries(entry)}`;
}

function reduced(value: unknown, fields: ReadonlySet<string>): unknown {
  if (Array.isArray(value)) return value.map((item) => reduced(item, fields));
  if (!isFields(value) || Object.keys(value).length <= MAX_FIELDS) return value;
  const kept = Object.entries(value).filter(([name]) => fields.has(name));
  return kept.length === 0 ? value : Object.fromEntries(kept);
}

/**
 * Finds the writes that produced the counterexamples' items or, if there are none, the asserted values.
 *
 * @param sources everything that the check read
 * @param fields the names of the fields that it read
 */
function findProducers(
  history: History,
  sources: readonly HistoryQuery[],
  counterexamples: readonly Counterexample[],
  fields: readonly string[],
  asserted: readonly Scalar[],
): Producers {
  const writes = indexWrites(history);
  const operations = new Set<Invocation>();
  const links: Scalar[] = [];
  const cited = new Set(
    counterexamples.flatMap(({ source, positions }) =>
      isListOfEntries(source) ? positions.map((at) => source.entries[at]) : [],
    ),
  );
  for (const { source, positions } of counterexamples) {
    const values = valuesOf(source);
    const peers = new Mentions([...values.keys()], (position) => values[position]);
    const linked = positions.flatMap((position) => {
      const link = identify(values[position], fields, peers, writes);
      return link === undefined ? [] : [{ position, link, all: writes.of(link) }];
    });
    // Match the items with the fewest candidate writes first, so that other items don't take their writes.
    for (const { position, link, all } of linked.sort((a, b) => a.all.length - b.all.length)) {
      links.push(link);
      const entry = isListOfEntries(source) ? source.entries[position] : undefined;
      // A stored item comes from the first write with its id, and an effect from the last one before it.
      const likely =
        entry === undefined
          ? all
          : isInvocation(entry)
            ? []
            : all.filter(({ invoke }) => invoke.index < entry.index).reverse();
      const [producer] = likely.filter((one) => !operations.has(one));
      // When several items conflict, the writes that created them explain the conflict. A single bad item may have been
      // corrupted by any later write, so cite those writes too.
      for (const one of [...(producer ? [producer] : []), ...(positions.length === 1 ? ifFew(all) : [])])
        operations.add(one);
    }
  }
  if (counterexamples.length === 0) {
    links.push(...asserted.filter((scalar) => ifFew(writes.of(scalar)).length > 0).slice(0, 1));
    for (const one of links.flatMap((link) => writes.of(link))) operations.add(one);
  }
  const read = sources.flatMap(({ kind, entries }) => (kind === 'effects' ? (entries as readonly Operation[]) : []));
  const effects = new Mentions(read, ({ value }) => value);
  return {
    operations: [...operations].filter((one) => !cited.has(one)).sort((a, b) => a.invoke.index - b.invoke.index),
    effects: ifFew([...new Set(links.flatMap((link) => effects.of(link)))].filter((one) => !cited.has(one))),
    links,
  };
}

function isListOfEntries({ kind }: HistoryQuery): boolean {
  return kind !== 'final' && kind !== 'rows';
}

function valuesOf(source: HistoryQuery): readonly unknown[] {
  if (!isListOfEntries(source)) return source.items;
  return source.entries.map((entry) =>
    isInvocation(entry) ? [entry.invoke.value, entry.completion?.value] : entry.value,
  );
}

/**
 * Picks the scalar in `value`, such as an id, that best distinguishes it from the rest of its list. Only scalars that
 * also appear in a write qualify.
 */
function identify(
  value: unknown,
  fields: readonly string[],
  peers: Mentions<number>,
  writes: Mentions<Invocation>,
): Scalar | undefined {
  const rank = (scalar: Scalar): number =>
    [isId(scalar), fields.includes(scalar.field), Number.isNaN(Number(scalar.text)), true].indexOf(true);
  const [best] = scalarsOf(value)
    .filter((scalar) => writes.of(scalar).length > 0)
    .map((scalar) => ({ scalar, cost: peers.of(scalar).length + rank(scalar) }))
    .sort((a, b) => a.cost - b.cost);
  return best?.scalar;
}

function ifFew<T>(items: readonly T[]): readonly T[] {
  return items.length <= MAX_RELATED ? items : [];
}

/**
 * Finds the items that make a check fail by rerunning it on sublists. This works even if it only returns `false`.
 *
 * Narrows each list that the check read down to a few items that make it fail. A list is skipped if the check also
 * fails when that list is empty, since the check is then looking for a missing item.
 */
export function findCounterexamples(
  sources: ReadonlyMap<string, HistoryQuery>,
  resultWith: (only: Positions) => 'passed' | 'failed' | 'invalid',
): readonly Counterexample[] {
  const chosen = new Map<string, ReadonlySet<number>>();
  return [...sources].flatMap(([key, source]) => {
    const resultOf = (positions: readonly number[]): string => resultWith(new Map(chosen).set(key, new Set(positions)));
    if (source.items.length === 0 || resultOf([]) !== 'passed') return [];
    const positions = earliestFailing(source.items.length, (some) => resultOf(some) === 'failed');
    if (positions === undefined) return [];
    chosen.set(key, new Set(positions));
    return [{ source, positions }];
  });
}

/**
 * Finds up to `MAX_ITEMS` items that make the check fail together. The last item of the shortest failing prefix must be
 * one of them, so keep it and repeat the binary search on the items before it.
 */
function earliestFailing(
  length: number,
  fails: (positions: readonly number[]) => boolean,
): readonly number[] | undefined {
  const needed: number[] = [];
  for (let end = length; end > 0 && needed.length < MAX_ITEMS;) {
    end = partitionPoint(0, end - 1, (last) => !fails([...Array(last + 1).keys(), ...needed]));
    needed.unshift(end);
    if (fails(needed)) return needed;
  }
  return undefined;
}
