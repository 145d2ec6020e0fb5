// The same programs on the real Linux and under the supervisor.
import { execFileSync, spawnSync } from 'node:child_process';
import { basename, dirname, join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { compareModule } from '../../scripts/soak/suites/compare.ts';
import { cpython } from '../../scripts/soak/suites/cpython.ts';
import { command } from '../../src/services/definition/nodes/command.ts';
import { openSupervisorEngine } from '../../src/services/maelstrom/engines/supervisor-engine.ts';
import { runNatively } from '../helpers/linux-both-ways.ts';
import { requireHosts, requireTools } from '../helpers/programs.ts';
import { SteppedProcess } from '../helpers/stepped-process.ts';
import { runHosts } from '../helpers/supervised-hosts.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

beforeEach((context) => requireHosts(context, 'unshare', 'ip'));

function compile(compiler: string, source: string): string {
  const path = join(temporaryFolder(), basename(source, '.c'));
  execFileSync(compiler, ['-w', '-O1', '-pthread', '-o', path, `test/fixtures/programs/${source}`, '-lrt']);
  return path;
}

async function nativeOutput(path: string): Promise<string> {
  const { output, end } = await runNatively({ argv: [path], folder: temporaryFolder() });
  expect(end, output).toBe('exit code 0');
  return output;
}

/** Also checks that a run with random interruptions repeats every stop. */
async function simulatedOutput(path: string, TMPDIR = '/tmp'): Promise<string> {
  const nodes = { a: command(['sh', '-c', '"$0"; sleep 99', path], { env: { TMPDIR } }) };
  const { output, log } = await runHosts(nodes, { folder: dirname(path) });
  expect((await runHosts(nodes, { folder: dirname(path), isInterrupted: true })).log).toEqual(log);
  return `${output['a']!.join('\n')}\n`;
}

test.for(['arguments', 'timers', 'locks', 'processes', 'execs'])(
  '%s, in a host and in a Maelstrom node',
  async (name) => {
    const path = compile('cc', `compared/${name}.c`);
    const expected = await nativeOutput(path);
    expect((await simulatedOutput(path)).replace(/^capcheck: .*\n/gm, '')).toBe(expected);
    const node = new SteppedProcess(openSupervisorEngine({ path, args: [] }));
    expect(node.run(({ elapsedMicros }) => elapsedMicros > 10e6).stdout).toBe(expected);
  },
);

test('files, on the disk and in the folder of the test', async () => {
  const path = compile('cc', 'compared/files.c');
  const expected = await nativeOutput(path);
  for (const folder of ['/tmp', '.']) expect(await simulatedOutput(path, folder)).toBe(expected);
});

test('/proc', async () => {
  const path = compile('cc', 'compared/proc.c');
  expect(await simulatedOutput(path)).toBe(await nativeOutput(path));
});

test('threads that spin, and processes that wait for signals and locks', async (context) => {
  requireTools(context, 'c++');
  const path = compile('c++', 'threads.cc');
  const withoutChance = (output: string): string => output.replace(/(counted|drew) \d+/g, '$1');
  expect(withoutChance(await simulatedOutput(path))).toBe(withoutChance(await nativeOutput(path)));
});

test.for(['test_posix', 'test_epoll', 'test_time'])("CPython's %s", async (name, { skip }) => {
  const hasTests = spawnSync('/usr/bin/python3', ['-c', 'import test.test_epoll']).status === 0;
  skip(!hasTests, "needs the system's Python with its tests");
  const options = { tests: /./, isFresh: false };
  const { failures, stale } = await compareModule(`cpython/${name}`, cpython.open(name, '/usr'), options);
  expect([...failures.filter(({ reason }) => reason === undefined), ...stale]).toEqual([]);
});
