import { describe, expect, test } from 'vitest';
import { scoreRuns } from '../../../../src/checkers/core/claims/scorecard.ts';
import { MODEL_RUNNER } from '../../../../src/definition/runners/model-runner.ts';
import { defineSystem } from '../../../../src/definition/systems/define-system.ts';
import type { System } from '../../../../src/definition/systems/system.ts';
import { faultIntervals } from '../../../../src/history/fault-intervals.ts';
import { History } from '../../../../src/history/history.ts';
import { definitionOf, type FaultKind, FAULTS } from '../../../../src/nemesis/faults/catalogue.ts';
import type { Scenario, Step } from '../../../../src/nemesis/scenario.generated.ts';
import { type DrawOptions, drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { simulatePlan } from '../../../../src/search/plans/run-plan.ts';
import { accountForFaults, NO_FAULT, withSkippedFaults } from '../../../../src/search/plans/skipped-faults.ts';
import { node } from '../../../../src/services/definition/nodes/node.ts';
import { contentOf } from '../../../../src/services/definition/tests/define-test.ts';
import { asServiceTest, completeTest } from '../../../../src/services/definition/tests/load-test.ts';
import type { TestDefinition } from '../../../../src/services/definition/tests/test-definition.ts';
import type { Engine } from '../../../../src/services/hosts/engine.ts';
import { counter } from '../../../../src/workloads/catalogue/objects.ts';
import { REGISTER } from '../../../helpers/register-system.ts';
import { unstartedSystem } from '../../../helpers/service-test.ts';
import { fakeProgram } from '../../services/maelstrom/fake-program.ts';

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

function programByDefault(kind: FaultKind, engine: Engine['name'], nodes: string): Subject {
  const { system } = fakeProgram((process, message) => process.reply(message), { nodes, nemesis: kind }, engine);
  return [system, { ...system.defaults }];
}

/** The faults of a test of services, on nodes that do nothing. The e2e tier runs real services. */
function service(
  faults: NonNullable<TestDefinition['faults']>,
  isStore: boolean,
  { count = 2, writes = false } = {},
): Subject {
  const nodes = { api: { ...node('none.js', { count }), ...(isStore && { isStore }) } };
  const origin = { file: 'shop.ts', exportName: 'default', overrides: {} };
  const test = completeTest(
    contentOf({ definition: { nodes, workload: counter(), faults, client: () => ({}) } }),
    origin,
  );
  const system = unstartedSystem(asServiceTest(test));
  const holds = { ...counter().guarantees[0]!, check: () => ({ verdict: 'holds', exercised: {} }) as const };
  const build: System['build'] = (simulation, { topology }) => {
    for (const server of topology.servers)
      simulation.addNode(server.name, server, 'server', (host) => {
        if (writes) host.append('log', 1);
        return { receive() {} };
      });
  };
  const runner = { ...system.runner, run: MODEL_RUNNER.run };
  return [{ ...system, runner, build, claim: { ...system.claim, guarantees: [holds] } }, { ...system.defaults }];
}

function runAll([system, options]: Subject) {
  const runs = [1, 2, 3].map((seed) =>
    withSkippedFaults(system, simulatePlan(system, drawPlan(system, { ...options, seed }))),
  );
  return { score: scoreRuns(runs.map(({ result }) => result)), histories: runs.map(({ run }) => run.history) };
}

const hasStarted = (history: History, kind: string): boolean =>
  history.nemesis().some(({ f }) => f === `start-${kind}`);

describe.each<[string, (kind: FaultKind) => Subject]>([
  ['a model under a preset', (kind) => model([kind])],
  ['a model under a scenario', (kind) => scripted(kind)],
  // A single name may be that of a preset.
  ['services', (kind) => service([kind, kind], false)],
  ['stores', (kind) => service([kind, kind], true)],
  ['a program', (kind) => program(kind, 'wasi', 'n0,n1,n2')],
  ['a program in real time on one node', (kind) => program(kind, 'real-time', 'n0')],
])('%s', (_, subjectOf) => {
  test.each(KINDS)('has the fault %s, refuses it, or names it as skipped and does not hold', (kind) => {
    const subject = subjectOf(kind);
    const [system, { scenario }] = subject;
    const support = system.runner.supports(kind);
    if (scenario !== undefined && support !== true) {
      expect(() => runAll(subject)).toThrow(`cannot inject ${kind}: ${support}`);
      return;
    }
    if (scenario !== undefined && (kind.endsWith('-message') || kind === 'early-timeout')) {
      expect(() => runAll(subject)).toThrow(/requires "when"|takes no time/);
      return;
    }
    if (support === true && definitionOf(kind).frequency === 'at-events' && system.measure) {
      expect(() => runAll(subject)).toThrow('not generated at random times');
      return;
    }
    const { score, histories } = runAll(subject);
    const hasOccurred = score.skippedFaults === undefined && histories.some((history) => hasStarted(history, kind));
    const isSkipped = score.skippedFaults?.[0]?.kind === kind && score.verdict !== 'holds';
    expect(hasOccurred).toBe(!isSkipped);
  });
});

test.each<[string, RegExp, Subject]>([
  ['sync-error', /no target synced/, service(['sync-error'], false)],
  ['fail-over', /a role with "promote"/, service(['fail-over'], false)],
  ['crash', /no server is a possible target/, service(['crash'], true)],
  ['hot-key', /only models/, service(['hot-key'], false)],
  ['leader-transfer', /defineFault/, service(['leader-transfer'], false)],
  ['mid-write-power-loss', /no server made a rare/, service(['mid-write-power-loss'], false)],
  ['read-error', /never fail/, service(['read-error'], false)],
  ...(['slow-disk', 'stalled-disk', 'full-disk', 'hung-disk', 'disk-loss', 'bit-rot'] as const).map(
    (kind): [string, RegExp, Subject] => [kind, /no target wrote/, service([kind], false)],
  ),
  ['stalled-disk', /no target waited for a sync/, service(['stalled-disk'], false, { writes: true })],
  ['reset', /no message was in flight/, service(['reset'], false)],
  ['partition', /a single server has no links/, service(['partition'], false, { count: 1 })],
  ['delay', /not in the fault model of register/, model(['delay'])],
  ['clock-jump', /machine's clock/, programByDefault('clock-jump', 'real-time', 'n0,n1')],
  ['bit-rot', /does not simulate a disk/, programByDefault('bit-rot', 'supervisor', 'n0,n1')],
  ['partition', /single node/, programByDefault('partition', 'wasi', 'n0')],
])('%s alone is skipped with the reason %s, and the runs are vacuous', (kind, reason, subject) => {
  const { score } = runAll(subject);
  expect(score.skippedFaults).toEqual([{ kind, reason: expect.stringMatching(reason) }]);
  expect(score.verdict).toBe('vacuous');
  expect(score.guarantees[0]!.reason).toBe(NO_FAULT);
});

test('runs do not hold if their engine lacks one of the default faults, until it is left out', () => {
  const [system, options] = programByDefault('partition,power-loss' as FaultKind, 'real-time', 'n0,n1');
  const { score } = runAll([system, options]);
  expect(score.verdict).toBe('vacuous');
  expect(score.guarantees[0]!.reason).toContain('--faults default,-power-loss');
  expect(runAll([system, { ...options, preset: 'partition' }]).score.verdict).toBe('holds');
});

test('a mix of all faults does not list the kinds that the system never claimed to tolerate', () => {
  const { definition } = REGISTER;
  const faultModel = { ...REGISTER.claim.faultModel, faults: ['crash', 'pause'] } as const;
  const system = defineSystem({ ...definition, claim: { ...definition.claim, faultModel } });
  const plan = { ...drawPlan(system, { preset: 'everything', seed: 1, operations: 10 }), faults: [] };
  const { skipped } = accountForFaults(system, simulatePlan(system, plan).run);
  expect(skipped.map(({ kind }) => kind).sort()).toEqual(['crash', 'pause']);
});

test('runs in which only some faults are skipped name them, and hold', () => {
  const { score } = runAll(model(['crash', 'delay']));
  expect(score).toMatchObject({ verdict: 'holds', skippedFaults: [{ kind: 'delay' }] });
});

test.each(['disk-loss', 'bit-rot', 'full-disk'] as const)('%s occurs on a service that writes', (kind) => {
  const { score } = runAll(service([kind], false, { writes: true }));
  expect([score.verdict, score.skippedFaults]).toEqual(['holds', undefined]);
});

test.each<[FaultKind, Partial<Step>, RegExp]>([
  ['partition', { for: '0s' }, /"for": must be longer/],
  ['loss', { with: { perMillion: 0 } }, /perMillion must not be 0/],
  ['delay', { with: { micros: 0 } }, /micros must not be 0/],
  ['clock-jump', { with: { amount: 0 } }, /amount must not be 0/],
  ['loss', { target: 'primaries' }, /cannot target the primaries/],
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

test('a fault that the runner skipped has the recorded reason, and does not count as injected', () => {
  const [system, options] = scripted('clock-offset');
  const { run } = simulatePlan(system, drawPlan(system, { ...options, seed: 1 }));
  const value = { 'clock-offset': 'the clock is fixed' };
  const history = new History([{ index: 0, time: 0, process: 'nemesis', type: 'info', f: 'skipped', value }]);
  expect(accountForFaults(system, { ...run, history }).skipped).toEqual([
    { kind: 'clock-offset', reason: 'the clock is fixed' },
  ]);
  expect(faultIntervals(history)).toEqual([]);
});

test('a search has not skipped partitions if one of its runs had a partition between servers', () => {
  const [system, options] = scripted('server-partition', { target: { servers: ['s1'] }, others: ['s2'] });
  const { result } = withSkippedFaults(system, simulatePlan(system, drawPlan(system, { ...options, seed: 1 })));
  const skippedFaults = [{ kind: 'partition', reason: 'never chosen' }];
  const without = { seed: 2, claimResult: { ...result.claimResult, impliedFaults: [], skippedFaults } };
  expect(scoreRuns([without]).skippedFaults).toEqual(skippedFaults);
  expect(scoreRuns([without, { seed: 1, claimResult: result.claimResult }]).skippedFaults).toBeUndefined();
});
