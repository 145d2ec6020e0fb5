import {
  fieldsOf,
  type History,
  invalidValue,
  type Invocation,
  plannedSetting,
  resultOf,
} from 'capcheck/unstable/checkers';

/**
 * An attempt to post a tweet. Checkers identify it by its tag, because its text may not be unique and its id may be
 * unknown.
 */
export interface Tweeted {
  readonly tag: string;
  readonly text: unknown;
  readonly author: string;
  readonly operation: Invocation;
  /** Undefined if the write was not acknowledged. */
  readonly id: bigint | undefined;
}

/** A timeline as a device showed it, newest tweet first. */
export interface ShownTimeline {
  readonly user: string;
  readonly device: unknown;
  readonly tweets: readonly (readonly [tag: string, id: bigint, author?: unknown, text?: unknown])[];
  readonly operation: Invocation;
}

/** The tolerance of the checks that depend on the order of ids. */
export type IdBound = {
  /** Maximum time between two tweets whose ids are out of order. */
  readonly idBoundMicros: number;
};

const TIMELINE = '{ user, device, tweets: [[tag, id, author, text], …] }';

/** The maximum length of a timeline, which differs from plan to plan. Unbounded if the plan has none. */
export function readMaxLength(history: History): number {
  return plannedSetting(history, 'timelineLength', Infinity);
}

/** Identifies the device on which an operation was performed. */
export function sessionOf({ invoke }: Invocation): string {
  const { user, device } = fieldsOf(invoke, '{ user, device }');
  return JSON.stringify([user, device]);
}

/**
 * All tweets by tag, in the order of their invocations.
 *
 * @throws HistoryError if an id is not a string of digits
 */
export function readTweets(history: History): ReadonlyMap<string, Tweeted> {
  return history.view(parseTweets);
}

function parseTweets(history: History): ReadonlyMap<string, Tweeted> {
  return new Map(
    history.of('tweet').map((operation) => {
      const { user, tag, text = tag } = fieldsOf(operation.invoke, '{ user, tag }');
      const name = String(tag);
      const isKnown = operation.outcome === 'ok';
      const id = isKnown ? idOf(fieldsOf(resultOf(operation), '{ user, tag, id }')['id'], operation) : undefined;
      return [name, { tag: name, text, author: String(user), operation, id }];
    }),
  );
}

/** Returns when a tweet's operation completed, or the largest possible time if it never did. */
export function endOf({ operation }: Tweeted): number {
  return operation.completion?.time ?? Number.MAX_VALUE;
}

/** The first attempt to delete each tweet, by its tag. */
export function readDeletions(history: History): ReadonlyMap<string, Invocation> {
  const deletions = new Map<string, Invocation>();
  for (const deletion of history.of('delete-tweet')) {
    const tag = String(fieldsOf(deletion.invoke, '{ user, tag }')['tag']);
    if (deletion.outcome !== 'fail' && !deletions.has(tag)) deletions.set(tag, deletion);
  }
  return deletions;
}

/** Successful timeline reads, in the order of their invocations. */
export function readTimelines(history: History): readonly ShownTimeline[] {
  return [...history.view(parseTimelines).values()];
}

export function timelineOf(history: History, read: Invocation): ShownTimeline {
  return history.view(parseTimelines).get(read)!;
}

function parseTimelines(history: History): ReadonlyMap<Invocation, ShownTimeline> {
  const reads = history.of('timeline').filter(({ outcome }) => outcome === 'ok');
  return new Map(reads.map((read) => [read, parseTimeline(read)]));
}

function parseTimeline(operation: Invocation): ShownTimeline {
  const result = resultOf(operation);
  const { user, device, tweets } = fieldsOf(result, TIMELINE);
  const isShown = (tweet: unknown): boolean => Array.isArray(tweet) && typeof tweet[0] === 'string';
  if (!Array.isArray(tweets) || !tweets.every(isShown)) throw invalidValue(result, TIMELINE);
  const shown = (tweets as readonly (readonly [string, unknown, unknown, unknown])[]).map(
    ([tag, id, author, text]) => [tag, idOf(id, operation), author, text] as const,
  );
  return { user: String(user), device, tweets: shown, operation };
}

/** Parses an id. Ids are strings of digits, because they exceed the exact range of JavaScript numbers. */
function idOf(id: unknown, operation: Invocation): bigint {
  if (typeof id === 'string' && /^\d+$/.test(id)) return BigInt(id);
  throw invalidValue(resultOf(operation), 'ids that are strings of digits');
}
