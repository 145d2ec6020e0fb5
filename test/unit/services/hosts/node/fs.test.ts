import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { on, outputOf, type RunOptions, runPrograms } from '../../../../helpers/service-run.ts';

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

  it('keeps a file in a power loss after an asynchronous sync', async () => {
    expect(await statesAfter('losePower', '')).toContain('""');
    expect(await statesAfter('losePower', 'await file.sync();')).toEqual(['"saved"']);
  });
});

/** The different last lines of a program over some seeds. */
async function outcomesOf(program: string, optionsOf: (seed: number) => RunOptions = () => ({})): Promise<string[]> {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= 20; seed++)
    outcomes.add((await outputOf(`const fs = require('fs'); ${program}`, { seed, ...optionsOf(seed) })).at(-1)!);
  return [...outcomes].sort();
}

const restartAfter = (fault: 'crash' | 'losePower', ms = 500): RunOptions => ({
  at: { [ms]: on('app', fault), 900: on('app', 'restart') },
});

describe('asynchronous file calls', () => {
  it.each([
    [`fs.promises.writeFile('a', Buffer.alloc(600_000))`, '3,0,524288,600000'],
    [`new Promise((done) => fs.writeFile('a', 'x', done))`, '3,0,1'],
    [`fs.promises.copyFile('b', 'a')`, '3,0,5'],
  ])('show their steps to others: %s', async (call, sizes) => {
    const output = await outputOf(`const fs = require('fs'), sizes = new Set();
      fs.writeFileSync('a', 'old'); fs.writeFileSync('b', 'other');
      let isDone = false;
      for (${call}.then(() => (isDone = true)); !isDone; await new Promise(setImmediate)) sizes.add(fs.statSync('a').size);
      console.log([...sizes].join());`);
    expect(output).toEqual([sizes]);
  });

  it('overtake each other, unless the pool has one thread', async () => {
    const program = `await Promise.all(['x', 'y'].map((text) => fs.promises.appendFile('a', text))); console.log(fs.readFileSync('a', 'utf8'))`;
    expect(await outcomesOf(program)).toEqual(['xy', 'yx']);
    expect(await outcomesOf(program, () => ({ process: { env: { UV_THREADPOOL_SIZE: '1' } } }))).toEqual(['xy']);
  });

  it('can be cut short by a crash', async () => {
    const program = `console.log(fs.existsSync('a') && fs.statSync('a').size); for (let i = 0; i < 50; i++) await fs.promises.writeFile('a', 'x')`;
    expect(await outcomesOf(program, () => restartAfter('crash', 20))).toEqual(['0', '1']);
  });
});

describe('files after a restart', () => {
  it('may lack a name that only the sync of another file has followed', async () => {
    const program = `console.log(fs.existsSync('new')); const fd = fs.openSync('other', 'a'); fs.mkdirSync('new', { recursive: true }); fs.fsyncSync(fd)`;
    expect(await outcomesOf(program, () => restartAfter('losePower'))).toEqual(['false', 'true']);
  });

  it('have their times and attributes, in a home of their own', async () => {
    const program = `const fs = require('fs'), { setTimeout: sleep } = require('timers/promises');
      process.chdir(require('os').homedir());
      if (fs.readdirSync(process.env.HOME).length === 0)
        for (const [name, ...args] of [['mkdir', 'd'], ['writeFile', 'd/a', ''], ['appendFile', 'd/a', 'x'], ['link', 'd/a', 'b'], ['readFile', 'b'], ['chmod', 'd', 0o700]])
          await sleep(10).then(() => fs[name + 'Sync'](...args));
      for (const stats of [fs.statSync('d'), fs.statSync('b')])
        console.log(stats.mode.toString(8), stats.nlink, ...['birth', 'm', 'c', 'a'].map((kind) => stats[kind + 'timeMs'] - Date.UTC(2030, 0)));`;
    const expected = ['40700 2 10 20 60 10', '100644 2 20 30 40 50'];
    expect(await outputOf(program, restartAfter('crash'))).toEqual([...expected, ...expected]);
  });
});
