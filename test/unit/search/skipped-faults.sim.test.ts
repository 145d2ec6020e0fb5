import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { scoreRuns } from '../../../src/claims/scorecard.ts';
import type { History } from '../../../src/history/history.ts';
import { LIVE_REPORTERS } from '../../../src/live-search/live-reporters.ts';
import { scoreOf } from '../../../src/live-search/live-result.ts';
import { plannerOf } from '../../../src/live-search/run-live-test.ts';
import { runSeeds } from '../../../src/live-search/run-plans.ts';
import { LIVE_ONLY_KINDS } from '../../../src/live/fault-kinds.ts';
import { type FaultKind, FAULTS } from '../../../src/nemesis/faults/catalogue.ts';
import type { Scenario, Step } from '../../../src/nemesis/scenario.generated.ts';
import type { Engine } from '../../../src/program/engines/engine.ts';
import { drawPlan, type DrawOptions } from '../../../src/search/draw-plan.ts';
import { runPlan } from '../../../src/search/run-plan.ts';
import { NO_FAULT, withSkippedFaults } from '../../../src/search/skipped-faults.ts';
import { completeTest } from '../../../src/service/harness/define-test.ts';
import { describeSystem } from '../../../src/service/harness/system-of.ts';
import type { TestDefinition } from '../../../src/service/harness/test-definition.ts';
import { node } from '../../../src/service/node.ts';
import { defineSystem } from '../../../src/system/define-system.ts';
import type { System } from '../../../src/system/system.ts';
import { counter } from '../../../src/workloads/catalogue/objects.ts';
import { COUNTER_TEST, fakeSession } from '../../helpers/live/fake-runner.ts';
import { REGISTER } from '../../helpers/register-system.ts';
import { fakeProgram } from '../program/fake-program.ts';

const KINDS = FAULTS.map(({ kind }) => kind);

type Subject = readonly [System, Omit<DrawOptions, 'seed'>];

function model(kinds: readonly FaultKind[]): Subject {
  const presets = [{ name: 'requested', kinds }];
  return [defineSystem({ ...REGISTER.definition, presets }), { preset: 'requested', operations: 40 }];
}

function scenarioOf(fault: FaultKind, first: Partial<Step> = {}, ...others: readonly Partial<Step>[]): Scenario {
  const stepOf = (change: Partial<Step>): Step => ({ at: '1s', for: '500ms', fault, target: 'node', ...change });
  const steps: Scenario['steps'] = [stepOf(first), ...others.map(stepOf)];
  return { format: 'capcheck-scenario/1', name: 'one-fault', description: 'One kind of fault.', steps };
}

const scripted = (...args: Parameters<typeof scenarioOf>): Subject => [
  REGISTER,
  { preset: 'none', scenario: scenarioOf(...args), operations: 40 },
];

function program(kind: FaultKind, engine: Engine['name'], nodes: string): Subject {
  const { system } = fakeProgram((process, message) => process.reply(message), { nodes }, engine);
  return [system, { preset: 'none', scenario: scenarioOf(kind), operations: 20 }];
}

/** The faults of a test of services, on nodes that do nothing. The e2e tier runs real services. */
function service(
  faults: NonNullable<TestDefinition['faults']>,
  isStore: boolean,
  { count = 2, writes = false } = {},
): Subject {
  const nodes = { api: { ...node('none.js', { count }), ...(isStore && { isStore }) } };
  const system = describeSystem(completeTest({ nodes, workload: counter(), faults, client: () => ({}) }, 'shop.ts'));
  const holds = { ...counter().guarantees[0]!, check: () => ({ verdict: 'holds', exercised: {} }) as const };
  const build: System['build'] = (simulation, { topology }) => {
    for (const server of topology.servers)
      simulation.addNode(server.name, server, 'server', (host) => {
        if (writes) host.append('log', 1);
        return { receive() {} };
      });
  };
  return [{ ...system, build, claim: { ...system.claim, guarantees: [holds] } }, { ...system.defaults }];
}

function runAll([system, options]: Subject) {
  const runs = [1, 2, 3].map((seed) =>
    withSkippedFaults(system, runPlan(system, drawPlan(system, { ...options, seed }))),
  );
  return { score: scoreRuns(runs.map(({ result }) => result)), histories: runs.map(({ run }) => run.history) };
}

const hasStarted = (history: History, kind: string): boolean =>
  history.nemesis().some(({ f }) => f === `start-${kind}`);

describe.each<[string, (kind: FaultKind) => Subject]>([
  ['a model under a preset', (kind) => model([kind])],
  ['a model under a scenario', (kind) => scripted(kind)],
  ['services', (kind) => service([kind], false)],
  ['stores', (kind) => service([kind], true)],
  ['a program', (kind) => program(kind, 'wasi', 'n0,n1,n2')],
  ['a program in real time on one node', (kind) => program(kind, 'real-time', 'n0')],
])('%s', (_, subjectOf) => {
  test.each(KINDS)('has the fault %s, or names it as skipped and does not hold', (kind) => {
    const { score, histories } = runAll(subjectOf(kind));
    const hasOccurred = score.skippedFaults === undefined && histories.some((history) => hasStarted(history, kind));
    const isSkipped = score.skippedFaults?.[0]?.kind === kind && score.verdict !== 'holds';
    expect(hasOccurred).toBe(!isSkipped);
  });
});

test.each<[string, RegExp, Subject]>([
  ...LIVE_ONLY_KINDS.map((kind): [string, RegExp, Subject] => [kind, /only `capcheck live`/, service([kind], false)]),
  ['crash', /no server is a possible target/, service(['crash'], true)],
  ['hot-key', /only models/, service(['hot-key'], false)],
  ['leader-transfer', /no server transferred/, service(['leader-transfer'], false)],
  ...(['slow-disk', 'stalled-disk', 'full-disk', 'hung-disk', 'disk-loss', 'read-error'] as const).map(
    (kind): [string, RegExp, Subject] => [kind, /no target wrote/, service([kind], false)],
  ),
  ['stalled-disk', /no target waited for a sync/, service(['stalled-disk'], false, { writes: true })],
  ['reset', /no message was in flight/, service(['reset'], false)],
  ['partition', /a single server has no links/, service(['partition'], false, { count: 1 })],
  ['delay', /not in the fault model of register/, model(['delay'])],
  ['clock-jump', /machine's clock/, program('clock-jump', 'real-time', 'n0,n1')],
  ['bit-rot', /no disk/, program('bit-rot', 'supervisor', 'n0,n1')],
  ['partition', /single node/, program('partition', 'wasi', 'n0')],
])('%s alone is skipped with the reason %s, and the runs are vacuous', (kind, reason, subject) => {
  const { score } = runAll(subject);
  expect(score.skippedFaults).toEqual([{ kind, reason: expect.stringMatching(reason) }]);
  expect(score.verdict).toBe('vacuous');
  expect(score.guarantees[0]!.reason).toBe(NO_FAULT);
});

test('runs in which only some faults are skipped name them, and hold', () => {
  const { score } = runAll(model(['crash', 'delay']));
  expect(score).toMatchObject({ verdict: 'holds', skippedFaults: [{ kind: 'delay' }] });
});

test.each(['disk-loss', 'read-error', 'full-disk'] as const)('%s occurs on a service that writes', (kind) => {
  const { score } = runAll(service([kind], false, { writes: true }));
  expect([score.verdict, score.skippedFaults]).toEqual(['holds', undefined]);
});

test.each<[FaultKind, Partial<Step>, RegExp]>([
  ['partition', { for: '0s' }, /"for": must be longer/],
  ['loss', { with: { perMillion: 0 } }, /perMillion must not be 0/],
  ['delay', { with: { micros: 0 } }, /micros must not be 0/],
  ['clock-jump', { with: { amount: 0 } }, /amount must not be 0/],
  ['loss', { target: 'primaries' }, /cannot be aimed at the primaries/],
])('a step of %s with %j is refused', (kind, change, message) => {
  expect(() => runAll(scripted(kind, change))).toThrow(message);
});

test('a step that finds no primary is skipped, or noted if another step of its kind occurs', () => {
  const [system] = service(['crash'], false);
  const scoreOfSteps = (...steps: Partial<Step>[]) => runAll([system, scripted('crash', ...steps)[1]]).score;
  expect(scoreOfSteps({ target: 'primaries' })).toMatchObject({
    verdict: 'vacuous',
    skippedFaults: [{ kind: 'crash', reason: expect.stringContaining('no server was a primary') }],
  });
  expect(scoreOfSteps({ target: 'primaries' }, { at: '2s' })).toMatchObject({
    verdict: 'holds',
    caveats: [expect.stringContaining('step 1 (crash): no server was a primary')],
  });
});

test('a --nemesis whose partitions cut no link tests nothing', () => {
  const flags = { nemesis: 'bridge', nemesisInterval: 1, nodes: 'n0,n1' };
  const { system } = fakeProgram((process, message) => process.reply(message), flags);
  const { score } = runAll([system, { ...system.defaults }]);
  expect(score).toMatchObject({
    verdict: 'vacuous',
    skippedFaults: [{ kind: 'partition', reason: expect.stringContaining('no link') }],
  });
});

test('a live result names the faults that only the simulation has, and those that do not fit into the run', async () => {
  const session = fakeSession({}, { ...COUNTER_TEST, faults: ['crash', 'pause', 'bit-rot'] });
  const result = await runSeeds(session, { first: 1, last: 1 }, plannerOf(session, { durationMillis: 4_000 }));
  const [injected] = result.runs[0]!.faults;
  expect(scoreOf(result).skippedFaults).toEqual([
    { kind: 'bit-rot', reason: 'only the simulation has it' },
    { kind: injected!.kind === 'crash' ? 'pause' : 'crash', reason: expect.stringContaining('too short') },
  ]);
  const page = readFileSync(result.runs[0]!.page!, 'utf8');
  for (const text of [page, ...Object.values(LIVE_REPORTERS).map((report) => report(result))])
    expect(text).toContain('only the simulation has it');
});
