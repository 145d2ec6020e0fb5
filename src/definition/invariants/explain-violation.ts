import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { isInvocation } from '../../checkers/core/evidence.ts';
import type { Anomaly } from '../../checkers/core/verdict.ts';
import { BROKEN_INVARIANT } from '../../history/broken-invariant.ts';
import { clipped } from '../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { packageFile } from '../../support/package-files.ts';
import type { Source } from './invariant-context.ts';

/** Longer lists are only counted. */
const MAX_CITED = 6;
const MAX_MESSAGE_LENGTH = 1_000;
/** With source maps, the frames of the build name the sources. */
const OWN_CODE = ['dist/', 'src/'].map((folder) => fileURLToPath(packageFile(folder)));
const FRAME = /^ +at (?:.*? \()?(.+):(\d+):\d+\)?$/;

/** Whether an error is a failed assertion of Node, Chai, Vitest or Jest. */
export function isAssertionError(error: unknown): error is Error {
  return error instanceof Error && (error.name === 'AssertionError' || 'matcherResult' in error);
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

interface Failure {
  readonly sources: readonly Source[];
  /** The failed assertion; undefined for a predicate. */
  readonly error: unknown;
  readonly place: string | undefined;
  /** A further sentence about what the check read. */
  readonly note: string | undefined;
}

/** The anomaly of a failed check. */
export function explainViolation(name: string, { sources, error, place, note }: Failure): Anomaly {
  const hasStopped = sources.some(({ last = Infinity, entries }) => last < entries.length - 1);
  const read = sources.flatMap((source) => describeSource(source, hasStopped));
  const basis = read.length === 0 ? sentence`` : sentence` The check read ${cite.join(read, '; ')}.`;
  const where = place === undefined ? sentence`` : sentence` (${place})`;
  const failure = isAssertionError(error) ? sentence` ${describeAssertion(error)}` : sentence``;
  return {
    kind: BROKEN_INVARIANT,
    ...sentence`"${name}" does not hold${where}.${basis}${note === undefined ? sentence`` : sentence` ${note}`}${failure}`,
  };
}

/** @param hasStopped whether the check stopped before the end of some list */
function describeSource({ kind, name, entries, last }: Source, hasStopped: boolean): readonly Sentence[] {
  const cited = entries.map((entry) =>
    isInvocation(entry)
      ? sentence`${entry}`
      : sentence`${cite.value(entry.value)} from ${cite.node(entry.process)}${cite.entries(entry)}`,
  );
  const [first] = entries;
  if (kind === 'rows' && first !== undefined && !isInvocation(first))
    return [sentence`the rows ${cite.value((first.value as { readonly rows: unknown }).rows)}${cite.entries(first)}`];
  if (kind === 'final' && first !== undefined && isInvocation(first))
    return [sentence`${first}, which returned ${cite.value(first.completion!.value)}`];
  const call = sentence`${kind}('${name}')`;
  if (cited.length <= MAX_CITED) return [sentence`${call}: ${cited.length === 0 ? sentence`none` : cite.list(cited)}`];
  const count = sentence`${call}: ${cite.count(cited.length, kind === 'effects' ? 'effect' : 'operation')}`;
  if (last === undefined) return [count];
  // `every`, `some` and a failed assertion in a loop stop at the item that decides. After shrinking, that is often the last one.
  if (last < cited.length - 1) return [sentence`${count}, and stopped at ${cited[last]!}`];
  return [hasStopped ? count : sentence`${count}, ending with ${cited[last]!}`];
}

/** Node's generated messages have a diff. Others abbreviate the values or leave them out. */
function describeAssertion(error: Error): Sentence {
  const { actual, expected, generatedMessage } = error as Error & Readonly<Record<string, unknown>>;
  const message = clipped(stripVTControlCharacters(error.message).trim(), MAX_MESSAGE_LENGTH);
  return generatedMessage === true || expected === undefined || typeof expected === 'boolean'
    ? sentence`${message}`
    : sentence`${message} (actual: ${cite.literal(actual)}, expected: ${cite.literal(expected)})`;
}
