import { spawn, spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { linesOf, readBack } from '../helpers/check-content.ts';
import { runCliHere, startCliHere } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const REGISTER = ['--spec', 'register'];
const STALE_READ = linesOf('1 invoke read', '1 ok read');

/** The flags for a file whose writer has exited. */
const FINISHED = ['--follow', '--pid', String(spawnSync('true').pid)];

function fileWith(content: string): string {
  const file = join(temporaryFolder(), 'history');
  writeFileSync(file, content);
  return file;
}

/** Follows a file until the check has taken its first content. */
async function follow(
  content: string,
  ...flags: readonly string[]
): Promise<ReturnType<typeof startCliHere> & { readonly file: string; readonly note: string }> {
  const file = fileWith(content);
  const running = startCliHere('check', file, '--follow', ...flags);
  return { ...running, file, note: await running.nextNote() };
}

describe('check --follow', () => {
  test('reports a violation like a check of the file so far, without waiting for more', async () => {
    const { file, note, ended } = await follow(readBack, ...REGISTER);
    expect(note).toContain('checking linearizable-register online; it keeps the state of the object');
    appendFileSync(file, linesOf('2 invoke write 2') + STALE_READ);
    const { code, out } = await ended;
    const offline = await runCliHere('check', file, ...REGISTER);
    expect(code).toBe(1);
    expect(out.replace(/.*stopped at the first violation.*\n/, '')).toBe(offline.out);
    expect(out).not.toBe(offline.out);
  });

  test('reads EDN, and waits for the rest of a half-written line', async () => {
    const edn = (type: string, f: string, value: string): string =>
      `{:process 0, :type :${type}, :f :${f}, :value ${value}}\n`;
    const rest = edn('ok', 'read', '2');
    const start = edn('invoke', 'write', '1') + edn('ok', 'write', '1') + edn('invoke', 'read', 'nil');
    const { file, ended } = await follow(start + rest.slice(0, 20), ...REGISTER);
    appendFileSync(file, rest.slice(20));
    expect((await ended).out).toContain('on line 4');
  });

  test('does not infer the unit of time from one line if the verdict depends on it', async () => {
    const lines = (readBack.repeat(10) + STALE_READ)
      .split(/(?<=\n)/)
      .map((line, i) => line.replace('{', `{"time":${Date.UTC(2026, 0) + 10 * i},`));
    const { file, note, ended } = await follow(lines[0]!, ...REGISTER, '--max-recovery', '1s');
    appendFileSync(file, lines.slice(1).join(''));
    expect((await ended).out).toContain('times are in milliseconds');
    expect(note).toContain('waiting for 32 lines');
  });

  test('reports a read of an open write only once that write has failed', async () => {
    const { file, ended } = await follow(linesOf('0 invoke write 1', '1 invoke read', '1 ok read 1'), ...REGISTER);
    appendFileSync(file, linesOf('0 fail write 1'));
    expect((await ended).out).toContain('aborted-read');
  });

  test.each([
    ['counter', ['0 invoke add 2', '0 ok add 2'], ['1 invoke add 1', '0 invoke read', '0 ok read 1'], 'lost-addition'],
    ['set', ['0 invoke add 1', '0 ok add 1'], ['0 invoke read', '0 ok read [1,7]'], 'unexpected'],
    ['unique-ids', ['0 invoke generate', '0 ok generate 1'], ['0 invoke generate', '0 ok generate 1'], 'repeated-id'],
    [
      'queue',
      ['0 invoke enqueue 1', '0 ok enqueue 1', '0 invoke dequeue', '0 ok dequeue 1'],
      ['0 invoke dequeue', '0 ok dequeue 1'],
      'duplicated',
    ],
    [
      'payments',
      ['0 invoke charge {"idempotencyKey":"k","account":"a","amount":5}'],
      ['1 invoke list-charges {"account":"a"}', '1 ok list-charges [{"idempotencyKey":"k","amount":6}]'],
      'altered',
    ],
  ])('checks the workload %s', async (workload, valid, invalid, kind) => {
    const { file, ended } = await follow(linesOf(...valid), '--workload', workload, '--json');
    appendFileSync(file, linesOf(...invalid));
    const { code, out } = await ended;
    const stopped = { reason: 'violation', entries: valid.length + invalid.length };
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ results: [{ stopped }] });
    expect(out).toContain(`"kind": "${kind}"`);
  });

  test('prints unknown on Ctrl-C, also for progress, and ignores a half-written line', async () => {
    const { ended, interrupt } = await follow(`${readBack}{"proc`, ...REGISTER, '--require-success', 'overall');
    interrupt();
    const { code, out } = await ended;
    expect(code).toBe(130);
    expect(out.match(/: unknown\n.*interrupted after 4 entries/g)).toHaveLength(2);
    expect(out).not.toContain('holds');
  });

  test.each([
    ['truncated', (file: string) => writeFileSync(file, '')],
    ['truncated', (file: string) => writeFileSync(file, STALE_READ.repeat(9))],
    ['replaced or removed', (file: string) => renameSync(fileWith(readBack), file)],
  ])('fails for a file that is %s', async (how, change) => {
    const { file, ended } = await follow(readBack, ...REGISTER);
    change(file);
    const { code, out, err } = await ended;
    expect({ code, out }).toEqual({ code: 254, out: '' });
    expect(err).toContain(`${file}: was ${how} after ${readBack.length} bytes had been read`);
  });

  test('names the line of an invalid operation at once', async () => {
    const { file, ended } = await follow(readBack, '--spec', 'cas-register');
    appendFileSync(file, linesOf('0 invoke cas 3', '0 ok cas 3'));
    expect((await ended).err).toContain('line 5, field "value": invalid value 3: cas takes a pair');
  });

  test('reports a violation before an invalid line', async () => {
    const { file, ended } = await follow(readBack, ...REGISTER);
    appendFileSync(file, `${STALE_READ}[\n`);
    const { code, err } = await ended;
    expect(code).toBe(1);
    expect(err).toContain('line 7');
  });

  test('ends when the process of --pid has exited, after its last lines', async () => {
    const writer = spawn('cat');
    const { file, ended } = await follow(linesOf('0 invoke write 1'), ...REGISTER, '--pid', String(writer.pid));
    appendFileSync(file, linesOf('0 ok write 1', '0 invoke read', '0 ok read 1'));
    writer.stdin.end();
    expect(await ended).toMatchObject({ code: 0, out: expect.stringContaining('holds (2 operations') as string });
  });

  test('ends after --idle-timeout, with the result of an offline check', async () => {
    const args = ['check', fileWith(readBack + STALE_READ), ...REGISTER, '--json'];
    const [online, offline] = [
      await runCliHere(...args, '--follow', '--idle-timeout', '1ms'),
      await runCliHere(...args),
    ];
    const guaranteesOf = (out: string): unknown =>
      (JSON.parse(out) as { results: [{ guarantees: unknown }] }).results[0].guarantees;
    expect(guaranteesOf(online.out)).toEqual(guaranteesOf(offline.out));
  });

  test('says which check needs the whole history, and runs it at the end', async () => {
    const writer = spawn('cat');
    const content = linesOf('0 invoke txn [["append","x",1]]', '0 ok txn [["append","x",1]]');
    const { file, note, ended } = await follow(content, '--isolation', 'serializable', '--pid', String(writer.pid));
    expect(note).toBe('capcheck: serializable needs the whole history, so the check begins at the end of the input.\n');
    appendFileSync(file, linesOf('0 invoke txn [["r","x",null]]', '0 ok txn [["r","x",[2]]]'));
    writer.stdin.end();
    expect((await ended).code).toBe(1);
  });

  test.each([
    [['--follow', '--isolation', 'serializable'], 'serializable needs the whole history; end --follow with --pid'],
    [['--pid', '1', ...REGISTER], '--pid requires --follow.'],
    [['other', '--follow', ...REGISTER], '--follow requires a single history.'],
  ])('rejects %j', async (flags, message) => {
    expect((await runCliHere('check', fileWith(''), ...flags)).err).toContain(message);
  });
});

describe('a history that is too long to keep', () => {
  const long = linesOf('0 invoke write [1,5]', '0 ok write [1,5]', '0 invoke write [1,6]', '0 ok write [1,6]').concat(
    '{"process":"nemesis","type":"info","f":"start-partition","value":null}\n',
    linesOf('1 invoke write [2,7]', '1 ok write [2,7]', '1 invoke read [2,null]', '1 ok read [2,7]').repeat(33_000),
  );
  const flags = [...REGISTER, '--independent', ...FINISHED];

  test('holds', async () => {
    const { code, out } = await runCliHere('check', fileWith(long), ...flags);
    expect(code).toBe(0);
    expect(out).toContain('holds (66002 operations, 66002 ok, 2 keys, 33000 reads)');
  });

  test('has a page, and an explanation that does not deny the forgotten operations', async () => {
    const folder = temporaryFolder();
    const file = fileWith(long + linesOf('0 invoke read [1,null]', '0 ok read [1,5]', '0 invoke read [1,null]'));
    const { code, out } = await runCliHere('check', file, ...flags, '--out', folder);
    expect(code).toBe(1);
    expect(out).toContain('is stale or was never written: the earlier operations left the state 6');
    expect(out).toMatch(/on line 132007, by client 0; active fault/);
    expect(out).toContain('save the history and check the file');
    const [page = ''] = readdirSync(folder).filter((name) => name.endsWith('.html'));
    expect(existsSync(join(folder, page)) && readFileSync(join(folder, page), 'utf8')).toContain('is stale');
  });
});
