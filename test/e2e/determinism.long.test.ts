import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/**
 * Dynamo with an extra node that does something forbidden after one second. It captures what it needs before the run,
 * to bypass the guards.
 */
const LEAKY = `
import { systemNamed } from 'capcheck/unstable/search';
import { systems as bundled } from 'capcheck/systems';
const DYNAMO = systemNamed(bundled, 'dynamo');
const readClock = process.hrtime.bigint;
const draw = Math.random;
const seen = new Set();
const PLACE = { rack: 'r', zone: 'z', region: 'eu' };
const leaky = (name, leak) => ({ ...DYNAMO, name, build(simulation, plan) {
  DYNAMO.build(simulation, plan);
  const run = plan.operations.map(({ thinkMicros }) => thinkMicros).join();
  simulation.addNode('leak', PLACE, 'client', (host) => ({
    start: () => host.spawn('leak', (function* () { yield* host.sleep(1_000_000); leak(host, run); })()),
    receive: () => undefined,
  }));
} });
export const systems = [
  leaky('clock', (host) => host.observe('leaked', String(readClock()))),
  leaky('random', (host) => host.observe('leaked', draw())),
  leaky('iteration', (host, run) => {
    seen.add(run);
    host.observe('leaked', [...seen].indexOf(run));
  }),
  leaky('promise', () => void Promise.resolve()),
];
`;

test('exit 0 for a system that runs the same in two processes', async () => {
  const { code, out } = await runBuiltCli(['determinism', 'dynamo', '--seeds', '1..2', '--ops', '40'], {
    cwd: temporaryFolder(),
  });
  expect(out).toMatch(/^dynamo: 2 of 2 plans ran identically in two processes\n/);
  expect(code).toBe(0);
});

test('also tries every other Node on the PATH, or reports that there is none', async () => {
  const cwd = temporaryFolder();
  const args = ['determinism', 'dynamo', '--seeds', '1', '--ops', '20'];
  const alone = await runBuiltCli(args, { cwd, env: { PATH: cwd } });
  expect(alone.out).toContain(
    `no other Node found on the PATH (node26, node27, node28): tested with ${process.version} only`,
  );
  const other = join(cwd, 'node27');
  symlinkSync(process.execPath, other);
  const { code, out } = await runBuiltCli(args, { cwd, env: { PATH: cwd } });
  expect(code).toBe(0);
  expect(out).toBe(
    `dynamo: 1 of 1 plans ran identically in two processes\n` +
      `dynamo: 1 of 1 plans ran identically in two processes, the second running ${other}\n`,
  );
});

describe('an injected leak: exit 255, and both contexts of the event in which it shows', () => {
  const proveLeaky = async (system: string): Promise<{ code: number | null; out: string }> => {
    const cwd = temporaryFolder();
    writeFileSync(join(cwd, 'leaky.mjs'), LEAKY);
    return runBuiltCli(['determinism', system, '--module', 'leaky.mjs', '--seeds', '5', '--ops', '20'], { cwd });
  };
  const LEAKING = /^1000000 µs {2}leak {2}timeout "leak" at wait 1/;

  test.each([
    ['clock', /"f":"leaked","value":"\d+"/],
    ['random', /"f":"leaked","value":0\.\d+/],
    ['iteration', /"f":"leaked","value":\d/],
  ])('%s', async (system, line) => {
    const { code, out } = await proveLeaky(system);
    expect(code).toBe(255);
    expect(out).toContain(`${system}: 0 of 1 plans ran identically in two processes\n`);
    const { part, event, before, one, other } = readContexts(out);
    expect(event).toBeGreaterThanOrEqual(part[0]);
    expect(event).toBeLessThanOrEqual(part[1]);
    expect(before.at(-1)).toMatch(LEAKING);
    expect(one[0]).toMatch(line);
    expect(other[0]).toMatch(line);
    expect(one[0]).not.toBe(other[0]);
    expect(one).toHaveLength(4);
    expect(other).toHaveLength(4);
  });

  test('promise: it fails in both, and the event that made it is shown', async () => {
    const { code, out } = await proveLeaky('promise');
    expect(code).toBe(255);
    for (const i of [1, 2])
      expect(out).toMatch(new RegExp(`process ${i} failed: 1 promise\\(s\\) created inside a run`));
    const { before, one, other } = readContexts(out);
    expect(before).toHaveLength(6);
    expect(one[0]).toMatch(LEAKING);
    expect(other).toEqual(one);
  });
});

/** The command's output for the event that differs or failed. */
function readContexts(out: string): {
  readonly part: readonly [number, number];
  readonly event: number;
  readonly before: readonly string[];
  readonly one: readonly string[];
  readonly other: readonly string[];
} {
  const [, from, to] = /the digests diverge within events (\d+) to (\d+)/.exec(out) ?? [];
  const event = /(?:first difference|it failed) in event (\d+)/.exec(out)?.[1];
  const side = (margin: string): string[] =>
    [...out.matchAll(new RegExp(`^ ${margin} {2}\\d+ {2}(.*)$`, 'gm'))].map(([, text = '']) => text);
  return {
    part: [Number(from), Number(to)],
    event: Number(event),
    before: side(' '),
    one: side('1'),
    other: side('2'),
  };
}
