import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { historyFrom } from '../../../../src/history/read.ts';
import { Random } from 'capcheck/unstable/simulation';
import { bank, type BankWorkloadOptions, type Transfer } from '../../../../src/workloads/catalogue/anomalies.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { calls, concurrently, jsonLinesOf } from '../../../helpers/calls.ts';
import { checkContent } from '../../../helpers/check-content.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const MOVE = "transfer {'from':0,'to':1,'amount':5}";
const [OPENING, RIGHT, SHORT] = ['read → [100]', 'read → [95,5]', 'read → [95,0]'];
const TORN = concurrently(MOVE, `1: ${SHORT}`);
const EARLY_LOSS = jsonLinesOf(calls(MOVE, SHORT, SHORT));

const check = (records: ReturnType<typeof calls>, options: BankWorkloadOptions = { isolation: 'serializable' }) =>
  bank(options).guarantees[0]!.check(historyFrom(records));

test.each([
  ['a torn first read', [...TORN, ...calls(RIGHT, RIGHT)], [3], 5],
  ['a tie with a torn read', [...TORN, ...calls(RIGHT)], [3], 5],
  ['a tie with the opening read', calls(OPENING, MOVE, SHORT), [5], 1],
  ['mostly empty reads', calls('read → {}', 'read', MOVE, RIGHT), [1, 3], 7],
  ['a loss that most reads show', calls(OPENING, OPENING, MOVE, SHORT, SHORT, SHORT), [7, 9, 11], 3],
])('%s: only the wrong reads count, and a right one is cited', (_, records, occurrences, right) => {
  expect(check(records)).toMatchObject({
    anomalies: occurrences.map((wrong) => ({ kind: 'wrong-total', occurrences, operations: [wrong, right] })),
    assumed: [{ kind: 'implied', text: expect.stringContaining('the total is 100') }],
  });
});

test('a wrong opening read is cited, and does not count against every later read', () => {
  const disagreement = { kind: 'unexplained-balance', operations: [5, 1] };
  expect(check(calls('read → [50,50]', MOVE, RIGHT, RIGHT), {})).toMatchObject({
    anomalies: [disagreement, disagreement],
  });
});

test.each([
  [['read → [null,5]'], 'violated nil-balance'],
  [["read → {'#map':[[null,5],[0,95]]}"], 'violated other-accounts'],
  [[RIGHT, 'read → [90,5,5]'], 'violated other-accounts'],
  [[RIGHT, "read → ['x',5]", SHORT], 'violated malformed-result wrong-total'],
  [['read', 'read'], 'vacuous'],
])('%j: %s', (reads, summary) => {
  expect(summaryOf(check(calls(MOVE, ...reads)))).toBe(summary);
});

test('a stated total needs only one read, and must be the sum of the opening balances', () => {
  expect(check(calls(MOVE, RIGHT), { total: 100n }).verdict).toBe('holds');
  expect(check(calls(MOVE, RIGHT), { total: 100, initial: [100] })).not.toHaveProperty('assumed');
  expect(() => bank({ total: 99, initial: [100] })).toThrow('invalid total 99');
  expect(() => bank({ total: 1.5 })).toThrow('invalid total 1.5');
  expect(() => bank({ initial: 100 })).toThrow('--total');
});

test('a total that no opening read shows is not assumed, on the console, in JSON or on the page', async () => {
  const run = (...flags: string[]) => checkContent('h.jsonl', EARLY_LOSS, '--workload', 'bank', ...flags);
  const { out, err, code } = await run('--out', temporaryFolder());
  expect([code, out]).toEqual([2, expect.stringContaining('add --total 95')]);
  expect(readFileSync(/report: (.*)/.exec(err)![1]!, 'utf8')).toContain('add --total 95');
  expect(JSON.parse((await run('--json')).out)).toMatchObject({ verdict: 'vacuous' });
  expect((await run('--total', '100')).code).toBe(1);
});

test("a Jepsen run's log states the total, unless a flag does", async () => {
  const folder = temporaryFolder();
  writeFileSync(
    join(folder, 'history.edn'),
    '{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value {0 90N, 1 5M}}\n',
  );
  writeFileSync(join(folder, 'jepsen.log'), 'Running test:\n{:concurrency 5\n :total-amount 100\n :max-transfer 5}\n');
  const run = (...flags: string[]) => runCliHere('check', folder, '--workload', 'bank', ...flags);
  expect((await run()).out).toMatch(/95 instead of 100.*assumed: --total 100, from jepsen.log/s);
  expect((await run('--total', '96')).out).toContain('95 instead of 96');
});

test.each([
  ['is empty', 'read → [95,5,0]'],
  ['holds money in every read', 'read → [90,5,5]'],
])('an unlisted account that %s is a violation', (_, read) => {
  const records = calls(MOVE, read, read);
  expect(check(records, { total: 100, accounts: [0, '1', 2, 3] }).verdict).toBe('holds');
  expect(check(records, { accounts: [0, 1] })).toMatchObject({
    anomalies: [3, 5].map((index) => ({ kind: 'other-accounts', operations: [index] })),
  });
});

test('an account list that contradicts the transfers or the opening balances is rejected', () => {
  expect(() => check(calls(MOVE, RIGHT, RIGHT), { accounts: [1, 2] })).toThrow('the bank has no account 0');
  expect(() => bank({ accounts: [0], initial: [50, 50] })).toThrow('account 1 has an initial balance');
  expect(() => bank({ accounts: [] })).toThrow('invalid accounts []');
});

test.each([
  ['[:a :b :c]', [], 0, `--accounts '["a","b","c"]', from jepsen.log`],
  ['[:a :b]', [], 1, 'an account that the bank does not have'],
  ['\n ("a"\n  "b")', ['--total', '100'], 1, 'an account that the bank does not have'],
  ['#{:a :b}', ['--accounts', '["a","b","c"]'], 0, '--total 100, from jepsen.log'],
  ['nil', [], 0, '--total 100, from jepsen.log'],
  ['nil', ['--accounts', '[:a :b]'], 254, `as in --accounts '["a","b"]'`],
  ['[]', [], 254, ':accounts in jepsen.log'],
  ['[:a :b ...]', [], 254, 'not a complete list'],
  ['[:a :b', [], 254, 'not a complete list'],
])('a Jepsen run with :accounts %j and the flags %j exits with %i', async (accounts, flags, code, message) => {
  const folder = temporaryFolder();
  writeFileSync(
    join(folder, 'history.edn'),
    `{:process 0 :type :invoke :f :transfer :value {:from :a :to :b :amount 5}}
     {:process 0 :type :ok :f :transfer :value {:from :a :to :b :amount 5}}
     {:process 0 :type :invoke :f :read}
     {:process 0 :type :ok :f :read :value {:a 95, :b 5, :c 0}}`,
  );
  writeFileSync(join(folder, 'jepsen.log'), `Running test:\n{:accounts ${accounts}\n :total-amount 100}\n`);
  const result = await runCliHere('check', folder, '--workload', 'bank', ...flags);
  expect(result.out + result.err).toContain(message);
  expect(result.code).toBe(code);
});

test('the generator transfers to every listed account, including accounts without an opening balance', () => {
  const generator = bank({ accounts: ['a', 'b', 'c'], initial: { a: 100 } }).generator(new Random('accounts'));
  const transfers = Array.from({ length: 100 }, () => generator.next(0, 0)).filter(([f]) => f === 'transfer');
  expect(new Set(transfers.map(([, value]) => (value as Transfer).to))).toEqual(new Set(['a', 'b', 'c']));
});
