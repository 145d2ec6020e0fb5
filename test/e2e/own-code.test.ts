import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const cwd = temporaryFolder(afterAll);
const capcheck = (line: string) => runBuiltCli(line.split(' '), { cwd });
const write = (name: string, text: string): void => writeFileSync(join(cwd, name), text);

/** The code of a page of the docs, up to some text. */
function codeOf(page: string, end: string): string {
  const [text = ''] = readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8').split(end);
  return [...`${text}\`\`\``.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code).join('\n');
}

describe('--module, with the system of the docs', () => {
  const code = `${codeOf('writing-a-system.md', '## 5.')}\nexport const systems = [REGISTER];\n`;
  write('register.ts', code);
  write('unsynced.ts', code.replace('yield* this.#host.sync();', ''));

  test.each([
    'list',
    'run --faults chaos-monkey --seeds 1..40 --ops 40 --workers 2',
    'replay register --faults none --seed 1',
    'determinism --seeds 1',
    'recall --clean 1 --workers 2',
  ])('%s takes it instead of the built-in ones', async (line) => {
    const { code: exit, out, err } = await capcheck(`${line} --module register.ts`);
    expect(exit, err).toBe(0);
    expect(out).not.toContain('spanner');
  });

  test('a missing sync is found, and the printed commands lead to its cause: only a power loss takes back writes', async () => {
    const follow = (out: string, command: string, more = '') =>
      capcheck(`${new RegExp(`npx capcheck (${command} .*)`).exec(out)?.[1]}${more}`);
    const found = await capcheck('run --module unsynced.ts --faults chaos-monkey --seeds 1..20 --workers 1');
    const replayed = await follow(found.out, 'replay', ' --history run.jsonl');
    expect(replayed.code).toBe(1);
    expect((await follow(replayed.out, 'shrink', ' --workers 2')).out).toContain('a power loss led to it');
    expect((await capcheck('check run.jsonl --claim register --module unsynced.ts')).code).toBe(1);
    expect((await capcheck('report reports --module unsynced.ts')).code).toBe(0);
  });

  test('a campaign does not go on after the file has changed', async () => {
    write('changing.ts', code);
    const line = 'campaign --module changing.ts --faults none --seeds 1..2 --workers 1 --out changing';
    expect((await capcheck(line)).code).toBe(0);
    expect((await capcheck(`${line} --resume`)).code).toBe(0);
    appendFileSync(join(cwd, 'changing.ts'), 'export const changed = true;');
    expect((await capcheck(`${line} --resume`)).code).toBe(254);
  });
});

describe('--spec FILE, with the spec of the docs', () => {
  write('max.ts', `${codeOf('writing-a-spec.md', 'const verdict')}\nexport default maxRegister;`);
  for (const read of [2, 1]) {
    const calls = [
      { f: 'write', value: 2 },
      { f: 'write', value: 1 },
      { f: 'read', value: read },
    ];
    const lines = calls.flatMap((call) =>
      ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, ...call })),
    );
    write(`read-${read}.jsonl`, lines.join('\n'));
  }

  test.each(['', ' --engine porcupine', ' --out pages'])(
    'the greatest value stays, not the last one%s',
    async (more) => {
      expect((await capcheck(`check read-2.jsonl --spec ./max.ts${more}`)).code).toBe(0);
      const { code, out } = await capcheck(`check read-1.jsonl --spec max.ts${more}`);
      expect(code).toBe(1);
      expect(out).toContain('linearizable max-register');
    },
  );
});

test.each([
  ['list --module', 'export const system = {};', 'export const systems'],
  ['list --module', 'export const systems = [{ name: "a" }];', '"title"'],
  ['list --module', 'export { SYSTEMS as systems } from "capcheck";', 'reference implementation'],
  ['list --module', 'export const (', "can't be loaded"],
  ['check read-1.jsonl --spec', 'export const spec = {};', 'export default'],
  ['check read-1.jsonl --spec', 'export default { name: "a", operations: [] };', '"step"'],
  [
    'check read-1.jsonl --spec',
    'export default { name: "a", operations: ["read", "write"], initial: 0, step: () => true };',
    'list of next states',
  ],
])('%s refuses `%s`, and says what it lacks', async (line, text, lack) => {
  write('wrong.ts', text);
  const { code, err } = await capcheck(`${line} wrong.ts`);
  expect(err).toContain('wrong.ts');
  expect(err).toContain(lack);
  expect(code).toBe(254);
});
