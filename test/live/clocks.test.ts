import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';
import { ClockOffsets, whyClockIsFixed, writeGoOverlay } from '../../src/services/live/clocks.ts';
import { hasProgram } from '../../src/services/support/machine.ts';
import { treeOf } from '../../src/services/support/processes.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const HOUR = 3_600_000;

test('the time of day changes for one node while its program runs', async ({ skip, onTestFinished }) => {
  skip(!hasProgram('cc'), 'there is no C compiler');
  const clocks = new ClockOffsets(temporaryFolder(onTestFinished), ['n1', 'n2']);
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

/** Starts a program from a script. It must print a line, and then wait for the end of its input. */
async function examine(program: string, env = process.env): Promise<{ line: string; reason: string | undefined }> {
  const script = spawn('sh', ['-c', '"$0" 2>&1; exit', program], { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const [line] = (await once(createInterface({ input: script.stdout }), 'line')) as [string];
  const reason = whyClockIsFixed(treeOf(script.pid!));
  script.stdin.end();
  await once(script, 'exit');
  return { line, reason };
}

const GO_PROGRAM = `package main

import ("os"; "time")

func main() { println(time.Now().Unix()); os.Stdin.Read(make([]byte, 1)) }
`;

test(
  "a program in Go reads the kernel's clock, unless it was built with the overlay",
  { timeout: 300_000 },
  async ({ skip, onTestFinished }) => {
    skip(!hasProgram('cc') || !hasProgram('go'), 'there is no C compiler, or no Go');
    const folder = temporaryFolder(onTestFinished);
    const [source, program] = [join(folder, 'main.go'), join(folder, 'main')];
    writeFileSync(source, GO_PROGRAM);
    const clocks = new ClockOffsets(folder, ['n1']);
    clocks.set('n1', -HOUR * 1_000);
    const hoursAhead = async (...flags: readonly string[]): Promise<readonly [number, string | undefined]> => {
      execFileSync('go', ['build', ...flags, '-o', program, source], { env: { ...process.env, CGO_ENABLED: '0' } });
      const { line, reason } = await examine(program, { ...process.env, ...clocks.environmentOf('n1') });
      return [Math.round((Number(line) * 1_000 - Date.now()) / HOUR) + 0, reason];
    };
    expect(await hoursAhead()).toEqual([0, expect.stringContaining('main is written in Go')]);
    expect(await hoursAhead('-overlay', writeGoOverlay(join(folder, 'overlay')))).toEqual([-1, undefined]);
  },
);

const C_PROGRAM = '#include <stdio.h>\nint main(void) { fputs("started\\n", stderr); return getchar(); }';

test.for([
  [[], undefined],
  [['-static'], expect.stringContaining('main is linked statically')],
] as const)('the clock of a C program that is built with %j', async ([flags, expected], { skip, onTestFinished }) => {
  const program = join(temporaryFolder(onTestFinished), 'main');
  const { status } = spawnSync('cc', [...flags, '-x', 'c', '-o', program, '-'], { input: C_PROGRAM });
  skip(status !== 0, 'requires a C compiler and its libraries');
  expect((await examine(program)).reason).toEqual(expected);
});
