// Runners that test nothing, change, or break the contract of `Runner` must not pass.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { fullOnly } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const PRELUDE = `
import { defineSystem, historyFrom, workloads } from 'capcheck';
const call = (f, value) => [{ process: 0, type: 'invoke', f, value: f === 'read' ? null : value }, { process: 0, type: 'ok', f, value }];
const perform = (operations, last = null) => operations.flatMap(({ f, value }) => call(f, f === 'read' ? last : (last = value)));
const reading = ({ operations }, value) => ({ history: historyFrom([...perform(operations), ...call('write', 1), ...call('read', value)]) });
const define = (name, run, more) =>
  defineSystem({ name, workload: workloads.register(), runner: { replay: 'exact', supports: () => 'no faults', run, ...more } });
`;

/** Writes a module with these exports, and returns a function that runs it. */
function project(exports: string): (flags: string, env?: NodeJS.ProcessEnv) => Promise<Finished> {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'test.mjs'), PRELUDE + exports);
  const common = ['run', 'test.mjs', '--faults', 'none', '--workers', '1'];
  return (flags, env = {}) => runBuiltCli([...common, ...flags.split(' ')], { cwd, env });
}

test('a system that holds does not hide one that tested nothing', async () => {
  const run = project(`export const good = define('good', (plan) => reading(plan, 1));
    export const idle = define('idle', () => ({ history: historyFrom(call('read', null)) }));`);
  expect(await run('--seed 1 --variant good')).toMatchObject({ code: 0 });
  const { code, out } = await run('--seed 1 --json');
  expect([code, JSON.parse(out)]).toMatchObject([2, { verdict: 'vacuous' }]);
});

test('a system for which --max-time leaves no run makes the result unknown', async () => {
  // Each run outlasts the limit, and there are more systems than runs that begin together.
  const run = project(`const slow = (plan) => new Promise((resolve) => setTimeout(() => resolve(reading(plan, 1)), 60));
    export const systems = Array.from({ length: 60 }, (_, i) => define('system-' + i, slow));`);
  const { code, out } = await run('--seed 1 --max-time 50ms --json');
  const incomplete = expect.stringMatching(/^no time was left for .*system-59$/);
  expect([code, JSON.parse(out)]).toMatchObject([2, { verdict: 'unknown', incomplete }]);
});

test('a runner that drops or changes planned operations does not pass', async () => {
  const run = project(`export const systems = Object.entries({
    'no-final': (all) => all.filter(({ phase }) => phase !== 'final'),
    sorted: (all) => all.toSorted((a, b) => b.f.localeCompare(a.f)),
    'one-value': (all) => all.map(({ f }) => ({ f, value: 1 })),
  }).map(([name, edit]) => define(name, (plan) => ({ history: historyFrom(perform(edit(plan.operations))) })));`);
  const { code, out } = await run('--seed 1');
  expect([code, out.match(/the runner did not perform/g)?.length]).toEqual([2, 3]);
});

test.each([
  ['--ops 4', /^shrunk to 0 faults and 2 operations/m, 2],
  ['--ops 200', /to continue: npx capcheck shrink \S+shrunk\.json/, 40],
])('run %s shrinks within its budget, and repeats only the plan of the page', async (flags, outcome, needed) => {
  const run = project(`export default define('store', (plan) => {
    console.error('plan', JSON.stringify([plan.operations, plan.topology]));
    return reading(plan, plan.operations.length >= ${needed} ? -1 : 1);
  }, { capabilities: { mayDiverge: true, isSlow: true } });`);
  const { out, err } = await run(`--seed 1 ${flags}`);
  const plans = err.match(/^plan .*/gm)!;
  expect([out, plans.length - new Set(plans).size]).toEqual([expect.stringMatching(outcome), 1]);
});

test.each([true, ...fullOnly([false])])(
  'no run starts after --max-time, but a failure keeps its case (mayDiverge: %s)',
  async (mayDiverge) => {
    // The run blocks the event loop, as a simulation does.
    const run = project(`export default define('store', (plan) => {
    console.error('run begins');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
    return reading(plan, 2);
  }, { capabilities: { mayDiverge: ${mayDiverge} } });`);
    const { code, out, err } = await run('--max-time 1s');
    expect([code, err.match(/run begins/g)]).toEqual([1, ['run begins']]);
    expect(out).toContain('replay reports/cases/store-none-1.json');
  },
);

test('--resume refuses results if a change that the code version misses gives other runs', async () => {
  const run = project("export default define('store', (plan) => reading(plan, Number(process.env.READ)));");
  expect(await run('--seeds 1..2 --resume', { READ: '1' })).toMatchObject({ code: 0 });
  expect(await run('--seeds 1..2 --resume', { READ: '1' })).toMatchObject({ code: 0 });
  expect(await run('--seeds 1..2 --resume', { READ: '2' })).toMatchObject({
    code: 254,
    err: expect.stringContaining('is out of date: seed 1 of store now produces a different run'),
  });
});

test.each([
  [
    "(plan) => reading(plan, 1), { tryOut: async () => { throw new Error('late'); } }",
    '--seed 1',
    'it must be synchronous',
  ],
  ['(plan) => reading(plan, 1)', '--seed 1 --log-net-send', '--log-net-send applies only to simulated runs'],
  ...fullOnly([
    ["(plan) => ({ ...reading(plan, 1), ending: { type: 'done' } })", '--seed 1', 'returned an invalid ending'],
    ['() => undefined', '--seed 1', 'must return { history }'],
  ]),
] as const)('the runner %s with %s is refused', async (runner, flags, message) => {
  const finished = await project(`export default define('store', ${runner});`)(flags);
  expect(finished).toMatchObject({ code: 254, err: expect.stringContaining(message) });
});
