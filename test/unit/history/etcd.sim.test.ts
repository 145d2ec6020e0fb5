import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkIsolation } from '../../../src/checkers/isolation/check-isolation.ts';
import { readHistory } from '../../../src/history/read.ts';
import { etcdReport } from '../../helpers/etcd-report.ts';
import { scaled } from '../../helpers/scale.ts';

interface Request {
  /** Each expects what its key is like, or was like some changes ago. */
  readonly conditions: readonly { key: string; byVersion: boolean; age: number }[];
  readonly key: string;
  readonly deletes: boolean;
  readonly isAnswered: boolean;
}

const ABSENT = { revision: 0, version: 0 };

/** The records of an etcd that serves one request after the other. If it errs, the last one takes the wrong branch. */
function recordsOf(requests: readonly Request[], errs: boolean): readonly object[] {
  const past: Record<string, (typeof ABSENT)[]> = { a: [], b: [] };
  const stateOf = (key: string, age = 0) => past[key]![age] ?? ABSENT;
  let revision = 1;
  return requests.map(({ conditions, key, deletes, isAnswered }, i) => {
    const compared = conditions.map(({ key: Key, byVersion, age }) => {
      const field = byVersion ? 'version' : 'revision';
      const expected = stateOf(Key, age)[field];
      return {
        isTrue: stateOf(Key)[field] === expected,
        condition: { Key, [byVersion ? 'ExpectedVersion' : 'ExpectedRevision']: expected },
      };
    });
    const succeeds = compared.every(({ isTrue }) => isTrue) !== (errs && i === requests.length - 1);
    const { version } = stateOf(key);
    if (succeeds && (!deletes || version > 0)) {
      revision++;
      past[key]!.unshift(deletes ? ABSENT : { revision, version: version + 1 });
    }
    const operation = deletes
      ? { Type: 'delete-operation', Delete: { Key: key } }
      : { Type: 'put-operation', Put: { Key: key, Value: { Value: `v${i}` } } };
    const Results = succeeds ? [{ Deleted: Number(deletes && version > 0) }] : [];
    return {
      ClientId: i,
      Call: 10 * i,
      Return: 10 * i + 5,
      Input: {
        Type: 'txn',
        Txn: { Conditions: compared.map(({ condition }) => condition), OperationsOnSuccess: [operation] },
      },
      Output: isAnswered ? { Txn: { Failure: !succeeds, Results }, Revision: revision } : { Error: 'timeout' },
    };
  });
}

async function verdictOn(records: readonly object[]): Promise<string> {
  const history = await readHistory(Readable.from(records.map((record) => `${JSON.stringify(record)}\n`)));
  return checkIsolation(history, { level: 'strict-serializable', workload: 'key-value' }).verdict;
}

function requestsOf(isAnswered: fc.Arbitrary<boolean>): fc.Arbitrary<Request[]> {
  const key = fc.constantFrom('a', 'b');
  const conditions = fc.array(fc.record({ key, byVersion: fc.boolean(), age: fc.constantFrom(0, 0, 0, 1, 2) }), {
    minLength: 1,
    maxLength: 3,
  });
  const deletes = fc.constantFrom(false, false, true);
  return fc.array(fc.record({ conditions, key, deletes, isAnswered }), { minLength: 2, maxLength: 10 });
}

test('a correct etcd is never reported, whichever responses are lost', async () => {
  const property = fc.property(requestsOf(fc.constantFrom(true, true, true, false)), async (requests) => {
    expect(['holds', 'vacuous']).toContain(await verdictOn(recordsOf(requests, false)));
  });
  await fc.assert(property, { numRuns: scaled(500) });
});

test('a transaction that takes the wrong branch is found, whatever it compares', async () => {
  const property = fc.property(requestsOf(fc.constant(true)), async (requests) => {
    expect(await verdictOn(recordsOf(requests, true))).toBe('violated');
  });
  await fc.assert(property, { numRuns: scaled(500) });
});

test.each([
  ['Txn', null],
  ['Conditions', { Conditions: 7 }],
  ['OperationsOnSuccess', { OperationsOnSuccess: [null] }],
  ['Value', { OperationsOnSuccess: [{ Type: 'put-operation', Put: { Key: 'a' } }] }],
])('a damaged %s is rejected with its line', async (field, Txn) => {
  const record = { ClientId: 0, Call: 1, Return: 2, Input: { Type: 'txn', Txn }, Output: { Txn: {} } };
  await expect(verdictOn([record])).rejects.toThrow(`line 1, field "${field}"`);
});

test.each([
  ['Range.MinModRevision', { MinModRevision: 3 }],
  ['Limit', { Limit: 'all' }],
])('a range with a %s that cannot be checked is refused', async (field, option) => {
  const Input = { Type: 'range', Txn: null, Range: { Start: 'a', ...option } };
  await expect(verdictOn([{ ClientId: 0, Call: 1, Return: 2, Input }])).rejects.toThrow(`line 1, field "${field}"`);
});

describe('requests of every kind', () => {
  const seeds = (count: number): readonly number[] => Array.from({ length: scaled(count) }, (_, i) => i);

  test('hold if they overlap, lose their responses and revoke leases', async () => {
    for (const seed of seeds(600)) {
      const report = etcdReport(seed, { requests: 25, lostPercent: 15 * (seed % 3), overlap: 2, hasLeases: true });
      expect(await verdictOn(report), `seed ${seed}`).toBe('holds');
    }
  });

  /** Every copy of a response that differs in one number, text or flag, or lacks one row or result. */
  function* damaged(value: unknown): Generator {
    if (typeof value === 'number') yield* value > 1 ? [value + 1, value - 1] : [1 - value, 2];
    else if (typeof value === 'string') yield `${value}x`;
    else if (Array.isArray(value))
      for (const [i, item] of value.entries()) {
        yield value.toSpliced(i, 1);
        for (const other of damaged(item)) yield value.with(i, other);
      }
    else if (typeof value === 'boolean') yield !value;
    else if (typeof value === 'object' && value !== null)
      for (const [name, item] of Object.entries(value))
        for (const other of damaged(item)) yield { ...value, [name]: other };
  }

  test('are violated if any part of a response is wrong', async () => {
    for (const seed of seeds(60)) {
      const report = etcdReport(seed, { requests: 12 });
      for (const [i, record] of report.entries())
        for (const Output of damaged(record.Output)) {
          const verdict = await verdictOn(report.with(i, { ...record, Output: Output as object }));
          expect(verdict, `seed ${seed}, request ${i}: ${JSON.stringify(Output)}`).toBe('violated');
        }
    }
  });
});

describe('one response', () => {
  type Exchange = readonly [input: object, output: object];
  const txn = (operation: object, result: object, Revision: number): Exchange => [
    { Type: 'txn', Txn: { OperationsOnSuccess: [operation] } },
    { Txn: { Results: [result] }, Revision },
  ];
  const put = (Key: string, revision: number, LeaseID = 0): Exchange =>
    txn({ Type: 'put-operation', Put: { Key, Value: { Value: Key }, LeaseID } }, {}, revision);
  const remove = (Key: string, Deleted: number, revision: number): Exchange =>
    txn({ Type: 'delete-operation', Delete: { Key } }, { Deleted }, revision);
  const lost = ([input]: Exchange): Exchange => [input, { Error: 'timeout' }];
  const revoke = (LeaseID: number, Revision: number): Exchange => [
    { Type: 'leaseRevoke', LeaseRevoke: { LeaseID } },
    { LeaseRevoke: {}, Revision },
  ];
  const list = (options: object, KVs: readonly object[], Count: number, Revision: number): Exchange => [
    { Type: 'range', Range: { Start: 'a', End: 'z', ...options } },
    { Range: { KVs, Count }, Revision },
  ];
  const a = { Key: 'a', Value: { Value: 'a' }, ModRevision: 2, Version: 1 };
  const b = { Key: 'b', Value: { Value: 'b' }, ModRevision: 3, Version: 1 };
  const bare = (row: object): object => ({ ...row, Value: {} });
  const both = [put('a', 2), put('b', 3)];
  const oneLost = [put('a', 2), lost(put('b', 3))];

  test.each<readonly [string, string, readonly Exchange[]]>([
    ['a list of keys', 'holds', [...both, list({ KeysOnly: true }, [bare(a), bare(b)], 2, 3)]],
    ['a list of keys with a value', 'violated', [...both, list({ KeysOnly: true }, [a, bare(b)], 2, 3)]],
    ['a list of keys that shows a lost put', 'holds', [...oneLost, list({ KeysOnly: true }, [bare(a), bare(b)], 2, 3)]],
    ['a list of an empty store', 'vacuous', [list({}, [], 0, 1)]],
    ['a list out of order', 'violated', [...both, list({}, [b, a], 2, 3)]],
    ['a list that includes its end', 'violated', [...both, list({ End: 'b' }, [a, b], 2, 3)]],
    ['a short list without a limit', 'violated', [...both, list({}, [a], 2, 3)]],
    ['a page that counts all keys', 'holds', [...both, list({ Limit: 1 }, [a], 2, 3)]],
    ['a page that counts only its rows', 'violated', [...both, list({ Limit: 1 }, [a], 1, 3)]],
    ['a page that counts a lost put', 'holds', [...oneLost, list({ Limit: 1 }, [a], 2, 3)]],
    ['a page that counts a put beyond its revision', 'violated', [...oneLost, list({ Limit: 1 }, [a], 2, 2)]],
    ['a page beyond its limit', 'violated', [...both, list({ Limit: 1 }, [a, b], 2, 3)]],
    ['a list of the past', 'holds', [...both, list({ Revision: 2 }, [a], 1, 3)]],
    ['a list of the past with later keys', 'violated', [...both, list({ Revision: 2 }, [a, b], 2, 3)]],
    ['a list of the future', 'violated', [...both, list({ Revision: 4 }, [a, b], 2, 3)]],
    ['a second delete that finds nothing', 'holds', [put('a', 2), remove('a', 1, 3), remove('a', 0, 3)]],
    ['a second delete that finds the key', 'violated', [put('a', 2), remove('a', 1, 3), remove('a', 1, 4)]],
    ['a revision that falls', 'violated', [...both, list({ End: 'b' }, [a], 1, 2)]],
    ['a revision that falls behind a lost put', 'violated', [...oneLost, remove('c', 0, 3), remove('c', 0, 2)]],
    ['a revision that skips a lost put', 'holds', [...oneLost, put('c', 4)]],
    ['a revision that skips more', 'violated', [...oneLost, put('c', 5)]],
    ['a revision that skips a later put', 'violated', [put('a', 2), put('c', 4), lost(put('b', 3))]],
    ['a key that ends with its lease', 'holds', [put('a', 2, 7), revoke(7, 3), list({}, [], 0, 3)]],
    [
      'a key that ends with its former lease',
      'violated',
      [put('a', 2, 7), put('a', 3), revoke(7, 4), list({}, [], 0, 4)],
    ],
    ['a key that outlives its lease', 'violated', [put('a', 2, 7), revoke(7, 3), list({}, [a], 1, 3)]],
  ])('%s: %s', async (_, verdict, exchanges) => {
    const records = exchanges.map(([input, Output], i) => ({
      ClientId: i,
      Call: 10 * i,
      Return: 10 * i + 5,
      Input: { Txn: null, ...input },
      Output,
    }));
    expect(await verdictOn(records)).toBe(verdict);
  });
});
