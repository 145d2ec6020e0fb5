import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { FaultField } from '../../src/nemesis/draw-fault.ts';
import { drawFaults } from '../../src/nemesis/draw-faults.ts';
import { drawOutsideFault } from '../../src/nemesis/draw-outside-fault.ts';
import type { FaultModel } from '../../src/nemesis/fault-model.ts';
import type { Fault, FaultKind } from '../../src/nemesis/faults/catalogue.ts';
import { type Preset, PRESETS } from '../../src/nemesis/preset.ts';
import { Random } from '../../src/workloads/random.ts';
import { presetNamed } from '../helpers/bundled.ts';
import { scaled } from '../helpers/scale.ts';
import { topologyOf } from '../helpers/topology.ts';

const KINDS = presetNamed('everything').kinds;
const HEAL_MICROS = 20_000_000;

const anyFaultModel: fc.Arbitrary<FaultModel> = fc.record({
  faults: fc.subarray([...KINDS]),
  clockOffsetMicros: fc.nat({ max: 10_000 }),
  clockDriftPpm: fc.nat({ max: 500 }),
  disksLost: fc.nat({ max: 3 }),
  settleMicros: fc.nat({ max: 5_000_000 }),
});

const anyDraw = fc
  .record({
    faultModel: anyFaultModel,
    preset: fc.constantFrom(...PRESETS),
    servers: fc.integer({ min: 3, max: 7 }),
    seed: fc.nat(),
  })
  .filter(({ faultModel, preset }) => preset.name !== 'ambush' || faultModel.faults.includes('crash'));

function fieldOf(faultModel: FaultModel, servers: number, preset?: Preset): FaultField {
  const topology = topologyOf(servers);
  const names = topology.servers.map(({ name }) => name);
  // Clock faults hit the first two servers only, as they would time masters.
  const targetsOf = (kind: FaultKind): readonly string[] => (kind.startsWith('clock') ? names.slice(0, 2) : names);
  return { faultModel, topology, healMicros: HEAL_MICROS, targetsOf, emitsEvents: preset !== undefined };
}

const EVERYTHING: FaultModel = {
  faults: KINDS,
  clockOffsetMicros: 1_000,
  clockDriftPpm: 200,
  disksLost: 1,
  settleMicros: 1_000_000,
};

function drawn(seed: number, faultModel = EVERYTHING): readonly Fault[] {
  return drawFaults(new Random(`${seed}`), presetNamed('everything'), fieldOf(faultModel, 5)).faults;
}

describe('drawFaults', () => {
  test('keeps to the preset and the fault model', async () => {
    await fc.assert(
      fc.property(anyDraw, ({ faultModel, preset, servers, seed }) => {
        const field = fieldOf(faultModel, servers, preset);
        const { faults, healMicros = HEAL_MICROS } = drawFaults(new Random(`${seed}`), preset, field, seed);
        for (const fault of faults) {
          expect(faultModel.faults).toContain(fault.kind);
          expect([...preset.kinds, ...preset.rareKinds, ...(preset.lasting?.outages ?? [])]).toContain(fault.kind);
          expect(fault.atMicros).toBeGreaterThanOrEqual(preset.isOpen ? 0 : 1);
          expect(fault.atMicros).toBeLessThan(healMicros);
          expect(fault.durationMicros).toBeGreaterThan(0);
          if ('targets' in fault && fault.targets !== 'primaries') {
            expect(fault.targets.length).toBeGreaterThan(0);
            expect(field.targetsOf(fault.kind)).toEqual(expect.arrayContaining([...fault.targets]));
          }
          if (fault.kind === 'clock-drift')
            expect(Math.abs(fault.amount)).toBeLessThanOrEqual(faultModel.clockDriftPpm);
          if ('perMillion' in fault) expect(fault.perMillion).toBeLessThanOrEqual(1_000_000);
        }
        expect(new Set(faults.map(({ id }) => id)).size).toBe(faults.length);
      }),
      { numRuns: scaled(300) },
    );
  });

  test("no clock ever exceeds the fault model's bound, however faults add up", async () => {
    await fc.assert(
      fc.property(anyDraw, ({ faultModel, preset, servers, seed }) => {
        const faults = drawFaults(new Random(`${seed}`), preset, fieldOf(faultModel, servers, preset), seed).faults;
        const shifts = faults.flatMap((fault) => {
          if (fault.kind !== 'clock-offset' && fault.kind !== 'clock-jump') return [];
          const begin = { micros: fault.atMicros, targets: fault.targets, by: fault.amount };
          const end = { micros: fault.atMicros + fault.durationMicros, targets: fault.targets, by: -fault.amount };
          return fault.kind === 'clock-jump' ? [begin] : [begin, end];
        });
        const off = new Map<string, number>();
        for (const { targets, by } of shifts.sort((a, b) => a.micros - b.micros))
          for (const name of targets) {
            off.set(name, (off.get(name) ?? 0) + by);
            expect(Math.abs(off.get(name) ?? 0)).toBeLessThanOrEqual(faultModel.clockOffsetMicros);
          }
      }),
      { numRuns: scaled(300) },
    );
  });

  test('lost disks are few, one at a time, and far from every other fault', async () => {
    await fc.assert(
      fc.property(anyDraw, ({ faultModel, preset, servers, seed }) => {
        const faults = drawFaults(new Random(`${seed}`), preset, fieldOf(faultModel, servers, preset), seed).faults;
        const losses = faults.filter(({ kind }) => kind === 'disk-loss');
        expect(losses.length).toBeLessThanOrEqual(faultModel.disksLost);
        for (const loss of losses) {
          expect(loss).toHaveProperty('targets.length', 1);
          for (const other of faults) {
            if (other === loss) continue;
            const [first, second] = other.atMicros < loss.atMicros ? [other, loss] : [loss, other];
            expect(second.atMicros - first.atMicros - first.durationMicros).toBeGreaterThan(faultModel.settleMicros);
          }
        }
      }),
      { numRuns: scaled(300) },
    );
  });

  test('equal seeds draw equal faults, and different seeds different ones', () => {
    expect(drawn(1)).toEqual(drawn(1));
    expect(drawn(2)).not.toEqual(drawn(1));
  });

  test('swarm: each kind is there in about half of the runs, and any two together in about a quarter', () => {
    // Without lost disks, near which other faults are left out.
    const kinds = KINDS.filter((kind) => kind !== 'disk-loss');
    const faultModel = { ...EVERYTHING, faults: kinds };
    const runs = Array.from({ length: 400 }, (_, seed) => new Set(drawn(seed, faultModel).map(({ kind }) => kind)));
    const share = (...wanted: FaultKind[]): number =>
      runs.filter((run) => wanted.every((kind) => run.has(kind))).length / runs.length;
    for (const kind of kinds) {
      expect(share(kind), kind).toBeGreaterThan(0.4);
      expect(share(kind), kind).toBeLessThan(0.6);
      for (const other of kinds)
        if (other !== kind) {
          expect(share(kind, other), `${kind} and ${other}`).toBeGreaterThan(0.12);
          expect(share(kind, other), `${kind} and ${other}`).toBeLessThan(0.38);
        }
    }
  });

  test('where regions are quorums, some runs have all faults in one region, and the others have them everywhere', () => {
    const field = fieldOf(EVERYTHING, 6);
    const servers = field.topology.servers.map((server) => ({ ...server, quorum: server.region }));
    const regionOf = (name: string): string | undefined => servers.find((server) => server.name === name)?.region;
    const runs = Array.from({ length: 200 }, (_, seed) => {
      const topology = { ...field.topology, servers };
      const faults = drawFaults(new Random(`${seed}`), presetNamed('everything'), { ...field, topology }, seed).faults;
      const names = faults.flatMap((fault) => {
        if (fault.kind === 'partition') {
          // Cuts between regions affect neither of them.
          const split = Object.entries(fault.grudge).filter(([to, from]) =>
            from.some((one) => regionOf(one) === regionOf(to)),
          );
          return Object.keys(fault.grudge).length === 0 ? ['s1', 's3'] : split.map(([to]) => to);
        }
        return 'targets' in fault ? (fault.targets === 'primaries' ? ['s1', 's3'] : fault.targets) : [];
      });
      return [...new Set(names.map(regionOf))].join();
    });
    const shareOf = (...regions: readonly string[]): number =>
      runs.filter((run) => regions.includes(run)).length / runs.length;
    expect(shareOf('eu')).toBeGreaterThan(0.05);
    expect(shareOf('us')).toBeGreaterThan(0.05);
    expect(shareOf('eu', 'us')).toBeLessThan(0.6);
  });

  test('the faults of one kind do not depend on which other kinds the fault model allows', () => {
    const only = (faults: readonly Fault[]): unknown[] =>
      faults.flatMap((fault) => (fault.kind === 'pause' ? [{ ...fault, id: 0 }] : []));
    const all = { ...EVERYTHING, faults: ['pause', 'crash', 'loss'] as const };
    const gameday = { ...presetNamed('gameday'), schedule: 'independent' };
    const drawFor = (faultModel: FaultModel): unknown[] =>
      only(drawFaults(new Random('5'), gameday, fieldOf(faultModel, 5)).faults);
    expect(drawFor(all).length).toBeGreaterThan(0);
    expect(drawFor({ ...all, faults: ['pause'] })).toEqual(drawFor(all));
  });
});

describe('drawOutsideFault', () => {
  const past = { name: 'past', description: '', breaks: 'convergence' } as const;

  test('sets clocks off by more than half of the amount, either way, again and again', () => {
    const step = { ...past, kind: 'clock-jump', amount: 50_000 } as const;
    const field = fieldOf(EVERYTHING, 5);
    const jumps = drawOutsideFault(new Random('1'), step, field).flatMap((fault) =>
      fault.kind === 'clock-jump' ? [fault] : [],
    );
    expect(jumps).toHaveLength(HEAL_MICROS / 1_000_000);
    for (const { amount, targets, atMicros } of jumps) {
      expect(Math.abs(amount)).toBeGreaterThanOrEqual(25_000);
      expect(Math.abs(amount)).toBeLessThanOrEqual(50_000);
      expect(field.targetsOf('clock-jump')).toEqual(expect.arrayContaining([...targets]));
      expect(atMicros).toBeLessThan(HEAL_MICROS);
    }
    expect(new Set(jumps.map(({ amount }) => Math.sign(amount)))).toEqual(new Set([-1, 1]));
  });

  test('loses the given number of disks at once', () => {
    const step = { ...past, kind: 'disk-loss', amount: 3 } as const;
    const faults = drawOutsideFault(new Random('1'), step, fieldOf(EVERYTHING, 5));
    expect(faults).toHaveLength(1);
    expect(faults[0]).toHaveProperty('targets.length', 3);
  });

  test('rejects an unsupported kind', () => {
    const step = { ...past, kind: 'loss', amount: 1 } as const;
    expect(() => drawOutsideFault(new Random('1'), step, fieldOf(EVERYTHING, 5))).toThrow(
      'cannot generate a run outside the fault model for loss',
    );
  });
});
