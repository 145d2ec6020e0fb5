import {
  canonicalText,
  entry,
  type EntryAccessor,
  fieldsOf,
  finalInvocations,
  type Guarantee,
  invalidValue,
  type KeyOperations,
  linearizableRegions,
  microsOf,
  noPhantomValues,
  pairOf,
  resultOf,
} from 'capcheck/checkers';
import { indexAgreement } from 'capcheck/parts';

const WRITES = { write: entry.plain, put: entry.plain, delete: entry.deletion, cas: entry.cas };
const OTHERS = ['query', 'put-session', 'get-session'];

/** The operations on single items. Transactions use other keys. */
export const ITEM_OPERATIONS: KeyOperations = {
  reads: { read: entry.plain, get: entry.optional },
  writes: WRITES,
  ignore: [...OTHERS, 'txn'],
};

export const LINEARIZABLE_REGIONS: Guarantee = linearizableRegions({
  reads: { read: entry.plain },
  writes: WRITES,
  ignore: [...OTHERS, 'txn', 'get'],
});

/** The steps of a transaction that read, or those that write. A read of a list yields each of its elements. */
function steps(areReads: boolean): EntryAccessor {
  return (operation) =>
    microsOf(operation).flatMap(([f, key, found]) =>
      (f === 'r') === areReads ? [found].flat().map((value) => ({ key, value })) : [],
    );
}

export const NO_PHANTOM_VALUES: Guarantee = noPhantomValues({
  reads: { ...ITEM_OPERATIONS.reads, txn: steps(true) },
  writes: { ...WRITES, txn: steps(false) },
  ignore: OTHERS,
});

const FOUND_ITEMS = '{ group, groups, items: [[key, value], …] }';

/** A query returns the items whose value leaves the remainder `group` when divided by `groups`. */
export const INDEX_AGREEMENT: Guarantee = indexAgreement((history) => {
  const succeeded = (f: string) => finalInvocations(history, f).filter(({ outcome }) => outcome === 'ok');
  const stored = new Map(succeeded('read').map((read) => [pairOf(resultOf(read))[0], read]));
  const nameOf = ([key, value]: readonly unknown[]): string => `${String(key)} = ${canonicalText(value)}`;
  return succeeded('query').map((query) => {
    const { group, groups, items } = fieldsOf(resultOf(query), FOUND_ITEMS);
    if (!Array.isArray(items) || !items.every(Array.isArray)) throw invalidValue(resultOf(query), FOUND_ITEMS);
    const keys = new Map(items.map((item) => [nameOf(item), item[0] as unknown]));
    const matching = [...stored.values()].flatMap((read) => {
      const item = pairOf(resultOf(read));
      return item[1] !== null && Number(item[1]) % Number(groups) === group ? [[nameOf(item), read] as const] : [];
    });
    return { query, listed: [...keys.keys()], stored: new Map(matching), readOf: (name) => stored.get(keys.get(name)) };
  });
});
