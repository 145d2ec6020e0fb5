// Tables and logs as databases, spreadsheets and loggers export them.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { checkFile } from '../../../../playground/worker/check.ts';
import { checkLinearizability } from '../../../../src/checkers/linearizability/check-linearizability.ts';
import { readHistory } from '../../../../src/history/read.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';

const pathOf = (name: string) => fileURLToPath(new URL(`../../../fixtures/tables/${name}`, import.meta.url));

async function check(name: string, flags: string) {
  const { code, out, err } = await runCliHere('check', pathOf(name), ...flags.split(' '));
  return { code, text: out + err };
}

test.each([
  ['last-row-quote.csv', '--spec register', 254, 'quote'],
  ['last-row-quote-control.csv', '--spec register', 1, 'violated'],
  ['ten-decimals.csv', '--spec register --time-unit ms', 0, 'holds'],
  ['hybrid-clock-control.csv', '--spec register', 0, 'holds'],
  ['nanosecond-fractions.csv', '--spec register --time-unit s', 1, 'stale-read'],
  ['pg-boolean-cas.csv', '--spec cas-register', 254, 'record it as fail'],
  ['letters-control.csv', '-w set', 0, 'holds'],
  ['pg-error-f.csv', '--spec register', 1, 'stale-read'],
  ['digit-key.csv', '-w payments', 0, 'holds'],
  ['digit-control.jsonl', '--spec register', 1, 'violated'],
  ['quoted-space.csv', '--spec register', 0, 'holds'],
  ['quote-all-control.csv', '--spec register', 0, 'holds'],
  ['copy-text-escapes.tsv', '--spec register', 0, 'holds'],
  ['pg-array.csv', '-w set', 0, 'holds'],
  ['by-client.csv', '--spec register', 2, 'add --sort'],
  ['by-client-valid.csv', '--spec register', 2, 'add --file-order'],
  ['excel-us.csv', '--spec register --map Start=call,End=return,Client=process,Operation=f', 2, '--rename FAILED=fail'],
  [
    'excel-us.csv',
    '--spec register --map Start=call,End=return,Client=process,Operation=f --rename FAILED=fail',
    1,
    'violated',
  ],
  ['excel-timeout.csv', '--spec register --map Start=call,End=return,Client=process,Operation=f', 0, 'holds'],
  [
    'pg-oplog.csv',
    '--spec register --independent --map client=process,op=f,started_at=call,finished_at=return --rename false=fail',
    1,
    'aborted-read',
  ],
  ['val-column.csv', '--spec register', 2, 'val=value'],
  [
    'stale-hour-serial.csv',
    '-w bounded-staleness --max-staleness 5s --map Start=call,End=return,Client=process,Operation=f',
    1,
    'times are in days',
  ],
  [
    'stale-hour-iso.csv',
    '-w bounded-staleness --max-staleness 5s --map Start=call,End=return,Client=process,Operation=f',
    1,
    'violated',
  ],
  [
    'pg-payments.csv',
    '-w payments --rows charges --map created_at=call,updated_at=return,idempotency_key=idempotencyKey,customer_id=account',
    1,
    'violated',
  ],
  [
    'excel-de.csv',
    '--spec register --encoding windows-1252 --map Start=call,Ende=return,Kasse=process,Aktion=f,Wert=value',
    1,
    'violated',
  ],
  ['pasted-reads.edn', '-w monotonic', 0, 'holds'],
  ['pasted-cycle-control.edn', '-w monotonic', 1, 'monotonic-cycle'],
  ['comment-line.jsonl', '--spec register', 1, '1 skipped line, from line 1'],
  ['otel.json', '--spec register', 254, 'is OTLP JSON. Put each span on a line with: jq'],
  ['pg-oplog.txt', '--spec register', 254, 'line 3: web-1: write(1)'],
])('%s %s exits with %i', async (name, flags, code, text) => {
  expect(await check(name, flags)).toEqual({ code, text: expect.stringContaining(text) as unknown });
});

test.each(['date-dots', 'total-row', 'units-in-cells'])(
  'a ledger with %s has the findings of the plain one',
  async (form) => {
    const flags =
      '-w payments --json --map started=call,ended=return,client=process,action=f,reference=idempotencyKey,reply=result';
    const findingsOn = async (name: string) =>
      (JSON.parse((await check(name, flags)).text) as { results: [{ guarantees: unknown }] }).results[0].guarantees;
    expect(await check('ledger.csv', flags)).toMatchObject({ code: 1 });
    expect(await findingsOn(`ledger-${form}.csv`)).toEqual(await findingsOn('ledger.csv'));
  },
);

test.each([
  ['by-client.csv', '--spec register', 1, 'line 6: b: write(2) → ok'],
  ['by-client-valid.csv', '--spec register', 0, 'line 6: b: read() → ok, 1'],
  ['val-column.csv', '--spec register', 1, 'line 2: client 1: write() → ok, null'],
  ['excel-us.csv', '--spec register', 1, 'line 3: web-1: write(2) → info'],
  ['excel-timeout.csv', '--spec register', 0, 'line 3: web-1: write(2) → info'],
  ['excel-de.csv', '--spec register', 1, 'read(1) → ok, 1'],
  ['pg-oplog.csv', '--spec register', 1, 'write(2) on key "x" → info'],
  ['pino.log', '--spec register', 1, 'line 6: client 2: read() on key "x" → ok, 1'],
  ['pg-payments.csv', '-w payments', 1, 'line 4: charge(id: 3,'],
  ['ledger-total-row.csv', '-w payments', 1, 'line 2: web-1: charge('],
])('the command that is suggested for %s gives its verdict', async (name, flags, code, row) => {
  const first = await check(name, flags);
  expect([2, 254]).toContain(first.code);
  expect(first.text).toContain(row);
  // Where the outcome of a write is open, the verdict is that of a definite failure.
  const ofFailure = row.endsWith('info') ? /try: npx capcheck (.*=fail.*)/.exec(first.text) : null;
  const words = (ofFailure ?? /try: npx capcheck (.*)/.exec(first.text))![1]!.match(/'[^']*'|\S+/g)!;
  expect(await runCliHere(...words.map((word) => word.replaceAll("'", '')))).toMatchObject({ code });
});

describe('the library', () => {
  const verdictOn = async (name: string, options = {}) =>
    checkLinearizability(await readHistory(pathOf(name), options), { spec: 'register' }).verdict;

  test('refuses to guess', async () => {
    await expect(verdictOn('val-column.csv')).rejects.toThrow('--map val=value');
    await expect(verdictOn('by-client.csv')).rejects.toThrow('`sorted: true`');
  });

  test('takes either order', async () => {
    expect(await verdictOn('by-client.csv', { sorted: true })).toBe('violated');
    expect(await verdictOn('by-client.csv', { sorted: false })).toBe('holds');
  });

  test('takes an encoding', async () => {
    const fields = new Map(
      Object.entries({ Start: 'call', Ende: 'return', Kasse: 'process', Aktion: 'f', Wert: 'value' }),
    );
    const { operations } = await readHistory(pathOf('excel-de.csv'), { encoding: 'windows-1252', names: { fields } });
    expect(operations.at(-1)).toMatchObject({ client: 'München', time: 5e9, value: 1 });
  });
});

describe('the playground', () => {
  const play = (name: string, options = {}) =>
    checkFile(new File([readFileSync(pathOf(name))], name), { spec: 'register', ...options }, [], () => undefined);

  test('doubts what the command doubts', async () => {
    vi.stubGlobal('PAGE_ASSETS', { script: '', policy: '' });
    onTestFinished(() => void vi.unstubAllGlobals());
    const doubted = await play('by-client.csv');
    expect(doubted).toMatchObject({ outcome: { verdict: 'unknown' } });
    expect(JSON.stringify(doubted)).toContain('"command":"npx capcheck check by-client.csv --spec register --sort');
    expect(await play('by-client.csv', { sort: true })).toMatchObject({ outcome: { verdict: 'violated' } });
  });

  test('suggests flags for what it refuses', async () => {
    expect(JSON.stringify(await play('excel-de.csv'))).toMatch(/"command":"npx [^"]* --encoding windows-1252 --map/);
  });
});
