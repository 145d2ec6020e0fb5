import { type History, type Invocation, pairOf, resultOf, siblingsOf } from 'capcheck/unstable/checkers';

/** The reads that returned a value, each with the put that wrote it. Values are unique. */
export function readHits(history: History): readonly { readonly read: Invocation; readonly put: Invocation }[] {
  const puts = new Map(history.of('put').map((put) => [pairOf(put.invoke)[1], put]));
  return history.of('get').flatMap((read) => {
    const put = read.outcome === 'ok' ? puts.get(siblingsOf(resultOf(read))[1][0]) : undefined;
    return put === undefined ? [] : [{ read, put }];
  });
}
