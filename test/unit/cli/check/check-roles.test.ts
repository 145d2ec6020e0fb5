// Exports whose names mean nothing to us. The cells must show what each column is.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { runCliHere } from '../../../helpers/run-cli-here.ts';

const folder = mkdtempSync(join(tmpdir(), 'capcheck-roles-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Row = Record<string, unknown>;

const asCsv = (rows: Row[]) =>
  [Object.keys(rows[0]!), ...rows.map(Object.values)]
    .map((cells) => cells.map((cell) => (Array.isArray(cell) ? `"[${cell.join()}]"` : String(cell ?? ''))).join())
    .join('\n');
const asJson = (rows: Row[]) => rows.map((row) => JSON.stringify(row)).join('\n');
const asLogfmt = (rows: Row[]) =>
  rows
    .map(({ at, ...row }) => {
      const pairs = Object.entries(row).map(([name, cell]) => `${name}=${JSON.stringify(cell)}`);
      return `${String(at).replace('T', ' ').replace('.', ',').slice(0, -1)} INFO ${pairs.join(' ')}`;
    })
    .join('\n');

let files = 0;
async function check(text: string, flags: string) {
  const path = join(folder, `export-${files++}`);
  writeFileSync(path, `${text}\n`);
  const { code, out, err } = await runCliHere('check', path, ...flags.split(' '));
  return { code, text: out + err };
}

async function follow(text: string) {
  const words = /try: npx capcheck (.*)/.exec(text)?.[1]!.match(/'[^']*'|\S+/g);
  if (!words) throw new Error(`no command in: ${text}`);
  return (await runCliHere(...words.map((word) => word.replaceAll("'", '')))).code;
}

/** Calls of three clients, each overlapping the next. The fifth is refused. If `isBroken`, one late read is old. */
function calls(kind: 'register' | 'counter' | 'set', isBroken: boolean, keyCount = 1) {
  const states = Array.from({ length: keyCount }, (): number[] => []);
  return Array.from({ length: 36 }, (_, i) => {
    const key = Math.floor(i / 4) % keyCount;
    const isRead = i % 2 === 1;
    const isRefused = i === 4;
    const argument = isRead ? null : kind === 'counter' ? 2 + (i % 5) : 500 + ((i * 7) % 37);
    if (argument !== null && !isRefused) states[key]!.push(argument);
    const seen = isBroken && i === 35 ? states[key]!.slice(0, 1) : states[key]!;
    const results = { register: seen.at(-1) ?? null, counter: seen.reduce((a, b) => a + b, 0), set: [...seen] };
    const start = Date.UTC(2025, 2, 4) + 20 * i;
    const length = 25 + (i % 4);
    const [began, ended] = [start, start + length].map((time) => new Date(time).toISOString());
    const result = isRead ? results[kind] : null;
    return { who: `n${i % 3}`, key: `k${key}`, isRead, isRefused, argument, result, start, length, began, ended };
  });
}

const EXPORTS: Record<string, [flags: string, write: (isBroken: boolean) => string]> = {
  'names in another language': [
    '-w lin-kv',
    (isBroken) =>
      asCsv(
        calls('register', isBroken, 2).map((c) => ({
          bis: c.ended,
          wer: c.who,
          was: c.isRead ? 'GetItem' : 'PutItem',
          fach: c.key,
          ein: c.argument,
          aus: c.result,
          ging: c.isRefused ? 'denied' : 'fine',
          von: c.began,
        })),
      ),
  ],
  'a column for each operation, and outcomes under the name result': [
    '-w counter',
    (isBroken) =>
      asCsv(
        calls('counter', isBroken).map((c) => ({
          agent: c.who,
          call: c.isRead ? 'get' : 'bump',
          step: c.argument,
          tally: c.result,
          result: c.isRefused ? 'refused' : 'ok',
          a: c.start,
          b: c.start + c.length,
        })),
      ),
  ],
  'replies that are acknowledgements or lists': [
    '-w set',
    (isBroken) =>
      asJson(
        calls('set', isBroken).map((c) => ({
          client: c.who,
          cmd: c.isRead ? 'SMEMBERS' : 'SADD',
          tag: c.argument,
          reply: c.result ?? 1,
          rc: Number(c.isRefused),
          start: c.start,
          end: c.start + c.length,
        })),
      ),
  ],
  'nested fields, no keys, and a duration without a unit': [
    '-w lin-kv',
    (isBroken) =>
      asJson(
        calls('register', isBroken).map((c) => ({
          ts: c.ended,
          ctx: { worker: c.who },
          db: { statement: c.isRead ? 'load' : 'store', cell: c.argument ?? c.result },
          took: 1000 * c.length,
          err: c.isRefused ? 'boom' : null,
        })),
      ),
  ],
  'key=value pairs behind a time': [
    '-w counter',
    (isBroken) =>
      asLogfmt(
        calls('counter', isBroken).map((c) => ({
          at: c.ended,
          thread: c.who,
          op: c.isRead ? 'read' : 'incr',
          n: c.argument ?? c.result,
          ok: !c.isRefused,
          spent: `${c.length}ms`,
        })),
      ),
  ],
  'a cas with a column for each half': [
    '-w lin-kv',
    (isBroken) =>
      asCsv(
        calls('register', isBroken).map((c, i, all) => {
          const isCas = i % 8 === 2;
          return {
            session: c.who,
            verb: c.isRead ? 'get' : isCas ? 'compare_and_swap' : 'set',
            guard: isCas ? all[i - 2]!.argument : null,
            next: c.argument,
            seen: c.result,
            status: c.isRefused ? 409 : 200,
            started: c.began,
            latency_ms: c.length,
          };
        }),
      ),
  ],
  'no operation': [
    '-w unique-ids',
    (isBroken) =>
      asCsv(calls('set', false).map((c, i) => ({ when: c.began, pod: c.who, ticket_id: `T${isBroken ? i % 35 : i}` }))),
  ],
};

describe.each(Object.entries(EXPORTS))('an export with %s', (_, [flags, write]) => {
  test.each([false, true])('gets its verdict from the suggested command (broken: %s)', async (isBroken) => {
    const first = await check(write(isBroken), flags);
    expect([2, 254], first.text).toContain(first.code);
    expect(/try: .*/.exec(first.text)![0]).not.toContain('--ignore-field');
    expect(await follow(first.text), first.text).toBe(Number(isBroken));
  });
});

describe('an unread field is a guess', () => {
  const table = (
    kind: 'register' | 'counter' | 'set',
    cells: (call: ReturnType<typeof calls>[number]) => Row,
    keyCount = 1,
  ) =>
    asCsv(
      calls(kind, false, keyCount)
        .filter((c) => !c.isRefused)
        .map((c) => ({ process: c.who, call: c.began, return: c.ended, ...cells(c) })),
    );

  test.each([
    [
      'arguments',
      '-w counter',
      table('counter', (c) => ({ f: c.isRead ? 'read' : 'increment', by_id: c.argument, result: c.result })),
    ],
    [
      'results',
      '-w counter',
      table('counter', (c) => ({ f: c.isRead ? 'read' : 'add', value: c.argument, total: c.result })),
    ],
    [
      'constant arguments',
      '-w set',
      table('set', (c) => ({ f: c.isRead ? 'read' : 'add', value: c.result ?? 1, tag: c.argument })),
    ],
    [
      'keys',
      '-w register',
      table('register', (c) => ({ f: c.isRead ? 'read' : 'write', value: c.argument ?? c.result, slot_id: c.key }), 2),
    ],
  ])('if it could give the %s', async (_, flags, text) => {
    expect(await check(text, flags)).toEqual({ code: 2, text: expect.stringContaining('can be ignored') });
  });

  test('in a log with invocations', async () => {
    const log = asJson([
      { process: 0, type: 'invoke', f: 'add', value: 2 },
      { process: 0, type: 'ok', f: 'add', value: 2 },
      { process: 0, type: 'invoke', f: 'read' },
      { process: 0, type: 'ok', f: 'read', tally: 2 },
    ]);
    const { code, text } = await check(log, '-w counter');
    expect(code).toBe(2);
    expect(await follow(text)).toBe(0);
  });

  test('unless the values show that it is no key', async () => {
    const text = table('register', (c) => ({
      f: c.isRead ? 'read' : 'write',
      value: c.argument ?? c.result,
      status: 'ok',
      rack: c.who,
    }));
    expect(await check(text, '-w register')).toMatchObject({ code: 0 });
  });
});

test.each([
  [1, 0],
  [2, 2],
])('the sums of %i counters show whether a column is their key', async (keyCount, code) => {
  const rows = calls('counter', false, keyCount).map((c, i) => ({
    process: c.who,
    f: c.isRead ? 'read' : 'add',
    value: c.argument ?? c.result,
    ok: !c.isRefused,
    page: `k${Math.floor(i / 4) % 2}`,
    call: c.began,
    return: c.ended,
  }));
  expect(await check(asCsv(rows), '-w counter')).toMatchObject({ code });
});

test('words that an update returns are not all taken for successes', async () => {
  const log = asJson([
    { process: 0, f: 'increment', value: 1, result: 'stored', call: 1, return: 2 },
    { process: 0, f: 'increment', value: 1, result: 'throttled', call: 3, return: 4 },
    { process: 0, f: 'read', result: 1, call: 5, return: 6 },
  ]);
  expect(await check(log, '-w counter')).toMatchObject({ code: 2 });
});

test('an empty cell is no count of 0 if that decides the verdict', async () => {
  const rows = ['process,f,value,call,return', '0,read,,1,2', '0,add,1,3,4', '0,read,1,5,6'];
  expect(await check(rows.join('\n'), '-w counter')).toMatchObject({ code: 0 });
  expect(await check([...rows, '0,read,,7,8'].join('\n'), '-w counter')).toMatchObject({ code: 2 });
});

describe('one time and a duration', () => {
  const table = (read: number) => `process,f,value,time,ms
0,write,1,2025-03-04T10:00:00.000Z,5
1,read,${read},2025-03-04T10:00:01Z,5
2,write,2,2025-03-04T10:00:02Z,1500`;

  test('give the verdict on which both readings agree', async () => {
    expect(await check(table(1), '-w register --map ms=duration')).toMatchObject({ code: 0 });
    expect(await check(table(3), '-w register --map ms=duration')).toMatchObject({ code: 1 });
  });

  test('give the flag for each reading otherwise', async () => {
    const { code, text } = await check(table(2), '-w register --map ms=duration');
    expect(code).toBe(2);
    expect(text).toMatch(/try: .*time=return.*\n.*if .* try: .*time=call/);
    expect(await check(table(2), '-w register --map ms=duration,time=return')).toMatchObject({ code: 0 });
    expect(await check(table(2), '-w register --map ms=duration,time=call')).toMatchObject({ code: 1 });
  });

  test('need a unit', async () => {
    const { code, text } = await check(table(1).replace(',ms', ',took'), '-w register --map took=duration');
    expect({ code, text }).toEqual({ code: 254, text: expect.stringContaining('5 has no unit') });
  });
});

test('a table of charges needs no account', async () => {
  const { text } = await check('process,f,idempotencyKey,amount,call,return\n0,charge,a,5,1,2', '-w payments');
  expect(text).toContain('--rows charges');
});

test('a call of charge without an account is told so', async () => {
  const charge = { process: 0, f: 'charge', value: { idempotencyKey: 'a', amount: 5 }, call: 1, return: 2 };
  const { text } = await check(JSON.stringify(charge), '-w payments');
  expect(text).toContain('it has no "account"');
});

test.each([
  ['busy', 0],
  ['ok', 1],
])('the result %s of a second row is an outcome, not a value', async (result, code) => {
  const steps = [
    ['a', 'acquire', 'ok'],
    ['b', 'acquire', result],
    ['c', 'acquire', 'timeout'],
    ['a', 'release', 'ok'],
  ];
  const rows = steps.flatMap(([client, op, ended]) => [
    { client, op, phase: 'begin' },
    { client, op, phase: 'end', result: ended },
  ]);
  expect(await follow((await check(asJson(rows), '-w lock')).text)).toBe(code);
});
