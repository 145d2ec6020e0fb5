import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { on, outputOf, runPrograms } from '../../../helpers/service-run.ts';

/** Uses `fs` below the folder `root`, and logs every result or error code. */
const EXERCISE = `
const fs = require('node:fs'), { promises } = fs, { pipeline } = require('node:stream/promises');
const at = (name) => root + '/' + name;
const show = async (action) => { try { log(JSON.stringify(await action()) ?? 'done'); } catch (error) { log(error.code); } };
await show(() => fs.readFileSync(at('a')));
await show(() => fs.writeFileSync(at('no/a'), ''));
await show(() => fs.writeFileSync(at('a'), 'héllo'));
await show(() => fs.writeFileSync(at('a'), '', { flag: 'wx' }));
await show(() => promises.appendFile(at('a'), Buffer.from(' world')));
await show(() => [fs.statSync(at('a')).size, fs.statSync(at('a')).isFile(), fs.statSync(root).isDirectory()]);
await show(() => fs.mkdirSync(at('a/b')));
await show(() => fs.mkdirSync(at('d/e'), { recursive: true }) === at('d'));
await show(() => fs.mkdirSync(at('d')));
await show(() => fs.readFileSync(at('d')));
await show(() => fs.copyFileSync(at('a'), at('d/e/copy')));
await show(() => fs.rmdirSync(at('d')));
await show(() => fs.renameSync(at('a'), at('d')));
await show(() => promises.rename(at('d'), at('moved')));
await show(() => fs.readdirSync(root, { recursive: true }).sort());
await show(() => fs.readdirSync(root, { withFileTypes: true }).map((each) => [each.name, each.isDirectory()]));
const file = await promises.open(at('moved/e/copy'), 'r+');
await show(async () => (await file.write('XY', 20)).bytesWritten);
await show(async () => (await file.read(Buffer.alloc(4), 1, 3)).buffer);
await show(() => file.write(Buffer.from('abcdef'), 2, 2).then(() => file.sync()));
await show(() => promises.readFile(at('moved/e/copy'), 'hex'));
await show(() => file.truncate(4).then(() => file.truncate(6)).then(() => file.readFile('hex')));
await show(() => file.close());
await show(() => fs.writeSync(fs.openSync(at('a'), 'r'), 'x'));
await show(() => pipeline(fs.createReadStream(at('a'), { start: 3 }), fs.createWriteStream(at('piped'))));
await show(() => new Promise((resolve) => fs.readFile(at('piped'), 'utf8', (error, text) => resolve(text))));
await show(() => promises.writeFile(at('piped'), fs.createReadStream(at('a'))).then(() => fs.readFileSync(at('piped'))));
await show(() => fs.rmSync(at('moved'), { recursive: true }));
await show(() => [fs.existsSync(at('moved/e/copy')), fs.unlinkSync(at('piped')), fs.readdirSync(root)]);`;

/** Logs the state that it finds, and replaces it through a temporary file. */
const saveState = (sync: string): string => `
const fs = require('node:fs/promises');
console.log(await fs.readFile('state', 'utf8').then(JSON.stringify, (error) => error.code));
const file = await fs.open('state.tmp', 'w');
await file.write('saved');
${sync}
await fs.rename('state.tmp', 'state');
await (await fs.open('.')).sync();`;

async function statesAfter(fault: 'crash' | 'losePower' | 'loseDisk', sync: string): Promise<string[]> {
  const states = new Set<string>();
  const at = { 100: on('app', fault), 200: on('app', 'restart') };
  for (let seed = 1; seed <= 20; seed++) states.add((await outputOf(saveState(sync), { seed, at }))[1]!);
  return [...states].sort();
}

describe('fs in a simulated process', () => {
  it('gives the results and errors of the real fs', async () => {
    const root = mkdtempSync(join(tmpdir(), 'capcheck-fs-'));
    const expected: string[] = [];
    try {
      const simulated = await outputOf(`const root = ${JSON.stringify(root)}, log = console.log; ${EXERCISE}`);
      expect(existsSync(join(root, 'a'))).toBe(false);
      const real = compileFunction(`return (async () => {${EXERCISE}})()`, ['require', 'root', 'log']);
      await real(createRequire(import.meta.url), root, (line: string) => expected.push(line));
      expect(simulated).toEqual(expected);
    } finally {
      rmSync(root, { recursive: true });
    }
  });

  it('reads real files, and changes only the disk of its own host', async () => {
    const path = JSON.stringify(import.meta.filename);
    const before = readFileSync(import.meta.filename, 'utf8');
    const showLength = `console.log(require('fs').readFileSync(${path}, 'utf8').length)`;
    const { output } = await runPrograms({
      'writer.cjs': `require('fs').appendFileSync(${path}, '//'); ${showLength}`,
      'reader.cjs': `setTimeout(() => ${showLength}, 10)`,
    });
    expect(output).toEqual({ writer: [`${before.length + 2}`], reader: [`${before.length}`] });
    expect(readFileSync(import.meta.filename, 'utf8')).toBe(before);
  });

  it('keeps unsynced writes in a crash, and nothing when the disk is lost', async () => {
    expect(await statesAfter('crash', '')).toEqual(['"saved"']);
    expect(await statesAfter('loseDisk', 'await file.sync();')).toEqual(['ENOENT']);
  });

  it('can leave a renamed file empty after a power loss, unless it was synced', async () => {
    expect(await statesAfter('losePower', '')).toEqual(['""', '"saved"']);
    expect(await statesAfter('losePower', 'await file.sync();')).toEqual(['"saved"']);
    expect(await statesAfter('losePower', `require('fs').fsyncSync(file.fd);`)).toEqual(['"saved"']);
  });
});
