import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isInvocation } from '../../../checkers/core/findings.ts';
import type { Anomaly } from '../../../checkers/core/verdict.ts';
import { effectF } from '../../../history/effects.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { BROKEN_INVARIANT } from '../../../history/observations.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { cite, type Sentence, sentence } from '../../../history/text/sentence.ts';
import { isFields } from '../../../history/text/values.ts';
import { packageFile } from '../../../support/package-files.ts';
import { assertedValues, describeAssertion, isAssertionError } from './assertion.ts';
import type { Counterexample } from './counterexamples.ts';
import type { Source } from './invariant-context.ts';
import { findProducers } from './producers.ts';

/** Lists with more entries than this are reported only by their length. */
const MAX_CITED = 6;
/** Items with more fields than this are cut down to the relevant fields. */
const MAX_FIELDS = 4;
/** With source maps, stack frames from dist/ point to src/. */
const OWN_CODE = ['dist/', 'src/'].map((folder) => fileURLToPath(packageFile(folder)));
const FRAME = /^ +at (?:.*? \()?(.+):(\d+):\d+\)?$/;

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

interface Failure {
  readonly history: History;
  readonly counterexamples: readonly Counterexample[];
  /** The names of the fields that the check read. */
  readonly fields: readonly string[];
  readonly sources: readonly Source[];
  /** The failed assertion; undefined for a predicate. */
  readonly error: unknown;
  readonly place: string | undefined;
  /** An extra sentence about what the check read. */
  readonly note: string | undefined;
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
  { kind, name, entries, items }: Source,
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
