import {
  boundedStaleness,
  entry,
  type Guarantee,
  type History,
  ignoringMisses,
  type Invocation,
  type KeyOperations,
  pairOf,
  plannedSetting,
  resultOf,
  siblingsOf,
  staleReads,
  type Tradeoff,
} from 'capcheck/unstable/checkers';

/** A miss is never stale, since a cache may drop any entry. */
export const CACHE_OPERATIONS: KeyOperations = ignoringMisses({
  reads: { get: entry.optional },
  writes: { put: entry.plain, delete: entry.deletion },
});

/**
 * The bound is the lifetime of an entry, which is the plan's `lifeMicros`.
 *
 * @param parameters the margin for clock errors and message delays
 */
export function staleWithinLifetime(parameters: { readonly marginMicros: number }): Guarantee {
  return {
    ...boundedStaleness((history) => ({
      operations: CACHE_OPERATIONS,
      bound: { micros: plannedSetting(history, 'lifeMicros') + parameters.marginMicros },
    })),
    promise: 'A value that was replaced or deleted is served for no longer than the lifetime of an entry.',
    parameters,
  };
}

export const STALE_HITS: Tradeoff = {
  ...staleReads({ operations: CACHE_OPERATIONS }, 'reads'),
  name: 'stale-hits',
  meaning: 'cache hits on a value that was replaced or deleted before the read began, out of all hits',
};

/** The reads that returned a value, each with the put that wrote it. Values are unique. */
export function readHits(history: History): readonly { readonly read: Invocation; readonly put: Invocation }[] {
  const puts = new Map(history.of('put').map((put) => [pairOf(put.invoke)[1], put]));
  return history.of('get').flatMap((read) => {
    const put = read.outcome === 'ok' ? puts.get(siblingsOf(resultOf(read))[1][0]) : undefined;
    return put === undefined ? [] : [{ read, put }];
  });
}
