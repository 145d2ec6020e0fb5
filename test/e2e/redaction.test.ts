import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { jsonLinesOf } from '../helpers/calls.ts';
import { allOutputOf } from '../helpers/outputs.ts';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

const TICKETS = readFileSync(new URL('../fixtures/tickets.ts', import.meta.url), 'utf8');
const PASSWORD = 'Made-up.Pw-71';
const PLACEHOLDER = /redacted0[\da-z]{13}/;

async function outputOf(files: Record<string, string>, command: string, env: NodeJS.ProcessEnv = {}) {
  const cwd = writeProject({ ...files, 'out/.keep': '' });
  const finished = await runBuiltCli([...command.split(' '), '--out', 'out'], { cwd, env });
  return { ...finished, all: allOutputOf(finished, join(cwd, 'out')) };
}

test.for(['1', '2'])('a model and its prints hide a secret of the shell, with %s workers', async (workers) => {
  const model = `const pw = process.env.SHOP_DB_PW; console.log('loading with', pw); process.stderr.write(pw + '\\n');
    ${TICKETS.replace('value: id', 'value: pw')}`;
  const command = `run model.ts --faults none --seeds 1..2 --workers ${workers}`;
  const { code, out, all } = await outputOf({ 'model.ts': model }, command, { SHOP_DB_PW: PASSWORD });
  expect(code).toBe(1);
  expect(out).toMatch(/^loading with redacted0/);
  expect(all).not.toContain(PASSWORD);
});

test('a print at load time waits for the secrets that the file lists', async () => {
  const model = (secrets: string) =>
    `console.log('hook T024BE7LD'); ${TICKETS.replace("name: 'tickets',", `name: 'tickets', secrets: ${secrets},`)}`;
  const command = 'run model.ts --faults none --seed 1';
  expect((await outputOf({ 'model.ts': model("{ values: ['T024BE7LD'] }") }, command)).out).toMatch(/^hook redacted0/);
  expect((await outputOf({ 'model.ts': model('false') }, command)).out).toMatch(/^hook T024BE7LD/);
  const failing = await outputOf({ 'model.ts': `console.log('password=${PASSWORD}'); process.exit(3);` }, command);
  expect(failing.out).toMatch(/^password=redacted0/);
});

test.for([
  `console.log('password:', '\\u001B[32m${PASSWORD}\\u001B[0m');`,
  `process.stdout.write('password=Made'); process.stdout.write('${PASSWORD.slice(4)}\\n');`,
  `Promise.reject(new Error('password=${PASSWORD}'));`,
])('a file that begins with %s leaks nothing', async (start) => {
  const { all } = await outputOf({ 'model.ts': `${start}\n${TICKETS}` }, 'run model.ts --faults none --seed 1');
  expect(all).toMatch(PLACEHOLDER);
  expect(all).not.toContain(PASSWORD.slice(4));
});

const entries = (f: string, value: unknown) =>
  ['invoke', 'ok'].map((type) => ({ process: 0, type, f, value: f === 'read' && type === 'invoke' ? null : value }));

test.for(['', ' --json'])('check%s sees the real values, and shows none', async (flag) => {
  const [older, newer] = ['A', 'B'].map((last) => ({ user: 'ann', password: PASSWORD + last }));
  const history = (read: unknown) => ({
    'h.jsonl': jsonLinesOf([...entries('write', older), ...entries('write', newer), ...entries('read', read)]),
  });
  const command = `check h.jsonl --workload register${flag}`;
  const stale = await outputOf(history(older), command);
  expect(stale).toMatchObject({ code: 1, out: expect.stringMatching(PLACEHOLDER) });
  expect(stale.all).not.toContain(PASSWORD);
  const fresh = await outputOf(history(newer), command);
  expect(fresh.code).toBe(0);
  expect(fresh.all).not.toContain(PASSWORD);
  expect((await outputOf(history(older), `${command} --show-secrets`)).out).toContain(PASSWORD);
});

test('--env passes a variable to a program, and a printed command only names a secret one', async () => {
  const program = `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body } = JSON.parse(line);
    const echo = [process.env.MODE, process.env.SHOP_DB_PW, process.env.REGION, process.env.OTHER].join();
    console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, echo } }));
  });`;
  const command = `maelstrom -w echo --bin ./node.cjs --node-count 1 --time-limit 1 --no-shrink --env MODE=fast --env REGION`;
  const shell = { REGION: 'north', OTHER: 'unseen' };
  const { out, all } = await outputOf({ 'node.cjs': program }, `${command} --env SHOP_DB_PW=${PASSWORD}`, shell);
  expect(out).toMatch(/fast,redacted0\w+,north,/);
  expect(out).toMatch(/--env '?MODE=fast'? --env REGION --env SHOP_DB_PW --bin/);
  expect(all).not.toMatch(/Made-up|unseen/);
  const unset = await outputOf({ 'node.cjs': program }, command);
  expect(unset).toMatchObject({ code: 254, err: expect.stringContaining('--env REGION: this variable is not set') });
});
