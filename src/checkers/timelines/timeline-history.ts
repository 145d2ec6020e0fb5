import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { fieldsOf, resultOf } from '../values.ts';

/** An attempt to write a tweet. An author never writes the same text twice. */
export interface Tweeted {
  readonly text: string;
  readonly author: string;
  readonly operation: Invocation;
  /** Undefined if the write was not acknowledged. */
  readonly id: bigint | undefined;
}

/** A timeline as a device showed it, newest tweet first. */
export interface ShownTimeline {
  readonly user: string;
  readonly device: unknown;
  readonly tweets: readonly (readonly [text: string, id: bigint])[];
  readonly operation: Invocation;
}

/** The limits that servers report for timelines. */
export interface TimelineTerms {
  /** Maximum number of tweets in a timeline. */
  readonly length: number;
  /** Maximum time difference between tweets whose ids are out of order. */
  readonly idBoundNanos: number;
}

const NANOS_PER_MICRO = 1_000;
const TERMS = '{ length, idBoundMicros }';
const TIMELINE = '{ user, device, tweets: [[text, id], …] }';

/** The strictest limits that servers reported. Without any, timelines are unbounded and ids are in time order. */
export function readTerms(history: History): TimelineTerms {
  const terms = history.observations('timeline-terms').map((statement) => {
    const { length, idBoundMicros } = fieldsOf(statement, TERMS);
    if (typeof length !== 'number' || typeof idBoundMicros !== 'number') throw unexpected(statement, 'terms', TERMS);
    return { length, idBoundNanos: idBoundMicros * NANOS_PER_MICRO };
  });
  return {
    length: Math.max(...terms.map(({ length }) => length), 0) || Infinity,
    idBoundNanos: Math.min(...terms.map(({ idBoundNanos }) => idBoundNanos), terms.length === 0 ? 0 : Infinity),
  };
}

/**
 * All tweets by text, in the order of their invocations.
 *
 * @throws HistoryError if an id is not a string of digits
 */
export function readTweets(history: History): ReadonlyMap<string, Tweeted> {
  return history.view(parseTweets);
}

function parseTweets(history: History): ReadonlyMap<string, Tweeted> {
  return new Map(
    history.of('tweet').map((operation) => {
      const { user, text } = fieldsOf(operation.invoke, '{ user, text }');
      const name = String(text);
      const isKnown = operation.outcome === 'ok';
      const id = isKnown ? idOf(fieldsOf(resultOf(operation), '{ user, text, id }')['id'], operation) : undefined;
      return [name, { text: name, author: String(user), operation, id }];
    }),
  );
}

/** The time of a tweet's completion; later than all others if it has none. */
export function endOf({ operation }: Tweeted): number {
  return operation.completion?.time ?? Number.MAX_VALUE;
}

/** The first attempt to delete each tweet, by its text. */
export function readDeletions(history: History): ReadonlyMap<string, Invocation> {
  const deletions = new Map<string, Invocation>();
  for (const deletion of history.of('delete-tweet')) {
    const text = String(fieldsOf(deletion.invoke, '{ user, text }')['text']);
    if (deletion.outcome !== 'fail' && !deletions.has(text)) deletions.set(text, deletion);
  }
  return deletions;
}

/** Successful timeline reads, in the order of their invocations. */
export function readTimelines(history: History): readonly ShownTimeline[] {
  return history.view(parseTimelines);
}

function parseTimelines(history: History): readonly ShownTimeline[] {
  return history.of('timeline').flatMap((operation) => (operation.outcome === 'ok' ? [timelineOf(operation)] : []));
}

export function timelineOf(operation: Invocation): ShownTimeline {
  const result = resultOf(operation);
  const { user, device, tweets } = fieldsOf(result, TIMELINE);
  const isShown = (tweet: unknown): boolean => Array.isArray(tweet) && typeof tweet[0] === 'string';
  if (!Array.isArray(tweets) || !tweets.every(isShown)) throw unexpected(result, 'timeline', TIMELINE);
  const shown = (tweets as readonly (readonly [string, unknown])[]).map(
    ([text, id]) => [text, idOf(id, operation)] as const,
  );
  return { user: String(user), device, tweets: shown, operation };
}

/** Parses an id. Ids are strings of digits, because they exceed the exact range of JavaScript numbers. */
function idOf(id: unknown, operation: Invocation): bigint {
  if (typeof id === 'string' && /^\d+$/.test(id)) return BigInt(id);
  throw unexpected(resultOf(operation), 'id of a tweet', 'a string of digits');
}

function unexpected({ index, value }: Operation, what: string, expected: string): HistoryError {
  return new HistoryError(`${show(value)} has no ${what}; expected ${expected}`, { operation: index, field: 'value' });
}
