// Proposes which of a check's operations a word of a log stands for.
import { wordsOfName } from '../mapping/durations.ts';
import { errorName } from '../error-names.ts';

/** Names for one operation. A check may have one of the first three of a line, and the earliest is meant. */
const SYNONYMS: readonly (readonly string[])[] = [
  'list-charges list statement',
  'cas compareandset compareandswap compareandexchange cmpxchg',
  'read get select load fetch r list smembers members scan lookup query find',
  'write put set update store upsert save w',
  'add insert sadd append put increment incr incrby inc',
  'decrement decr decrby dec',
  'delete remove del srem',
  'enqueue lpush rpush push produce send publish offer put add',
  'dequeue lpop rpop blpop brpop pop consume receive recv take poll get',
  'release unlock',
  'acquire lock trylock',
  'charge pay payment',
  'txn transaction tx',
].map((line) => line.split(' '));

/** Goes by the whole word, or else by its parts, as in `TryLock` or `kv.get`. */
export function operationFor(word: string, operations: readonly string[]): string | undefined {
  const parts = wordsOfName(word);
  // In `kv.compare_and_set`, the longest ending counts. Otherwise the verb usually comes first.
  const endings = parts.slice(0, -1).map((_, i) => parts.slice(i).join(''));
  for (const plain of [errorName(word), ...endings, ...(parts.length > 3 ? [] : parts)]) {
    const synonyms = SYNONYMS.filter((line) => line.includes(plain)).flatMap((line) => line.slice(0, 3));
    const found = operations.find((f) => errorName(f) === plain) ?? synonyms.find((f) => operations.includes(f));
    if (found !== undefined) return found;
  }
  return undefined;
}
