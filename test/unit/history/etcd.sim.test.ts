import { Readable } from 'node:stream';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkIsolation } from '../../../src/checkers/isolation/check-isolation.ts';
import { readHistory } from '../../../src/history/read.ts';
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
  const property = fc.asyncProperty(requestsOf(fc.constantFrom(true, true, true, false)), async (requests) => {
    expect(['holds', 'vacuous']).toContain(await verdictOn(recordsOf(requests, false)));
  });
  await fc.assert(property, { numRuns: scaled(500) });
});

test('a transaction that takes the wrong branch is found, whatever it compares', async () => {
  const property = fc.asyncProperty(requestsOf(fc.constant(true)), async (requests) => {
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
