import { expect, test } from 'vitest';
import { checkContent, linesOf } from '../../../helpers/check-content.ts';

const read = (value: unknown): readonly string[] => ['1 invoke read', `1 ok read ${JSON.stringify(value)}`];

test.each<readonly [workload: string, f: string, operations: readonly string[]]>([
  ['set-full', 'remove', ['0 invoke add 1', '0 ok add 1', '0 invoke remove 1', '0 ok remove 1', ...read([])]],
  ['total-queue', 'purge', ['0 invoke enqueue 1', '0 ok enqueue 1', '0 invoke purge', '0 info purge']],
  ['counter', 'reset', ['0 invoke add 1', '0 ok add 1', '0 invoke reset', '0 ok reset', ...read(0)]],
  ['session-guarantees', 'add', ['0 invoke write 1', '0 ok write 1', '0 invoke add 1', '0 ok add 1', ...read(2)]],
  ['bank', 'deposit', [...read({ a: 5 }), '0 invoke deposit 5', '0 ok deposit 5', ...read({ a: 10 })]],
])('%s does not skip %s, which would change the verdict', async (workload, f, operations) => {
  const { code, err } = await checkContent('h.jsonl', linesOf(...operations), '--workload', workload);
  expect(code).toBe(254);
  expect(err).toContain(`unknown operation "${f}" in workload`);
  expect(err).not.toContain('--rename');
});

test('an unknown operation is an error even if it failed, unless --only excludes it', async () => {
  const lines = linesOf('0 invoke add 1', '0 ok add 1', '0 invoke reset', '0 fail reset', ...read(1));
  expect(await checkContent('h.jsonl', lines, '--workload', 'counter')).toMatchObject({ code: 254 });
  expect(
    await checkContent('h.jsonl', lines, '--workload', 'counter', '--only', 'add', '--only', 'read'),
  ).toMatchObject({ code: 0 });
});

test('a history of only unknown operations is an error', async () => {
  const lines = linesOf('0 invoke next', '0 ok next 1', '1 invoke next', '1 ok next 1');
  const { code, err } = await checkContent('h.jsonl', lines, '--workload', 'unique-ids');
  expect(code).toBe(254);
  expect(err).toContain('unknown operation "next" in workload unique-ids, which has generate');
});

test('a history without operations is vacuous at every isolation level', async () => {
  expect(await checkContent('h.json', '[]', '--isolation', 'serializable')).toMatchObject({ code: 2 });
});

test('reads and writes of keys are transactions, unless the file says otherwise', async () => {
  const lines = linesOf(
    '0 invoke write ["x",1]',
    '0 ok write ["x",1]',
    '1 invoke read ["x",null]',
    '1 ok read ["x",null]',
  );
  const { code, out } = await checkContent('h.jsonl', lines, '--isolation', 'strict-serializable');
  expect(code).toBe(1);
  expect(out).toContain('G-single-realtime');
});

test('transactions that begin as registers may turn out to be lists', async () => {
  const lines = linesOf(
    '0 invoke txn [["r","x",null]]',
    '0 ok txn [["r","x",null]]',
    '0 invoke txn [["append","x",1]]',
    '0 ok txn [["append","x",1]]',
    '1 invoke txn [["r","x",null]]',
    '1 ok txn [["r","x",[1]]]',
  );
  expect(await checkContent('h.jsonl', lines, '--isolation', 'strict-serializable')).toMatchObject({ code: 0 });
});

test('no hint at initial values once a write was acknowledged', async () => {
  const thinAir = (...before: readonly string[]): string =>
    linesOf(
      ...before,
      '1 invoke txn [["r","x",null]]',
      '1 ok txn [["r","x",7]]',
      '0 invoke txn [["w","x",2]]',
      '0 ok txn [["w","x",2]]',
    );
  const first = await checkContent('h.jsonl', thinAir(), '--isolation', 'serializable');
  expect(first.out).toContain('--initial 7');
  const later = thinAir('0 invoke txn [["w","x",1]]', '0 ok txn [["w","x",1]]');
  expect((await checkContent('h.jsonl', later, '--isolation', 'serializable')).out).not.toContain('--initial');
});

test("the hint about a register's initial state includes the value", async () => {
  const { out } = await checkContent(
    'h.jsonl',
    linesOf(...read(0), '0 invoke write 3', '0 ok write 3'),
    '--spec',
    'register',
  );
  expect(out).toContain('--initial 0');
});

test('balances may be a list, as in the first bank tests', async () => {
  const transfer = 'transfer {"from":0,"to":1,"amount":5}';
  const lines = linesOf(...read([10, 10]), `0 invoke ${transfer}`, `0 ok ${transfer}`, ...read([5, 14]));
  const { out } = await checkContent('h.jsonl', lines, '--workload', 'bank');
  expect(out).toContain('found a total of 19 instead of 20');
});

test('reports a log that lacks its beginning', async () => {
  const { code, err } = await checkContent('h.jsonl', linesOf('0 ok write 1', ...read(1)), '--spec', 'register');
  expect(code).toBe(254);
  expect(err).toContain('line 2, field "type": unexpected invocation in a history that begins with a completion');
});

test('a response is shown as recorded', async () => {
  const { out } = await checkContent(
    'h.jsonl',
    linesOf('0 invoke add 1', '0 ok add 1', ...read([1, 1])),
    '--spec',
    'set',
  );
  expect(out).toContain("duplicate: client 1's read → [1,1] (operation 2) contains 1 twice");
});

test.each([
  ['nemesis', 'toxiproxy-latency', 'after Toxiproxy latency (ms 500)'],
  ['chaos-mesh', 'network-partition', 'after Network partition (ms 500)'],
])('describes faults of other harnesses: %s %s', async (process, f, reported) => {
  const event = (time: number, fields: object): string => `${JSON.stringify({ time: time * 1e6, ...fields })}\n`;
  const content = [
    event(0, { process: 0, type: 'invoke', f: 'write', value: 1 }),
    event(1, { process: 0, type: 'ok', f: 'write', value: 1 }),
    event(2, { process, type: 'info', f, value: { ms: 500 } }),
    event(5, { process: 1, type: 'invoke', f: 'read', value: null }),
    event(6, { process: 1, type: 'ok', f: 'read', value: null }),
  ];
  expect((await checkContent('h.jsonl', content.join(''), '--spec', 'register')).out).toContain(reported);
});
