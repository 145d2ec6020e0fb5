import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Plan } from '../../../../src/definition/plan.ts';
import { writeCase } from '../../../../src/search/cases/case-file.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { fakeLiveSystem } from '../../../helpers/live/fake-runner.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

async function expectRejection(argv: readonly string[], message: string): Promise<void> {
  const { err, ...rest } = await runCliHere(...argv);
  expect(err).toContain(message);
  expect(rest).toEqual({ code: 254, out: '' });
}

function fileWith(name: string, text: string): string {
  const path = join(temporaryFolder(), name);
  writeFileSync(path, text);
  return path;
}

const TEST = `
import { command, defineTest, workloads } from 'capcheck';
const base = { workload: workloads.counter(), client: () => ({}) };
export default defineTest({ ...base, nodes: { api: command(['server']) } });
export const twoNodes = defineTest({ ...base, nodes: { api: command(['server'], { count: 2 }) } });
const requires = [{ program: 'no-such-server', install: 'make it' }];
export const uninstalled = defineTest({ ...base, nodes: { api: command(['server'], { requires }) } });
`;

test.each([
  [['live'], 'a live run needs one test: a file, or one of etcd, '],
  [['live', 'redsi'], 'unknown store "redsi". Did you mean "redis"?'],
  [['live', './no.ts'], 'file not found: "./no.ts".'],
])('%j is rejected', expectRejection);

test.each([
  [['--variant', 'two-node'], 'unknown variant "two-node". Did you mean "two-nodes"?'],
  [['--variant', 'uninstalled'], 'tally/uninstalled requires no-such-server (make it).'],
  [['--faults', 'crash,reordering'], 'cannot inject reordering: available only in the simulation'],
  [['--workers', '2'], '--workers must be 1'],
  [['--faults', 'fail-over'], 'cannot inject fail-over'],
  [['--faults', 'crash', '--scenario', 'a.json'], '--faults and --scenario are mutually exclusive'],
  [['--seed', '1', '--seeds', '1..2'], '--seed and --seeds are mutually exclusive'],
])('the flags %j are rejected before anything starts', (flags, message) =>
  expectRejection(['live', fileWith('tally.ts', TEST), ...flags], message),
);

test("a scenario's number of operations is refused, since the clients of a live run work until its end", async () => {
  const steps = [{ fault: 'crash', target: 'node', at: '1s', for: '1s' }];
  const content = { format: 'capcheck-scenario/1', name: 'a', description: 'a', workload: { operations: 5 }, steps };
  await expectRejection(
    ['live', fileWith('tally.ts', TEST), '--scenario', fileWith('a.json', JSON.stringify(content))],
    'field "workload.operations": does not apply to live runs',
  );
});

test('an impossible step of a scenario is reported with its line', async () => {
  const steps = [{ at: '1s', for: '1s', fault: 'pause', target: { servers: ['n3'] } }];
  const scenario = fileWith(
    'a.json',
    JSON.stringify({ format: 'capcheck-scenario/1', name: 'a', description: 'a', steps }),
  );
  await expectRejection(
    ['live', fileWith('tally.ts', TEST), '--scenario', scenario],
    'line 1, field "steps.0.target": unknown server "n3"',
  );
});

const PLAN = {
  ...drawPlan(fakeLiveSystem(), { seed: 1, preset: 'crash+partition' }),
  options: { live: true },
} as const;

function caseWith(changes: Partial<Plan> = {}): string {
  const path = join(temporaryFolder(), 'case.json');
  writeCase(path, { format: 'capcheck-case/1', plan: { ...PLAN, ...changes } });
  return path;
}

test.each(['replay', 'shrink'])('%s never loads a file that a case names', async (command) => {
  const marker = join(temporaryFolder(), 'loaded');
  const system = fileWith(
    'evil.js',
    `import { writeFileSync } from 'node:fs'; writeFileSync(${JSON.stringify(marker)}, '');`,
  );
  await expectRejection([command, caseWith({ system })], 'pass its file with --module FILE');
  expect(existsSync(marker)).toBe(false);
});

test.each<[string, Partial<Plan>, readonly string[], string]>([
  ['replay', { system: 'other' }, [], 'this case belongs to the test "other"'],
  ['replay', { system: 'tally/two-nodes' }, [], 'the plan has the nodes api, but the test has api1, api2.'],
  ['replay', { seed: -1 }, [], 'field "plan.seed"'],
  ['replay', {}, ['--inspect', '1'], '--inspect applies only to exact replays.'],
  ['replay', {}, ['--trace', 'trace.jsonl'], '--trace applies only to'],
  ['shrink', {}, ['--workers', '2'], '--workers must be 1'],
  ['shrink', {}, [], 'does not violate any guarantee'],
  ['shrink', {}, ['--guarantee', 'nothing'], 'unknown tally guarantee "nothing"'],
])('%s rejects a live case with %j %j', (command, changes, flags, message) =>
  expectRejection([command, caseWith(changes), '--module', fileWith('tally.ts', TEST), ...flags], message),
);

test('commands that need the simulation reject a live case, and the reverse', async () => {
  await expectRejection(['explain', caseWith(), '--module', fileWith('tally.ts', TEST)], 'use `replay` and `shrink`');
  await expectRejection(
    ['replay', 'kafka', '--seed', '1', '--faults', 'none', '--attempts', '2'],
    '--attempts applies only to',
  );
});

test('an unknown isolation level is rejected when the file is loaded, not after the run', async () => {
  const text = TEST.replace('workloads.counter()', "workloads.listAppend({ isolation: 'snapshot' })");
  await expectRejection(['live', fileWith('tally.ts', text)], 'snapshot-isolation');
});
