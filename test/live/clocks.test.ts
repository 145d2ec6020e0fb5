import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';
import { readsKernelClock, Clocks, writeGoOverlay } from '../../src/live/clocks.ts';
import { hasProgram } from '../../src/live/machine.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const HOUR = 3_600_000;

test('the time of day changes for one node while its program runs', async ({ skip, onTestFinished }) => {
  skip(!hasProgram('cc'), 'there is no C compiler');
  const clocks = new Clocks(temporaryFolder(onTestFinished), ['n1', 'n2']);
  const telling =
    'require("node:readline").createInterface({ input: process.stdin }).on("line", () => console.log(Date.now()))';
  const env = { ...process.env, ...clocks.environmentOf('n1') };
  const program = spawn(process.execPath, ['-e', telling], { env, stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void program.kill());
  const answers = createInterface({ input: program.stdout })[Symbol.asyncIterator]();
  const hoursAhead = async (): Promise<number> => {
    program.stdin.write('\n');
    return Math.round((Number((await answers.next()).value) - Date.now()) / HOUR) + 0;
  };
  expect(await hoursAhead()).toBe(0);
  clocks.set('n1', HOUR * 1_000);
  expect(await hoursAhead()).toBe(1);
  clocks.set('n1', -HOUR * 1_000);
  expect(await hoursAhead()).toBe(-1);
  const other = spawnSync('date', ['+%s'], {
    env: { ...process.env, ...clocks.environmentOf('n2') },
    encoding: 'utf8',
  });
  expect(Math.round((Number(other.stdout) * 1_000 - Date.now()) / HOUR)).toBeCloseTo(0);
});

const GO_PROGRAM = 'package main\n\nimport "time"\n\nfunc main() { println(time.Now().Unix()) }\n';

test(
  "a program in Go reads the kernel's clock, unless it was built with the overlay",
  { timeout: 300_000 },
  ({ skip, onTestFinished }) => {
    skip(!hasProgram('cc') || !hasProgram('go'), 'there is no C compiler, or no Go');
    const folder = temporaryFolder(onTestFinished);
    const [source, program] = [join(folder, 'main.go'), join(folder, 'main')];
    writeFileSync(source, GO_PROGRAM);
    const clocks = new Clocks(folder, ['n1']);
    clocks.set('n1', -HOUR * 1_000);
    const env = { ...process.env, CGO_ENABLED: '0', ...clocks.environmentOf('n1') };
    const hoursAhead = (...flags: readonly string[]): number => {
      execFileSync('go', ['build', ...flags, '-o', program, source], { env: { ...process.env, CGO_ENABLED: '0' } });
      const { stderr } = spawnSync(program, { env, encoding: 'utf8' });
      return Math.round((Number(stderr) * 1_000 - Date.now()) / HOUR) + 0;
    };
    expect([hoursAhead(), readsKernelClock(program)]).toEqual([0, true]);
    expect([hoursAhead('-overlay', writeGoOverlay(join(folder, 'overlay'))), readsKernelClock(program)]).toEqual([
      -1,
      false,
    ]);
  },
);

test('a program that is not written in Go reads the time through the C library', () => {
  expect(readsKernelClock(process.execPath)).toBe(false);
});
