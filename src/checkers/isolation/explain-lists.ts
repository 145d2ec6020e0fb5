import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { type Dependencies, RW, UNUSABLE, WR } from './dependencies.ts';
import { describeStep, describeWrite, ownerOf } from './describe.ts';
import type { ExplainDependency } from './links.ts';
import { type ListVersions, UNREAD } from './list-versions.ts';
import type { LostAppends } from './lost-writes.ts';
import { isPrefix, READ, WRITE } from './transactions.ts';

/** Explains edges of a list-append history by the reads that prove them. */
export function explainListDependency(
  dependencies: Dependencies,
  versions: ListVersions,
  lost: LostAppends,
): ExplainDependency {
  const { transactions } = dependencies;
  const { opKey, opValue } = transactions;
  const { position, longestRead } = versions;
  const read = (op: number, focus?: number): Sentence =>
    sentence`${ownerOf(transactions, op)} ${describeStep(transactions, op, focus)}`;
  const element = (append: number): Sentence =>
    sentence`${cite.literal(opValue[append])} from ${ownerOf(transactions, append)}`;
  return (from, to, label, onKey) => {
    const pairs = listPairs(dependencies, versions, from, to, label).filter(
      ({ first }) => onKey === -1 || opKey[first] === onKey,
    );
    const { first, second } = pairs.reduce((best, pair) => (pair.distance < best.distance ? pair : best));
    if (label === WR) {
      // `position` applies only to prefixes of the longest read. In any other list, the appended element comes last.
      const focus = isPrefix(transactions.lists, second, longestRead[opKey[first]!]!) ? position[first] : undefined;
      return { first, second, because: sentence`${read(second, focus)}, which includes ${element(first)}` };
    }
    const loss = lost.describe(second);
    if (label === RW)
      return {
        first,
        second,
        loss,
        because: sentence`${read(first)} and missed ${describeWrite(transactions, second)}`,
      };
    const longest = read(longestRead[opKey[first]!]!, position[first]);
    const because =
      position[second] === UNREAD
        ? sentence`${longest}, with ${element(first)} but without ${element(second)}`
        : sentence`${longest}, in which ${element(first)} precedes ${element(second)}`;
    return { first, second, loss, because };
  };
}

interface ListPair {
  readonly first: number;
  readonly second: number;
  /**
   * How far apart the two operations are in the version order. Graph edges connect adjacent versions, so the closest
   * pair explains an edge best.
   */
  readonly distance: number;
}

function listPairs(
  { transactions, readsFrom }: Dependencies,
  { position, longestRead }: ListVersions,
  from: number,
  to: number,
  label: number,
): ListPair[] {
  const { opStart, opKind, opKey, lists } = transactions;
  const rank = (write: number): number => (position[write] === UNREAD ? Number.MAX_SAFE_INTEGER : position[write]!);
  const pairs: ListPair[] = [];
  for (let first = opStart[from]!; first < opStart[from + 1]!; first++) {
    for (let second = opStart[to]!; second < opStart[to + 1]!; second++) {
      if (opKey[first] !== opKey[second]) continue;
      if (label === WR && opKind[second] === READ && opKind[first] === WRITE) {
        const source = readsFrom[second]!;
        if (source === first) pairs.push({ first, second, distance: 0 });
        else if (source >= 0 && rank(first) < rank(source) && isPrefix(lists, second, longestRead[opKey[first]!]!))
          pairs.push({ first, second, distance: rank(source) - rank(first) });
      }
      if (label === WR || opKind[second] !== WRITE) continue;
      if ((label === RW) !== (opKind[first] === READ)) continue;
      if (label === RW && (readsFrom[first] === UNUSABLE || !isPrefix(lists, first, longestRead[opKey[first]!]!)))
        continue;
      const distance = rank(second) - (label === RW ? lists.length[first]! : rank(first));
      if (distance >= (label === RW ? 0 : 1)) pairs.push({ first, second, distance });
    }
  }
  return pairs;
}
