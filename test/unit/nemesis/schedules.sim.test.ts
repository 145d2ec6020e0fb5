import { describe, expect, test } from 'vitest';
import { defineSystem, workloads } from '../../../src/api/index.ts';
import { addClients } from '../../../src/api/unstable/simulation.ts';
import { SYNOD } from '../../../src/models/synod/system.ts';
import { resolveFaults } from '../../../src/nemesis/fault-names.ts';
import { SCHEDULE_NAMES } from '../../../src/nemesis/schedules/catalogue.ts';
import { drawPlan } from '../../../src/search/plans/draw-plan.ts';
import { simulate, simulatePlan } from '../../../src/search/plans/run-plan.ts';
import { shrinkPlan } from '../../../src/search/shrink/shrink-plan.ts';
import { signatureOf } from '../../../src/search/shrink/signature.ts';
import { systemNamed, SYSTEMS } from '../../helpers/bundled.ts';
import { runCliHere } from '../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

const SECOND = 1_000_000;
const ROUND = Array.from({ length: 20 }, (_, i) => i + 1);

describe.each(SYSTEMS)('the schedules of $name', (system) => {
  const plans = ROUND.map((seed) => drawPlan(system, { seed, operations: 10 }));

  test('include each common choice in twenty seeds', () => {
    const names = plans.flatMap(({ schedule }) => schedule!.split('+'));
    expect(names).toEqual(expect.arrayContaining(['mixed', 'at-events', 'chains', 'read-periods', 'lasting']));
  });

  test('are selected by the names that plans record', () => {
    for (const plan of plans.filter(({ schedule }) => !schedule!.includes('one-region'))) {
      const selected = drawPlan(system, { seed: plan.seed, operations: 10, preset: plan.schedule! });
      expect({ ...selected, preset: plan.preset }).toEqual(plan);
    }
  });

  test('keep to its fault model', () => {
    for (const { faults, topology, durationMicros = system.phases.healMicros } of plans) {
      expect(new Set(faults.map(({ id }) => id)).size).toBe(faults.length);
      for (const fault of faults) {
        expect(system.claim.faultModel.faults).toContain(fault.kind);
        expect(fault.atMicros).toBeLessThan(durationMicros);
        const isPermanent = fault.id === 800_000;
        if (fault.kind === 'partition' || fault.targets === 'primaries' || isPermanent) continue;
        const eligible = system.faultTargets?.(fault.kind, topology) ?? topology.servers.map(({ name }) => name);
        expect(eligible).toEqual(expect.arrayContaining([...fault.targets]));
      }
    }
  });
});

test('--faults accepts schedules, and only a verbose replay prints them', async () => {
  const argv = ['replay', 'synod', '--seed', '1', '--faults', 'idle,write-storm', '--out', temporaryFolder()];
  expect((await runCliHere(...argv, '--verbose')).out).toMatch(/\nschedule: mixed\+write-storm\S*\+idle\S*\n/);
  expect(await runCliHere(...argv)).toMatchObject({ code: 0, out: expect.not.stringContaining('schedule') });
});

test.each(SCHEDULE_NAMES)('%s is accepted as a fault, and by list', async (name) => {
  expect(resolveFaults([name]).schedule).toBe(name);
  expect((await runCliHere('list', name)).out).toContain(`--faults ${name}`);
});

test.each([
  ['run synod --faults xyzzy', 'split-brain'],
  ['list xyzzy', 'split-brain'],
  ['list', 'split-brain'],
  ['list gameday', 'partition'],
  ['list --help', 'preset'],
  ['run --help', 'preset'],
])('"%s" offers no schedule', async (line, offered) => {
  const { out, err } = await runCliHere(...line.split(' '));
  const words: readonly string[] = (out + err).toLowerCase().match(/[\w-]+/g)!;
  expect(words).toContain(offered);
  expect(words.filter((word) => word.startsWith('schedule') || SCHEDULE_NAMES.includes(word))).toEqual([]);
});

test('servers fail forever only if the fault model or the user says so', () => {
  const hasCore = (system: string, preset: string): boolean =>
    [...ROUND, ...ROUND.map((seed) => seed + 20)].some(
      (seed) => drawPlan(systemNamed(system), { seed, preset, operations: 1 }).core !== undefined,
    );
  expect(hasCore('spanner', 'everything')).toBe(true);
  expect(hasCore('synod', 'crash')).toBe(false);
  expect(hasCore('synod', 'crash+permanent')).toBe(true);
});

test.each(['swarm', 'write-storm', 'failover-storm'])('one-region confines %s', (schedule) => {
  for (const seed of ROUND) {
    const system = systemNamed('dynamodb');
    const plan = drawPlan(system, { seed, preset: `${schedule}+one-region`, operations: 20 });
    if (plan.ambush !== undefined && seed > 3) return;
    const { faults, topology } = plan.ambush === undefined ? plan : simulate(system, plan).plan;
    const regionOf = (name: string) => topology.servers.find((server) => server.name === name)?.region;
    const hit = faults.flatMap((fault) => {
      if (fault.kind !== 'partition') return fault.targets;
      if (['primaries', 'swizzle'].includes(fault.shape)) return 'primaries';
      return Object.keys(fault.grudge).filter((to) =>
        fault.grudge[to]!.some((from) => regionOf(from) === regionOf(to)),
      );
    });
    expect([...new Set(hit.map(regionOf))].join()).toMatch(/^(east|west)$/);
  }
});

test.each([
  ['spanner', 'one-region', 'the schedule "one-region" requires a separate quorum in each region.'],
  ['spanner', 'deployments', 'the schedule "deployments" requires simulated services'],
  ['spanner', 'crash+write-storm', 'one of the faults power-loss'],
  ['spanner', 'chains+idle', 'cannot be combined'],
  ['spanner', 'lasting+permanent', 'cannot be combined'],
  ['spanner', 'bridge+same-targets', 'requires "partition" in place of a shape'],
  ['spanner', 'write-strom', 'unknown fault "write-strom"'],
])('%s refuses --faults %s', (system, preset, message) => {
  expect(() => drawPlan(systemNamed(system), { seed: 1, preset })).toThrow(message);
});

test.each<[object, string]>([
  [{ claim: { ...SYNOD.claim, faultModel: { hasPermanentFault: true } } }, '"hasPermanentFault"'],
  [{ claim: { ...SYNOD.claim, faultModel: { hasPermanentFaults: 'false' } } }, 'must be true or false'],
  [{ presets: [{ name: 'mine', kinds: ['crash'], isSwarm: true }] }, '"isSwarm"'],
  [{ presets: [{ name: 'mine', kinds: ['crash'], schedule: 'swam' }] }, 'Did you mean "swarm"?'],
  [{ presets: [{ name: 'mine', kinds: ['crash'], rotation: 'mix' }] }, 'unknown rotation "mix"'],
  [{ presets: [{ name: 'mine', kinds: ['crash'], rotation: ['swam'] }] }, 'Did you mean "swarm"?'],
])('an invalid definition is refused (%#)', (fields, message) => {
  expect(() => defineSystem({ ...SYNOD.definition, ...fields })).toThrow(message);
});

describe('an idle period', () => {
  /** Its clients all return the same id. They get only a part of the plan, and must still follow its phases. */
  const system = defineSystem({
    name: 'constant',
    workload: {
      ...workloads.uniqueIds(),
      generator: () => ({ next: () => ['generate', null], final: () => [['generate', null]] }),
    },
    build(simulation, { topology, operations }) {
      for (const server of topology.servers)
        simulation.addNode(server.name, server, 'server', () => ({ receive() {} }));
      addClients(simulation, { topology, operations }, (host) => ({
        *perform() {
          yield* host.sleep(1);
          return { type: 'ok', value: 1 };
        },
      }));
    },
  });

  test.each([1, 2, 3, 4])('has no operations, ends with a fault, and postpones the final phase (seed %i)', (seed) => {
    const plan = drawPlan(system, { seed, preset: 'crash+idle' });
    const idleMicros = plan.durationMicros! - 10 * SECOND;
    expect(idleMicros).toBeGreaterThanOrEqual(10 * SECOND);
    const { history } = simulate(system, plan);
    const starts = history.invocations.map(({ invoke }) => invoke.time / 1_000);
    // The operations themselves take a few microseconds.
    const followsIdle = ({ atMicros }: { atMicros: number }): boolean =>
      atMicros >= idleMicros && starts.every((micros) => micros < atMicros - idleMicros + 100 || micros >= atMicros);
    expect(plan.faults.some(followsIdle)).toBe(true);
    const busy = simulate(system, drawPlan(system, { seed, preset: 'crash' })).history.invocations;
    expect(starts).toHaveLength(busy.length);
    expect(starts.at(-1)).toBe(busy.at(-1)!.invoke.time / 1_000 + idleMicros);
  });

  test.each([true, false])('is removed if a failure does not need it (onlyRemoves: %s)', async (onlyRemoves) => {
    const plan = drawPlan(system, { seed: 1, preset: 'crash+idle', operations: 20 });
    const signature = signatureOf(simulatePlan(system, plan).result.claimResult, system, null)!;
    const shrunk = await shrinkPlan(system, plan, { signature, onlyRemoves });
    expect(shrunk?.plan.operations).toHaveLength(2);
    expect(shrunk?.plan.durationMicros).toBeLessThanOrEqual(10 * SECOND);
  });
});
