// Behaviour that both engines for native programs share, and that of the real-time engine alone.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { confineProgram } from '../../src/services/maelstrom/engines/confine-program.ts';
import { openSupervisorEngine } from '../../src/services/maelstrom/engines/supervisor-engine.ts';
import { openRealTimeEngine } from '../../src/services/maelstrom/engines/real-time/real-time-engine.ts';
import { requireSupervisor } from '../helpers/programs.ts';
import { stateOf, SteppedProcess } from '../helpers/stepped-process.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const POLL = { timeout: 300_000 };
const WITH_CHILD = 'sleep 1000 & echo ready; cat; wait';

/** The live processes that have this working directory. */
function processesIn(folder: string): number[] {
  const isInFolder = (pid: number): boolean => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`) === folder;
    } catch {
      return false;
    }
  };
  return readdirSync('/proc').map(Number).filter(isInFolder);
}

beforeEach(({ skip }) => skip(process.platform !== 'linux', 'needs Linux'));

describe.each([
  ['supervisor', 'supervisor-engine.ts', openSupervisorEngine],
  ['real-time', 'real-time/real-time-engine.ts', openRealTimeEngine],
] as const)('%s', (name, module, open) => {
  beforeEach((context) => {
    if (name === 'supervisor') requireSupervisor(context);
  });
  const shell = (script: string): SteppedProcess =>
    new SteppedProcess(open(confineProgram({ path: '/bin/sh', args: ['-c', script] })));

  test('passes input, both outputs and the exit code', () => {
    const process = shell('read line; echo "$line"; pwd >&2; exit 3').step('é\n').run();
    expect(process).toMatchObject({ stdout: 'é\n', stderr: `${process.folder}\n`, exit: 3 });
  });

  test('names the signal that ended a process', () => {
    expect(shell('kill -s TERM $$').run().exit).toBe('SIGTERM');
  });

  test('kill ends the children too', async () => {
    const { process, folder } = shell(WITH_CHILD).run(({ stdout }) => stdout !== '');
    expect(processesIn(folder).length).toBeGreaterThan(1);
    process.kill();
    await expect.poll(() => processesIn(folder), POLL).toEqual([]);
  });

  test('nothing is left running when capcheck is killed', async () => {
    const folder = temporaryFolder();
    const script = `
      import { confineProgram } from './src/services/maelstrom/engines/confine-program.ts';
      import { ${open.name} as open } from './src/services/maelstrom/engines/${module}';
      const engine = open(confineProgram({ path: '/bin/sh', args: ['-c', 'sleep 1000 & while :; do :; done'] }));
      engine.start({ seed: 1, folder: () => ${JSON.stringify(folder)} }).step({ monotonicMicros: 0, wallMicros: 0 }, '');
      setInterval(() => {}, 1000);`;
    const file = join(temporaryFolder(), 'capcheck.mjs');
    // The bundle stands in for a chunk, which is one folder below `dist`.
    const define = { 'import.meta.url': JSON.stringify(pathToFileURL(resolve('dist/chunks/bundle.js'))) };
    const { outputFiles } = buildSync({
      stdin: { contents: script, resolveDir: '.' },
      bundle: true,
      platform: 'node',
      format: 'esm',
      define,
      write: false,
    });
    writeFileSync(file, outputFiles[0]!.contents);
    const capcheck = spawn(process.execPath, [file], { stdio: 'inherit' });
    onTestFinished(() => void capcheck.kill('SIGKILL'));

    await expect.poll(() => processesIn(folder).length, POLL).toBe(2);
    capcheck.kill('SIGKILL');
    await once(capcheck, 'exit');
    await expect.poll(() => processesIn(folder), POLL).toEqual([]);
  });
});

describe('in real time', () => {
  const shell = (script: string): SteppedProcess =>
    new SteppedProcess(openRealTimeEngine({ path: '/bin/sh', args: ['-c', script] }));

  test('the simulation never runs ahead of the real clock', () => {
    const start = performance.now();
    shell('cat').run(({ elapsedMicros }) => elapsedMicros >= 200_000);
    expect(performance.now() - start).toBeGreaterThanOrEqual(200);
  });

  test('a pause stops the process until its next step', async () => {
    const process = shell('echo $$; exec cat').run(({ stdout }) => stdout !== '');
    const pid = Number(process.stdout);
    process.process.pause!();
    await expect.poll(() => stateOf(pid), POLL).toBe('T');
    expect(process.step('again\n').run(({ stdout }) => stdout.endsWith('again\n')).exit).toBeUndefined();
  });

  test('a file that cannot be executed ends with the reason', () => {
    const process = new SteppedProcess(openRealTimeEngine({ path: '/dev/null', args: [] }));
    expect(process.run()).toMatchObject({ exit: 126, stderr: expect.stringContaining('/dev/null') });
  });
});
