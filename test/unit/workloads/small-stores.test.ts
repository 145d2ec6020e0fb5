import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CATALOGUE } from '../../../src/workloads/catalogue/catalogue.ts';
import { type Store, verdictOnStore, VIEWS, WITHOUT_DATA } from '../../helpers/small-stores.ts';

const ALL = [1, 2, 3];
const STORES: Readonly<Record<string, Store>> = {
  correct: { early: [1, 2], finals: [ALL, ALL] },
  lags: { early: [1], finals: [ALL, ALL] },
  loses: { early: [1, 2], finals: [ALL, [1, 2]] },
  'loses everywhere': {
    early: [1],
    finals: [
      [1, 3],
      [1, 3],
    ],
  },
  repeats: {
    early: [1, 2],
    finals: [
      [...ALL, 1],
      [...ALL, 1],
    ],
  },
  unread: { early: [1, 2], finals: [ALL, ALL], writesLast: true },
};

const [H, V, U, X] = ['holds', 'violated', 'unknown', 'vacuous'];

// The verdicts on `STORES` with marked final reads, and last the verdict on `loses` without the marks.
// prettier-ignore
const TABLE = {
  //                     correct lags loses everywhere repeats unread unmarked
  // Every read must be current, and no guarantee is about the end.
  register:              [H,     V,   V,    V,         V,      H,     V],
  'cas-register':        [H,     V,   V,    V,         V,      H,     V],
  'lin-kv':              [H,     V,   V,    V,         V,      H,     V],
  counter:               [H,     V,   V,    V,         V,      H,     V],
  echo:                  [H,     V,   V,    V,         V,      H,     V],
  monotonic:             [H,     V,   V,    V,         V,      H,     V],
  'list-append':         [H,     V,   V,    V,         V,      H,     V],
  'rw-register':         [H,     V,   V,    V,         V,      H,     V],
  'key-value':           [H,     V,   V,    V,         V,      H,     V],
  bank:                  [H,     V,   V,    V,         V,      H,     V],
  // To claim a key again changes nothing.
  lock:                  [H,     V,   V,    V,         H,      H,     V],
  'leased-lock':         [H,     V,   V,    V,         H,      H,     V],
  'unique-ids':          [H,     V,   V,    V,         H,      H,     V],
  limit:                 [H,     V,   V,    V,         H,      H,     V],
  g2:                    [H,     V,   V,    V,         H,      H,     V],
  // Only final reads show a loss.
  set:                   [H,     H,   V,    V,         V,      X,     U],
  broadcast:             [H,     H,   V,    V,         V,      X,     U],
  'g-counter':           [H,     H,   V,    V,         V,      X,     U],
  'pn-counter':          [H,     H,   V,    V,         V,      X,     U],
  stream:                [H,     H,   V,    V,         V,      X,     U],
  payments:              [H,     H,   V,    V,         V,      X,     U],
  // A later write hides a loss, and a wrong clock can bring an old write back.
  convergence:           [H,     H,   V,    H,         U,      X,     U],
  // It is enough that one consumer gets an item.
  queue:                 [H,     H,   H,    V,         V,      X,     H],
  kafka:                 [H,     H,   H,    V,         V,      X,     H],
  // Any prefix of the writes may be read at any time.
  'causal-reverse':      [H,     H,   H,    V,         H,      H,     H],
  sequential:            [H,     H,   H,    V,         H,      H,     H],
  'monotonic-writes':    [H,     H,   H,    V,         H,      H,     H],
  'writes-follow-reads': [H,     H,   H,    V,         H,      H,     H],
  // All readers agree on some order of the writes.
  'long-fork':           [H,     H,   H,    H,         H,      H,     H],
  // A read may be one version behind, or as far as its own session allows.
  'bounded-staleness':   [H,     H,   H,    H,         V,      H,     H],
  'session-guarantees':  [H,     H,   H,    H,         V,      H,     H],
  'monotonic-reads':     [H,     H,   H,    H,         V,      H,     H],
  'read-your-writes':    [H,     H,   H,    H,         H,      H,     H],
};

test('the table has every workload', () => {
  const names = [...Object.keys(TABLE), ...Object.keys(WITHOUT_DATA)];
  expect(names.toSorted()).toEqual(CATALOGUE.map(({ name }) => name).toSorted());
});

test.each(Object.entries(TABLE))('%s against each store', (name, expected) => {
  const marked = Object.values(STORES).map((store) => verdictOnStore(name, store, true));
  expect([...marked, verdictOnStore(name, STORES['loses'], false)]).toEqual(expected);
});

const declarationsOf = (name: string) =>
  ['lastReadsFinal', 'allowUnreadWrites'].filter((option) =>
    CATALOGUE.find((one) => one.name === name).options.includes(option),
  );

const namesWith = (column: number, verdict: string) =>
  Object.keys(TABLE).filter((name) => TABLE[name][column] === verdict);

// Convergence compares no reads at all if its only key is written after them.
test.each(namesWith(5, X).filter((name) => name !== 'convergence'))(
  '%s passes an unread write if that is allowed',
  (name) => {
    expect(verdictOnStore(name, STORES['unread'], true, { allowUnreadWrites: true })).toBe(H);
  },
);

test.each(namesWith(6, U))('%s shows a loss in last reads that are declared final', (name) => {
  expect(verdictOnStore(name, STORES['loses'], false, { lastReadsFinal: true })).toBe(V);
});

const applied = (written: readonly number[]) =>
  fc.oneof(
    { arbitrary: fc.constant(written), weight: 3 },
    { arbitrary: fc.subarray(written), weight: 2 },
    { arbitrary: fc.constantFrom(...written).map((again) => [...written, again]), weight: 1 },
  );
const stores = fc.record({
  early: applied([1, 2]),
  finals: fc.tuple(applied(ALL), applied(ALL)),
  writesLast: fc.boolean(),
});

test.each(Object.keys(VIEWS))(
  '%s: removing a declaration never turns a pass into a violation, or the reverse',
  async (name) => {
    const declarations = fc.subarray(declarationsOf(name));
    await fc.assert(
      fc.property(stores, declarations, fc.boolean(), (store, names, isMarked) => {
        const declared = Object.fromEntries(names.map((option) => [option, true]));
        const verdict = verdictOnStore(name, store, isMarked, declared);
        const withLess = names.map((option) => verdictOnStore(name, store, isMarked, { ...declared, [option]: false }));
        // Without the marks, the writes that only marked reads covered are unread, and this option lets them pass.
        if (!names.includes('allowUnreadWrites')) withLess.push(verdictOnStore(name, store, false, declared));
        for (const other of withLess) expect([verdict, other]).not.toEqual(expect.arrayContaining([H, V]));
      }),
      { numRuns: 100 },
    );
  },
);
