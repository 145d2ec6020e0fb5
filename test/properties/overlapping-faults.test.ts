import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { drawFault, type FaultField } from '../../src/nemesis/draw-fault.ts';
import type { Fault, FaultKind } from '../../src/nemesis/faults/catalogue.ts';
import { Random } from '../../src/workloads/random.ts';
import { type Field, fieldUnder, stateOf } from '../helpers/nemesis.ts';
import { topologyOf } from '../helpers/topology.ts';
import { presetNamed } from '../helpers/bundled.ts';
import { scaled } from '../helpers/scale.ts';

const { kinds, rareKinds } = presetNamed('everything');
/** The effect of these on a clock is permanent by design: only its time service corrects it. */
const LASTING: readonly FaultKind[] = ['clock-jump', 'leap-second'];
const ALL: readonly FaultKind[] = [...kinds, ...rareKinds, 'clock-uncertainty'];
const KINDS = ALL.filter((kind) => !LASTING.includes(kind));
const SERVERS = ['s1', 's2', 's3'];
const END_MICROS = 2_000_000;
const SCOPES = { scopes: ['node', 'minority', 'all', 'zone'], shapes: ['halves', 'one-way', 'bridge'] } as const;

const field: FaultField = {
  faultModel: { faults: KINDS, clockOffsetMicros: 5_000, clockDriftPpm: 0, disksLost: 9, settleMicros: 0 },
  topology: topologyOf(3),
  healMicros: END_MICROS,
  targetsOf: (kind: FaultKind) => (kind === 'clock-drift' || kind === 'clock-rates' ? ['s3'] : SERVERS),
};

const anyFault = fc.record({
  kind: fc.constantFrom(...KINDS),
  atMicros: fc.nat({ max: 1_000_000 }),
  durationMicros: fc.integer({ min: 1, max: 900_000 }),
  seed: fc.nat(),
});

const anyFaults: fc.Arbitrary<readonly Fault[]> = fc
  .array(anyFault, { minLength: 2, maxLength: 8 })
  .map((drawn) =>
    drawn.map(({ kind, seed, ...interval }, i) =>
      drawFault(new Random(String(seed)), kind, { id: i + 1, ...interval }, SCOPES, field),
    ),
  );

function afterwards(faults: readonly Fault[], healMicros: number, core?: readonly string[]): Field {
  const field = fieldUnder(faults, { servers: 3 });
  field.simulation.kernel.runUntil(healMicros);
  field.nemesis.heal(core);
  field.simulation.kernel.runUntil(END_MICROS + 100_000);
  return field;
}

test('faults that overlap leave nothing behind, in whatever order they end', async () => {
  const untouched = stateOf(afterwards([], END_MICROS));
  await fc.assert(
    fc.property(anyFaults, fc.nat({ max: END_MICROS }), (faults, healMicros) => {
      const healed = afterwards(faults, healMicros);
      expect(stateOf(healed)).toEqual(untouched);
      for (const server of SERVERS) expect(healed.isAnswered('c1', server)).toBe(true);
      let isSynced = false;
      healed.simulation.nodeNamed('s1').disk.append('log', 1);
      healed.simulation
        .nodeNamed('s1')
        .disk.sync()
        .onResolved(() => (isSynced = true));
      healed.simulation.kernel.runUntil(healed.simulation.kernel.nowMicros + 10_000);
      expect(isSynced).toBe(true);
    }),
    { numRuns: scaled(150) },
  );
});

test('where only a core heals, overlapping faults leave nothing behind on it', async () => {
  const core = ['s1', 's2'];
  const whole = [...core, 'c1', 'c2'];
  const untouched = stateOf(afterwards([], END_MICROS), whole);
  await fc.assert(
    fc.property(anyFaults, fc.nat({ max: END_MICROS }), (faults, healMicros) => {
      const healed = afterwards(faults, healMicros, core);
      expect(stateOf(healed, whole)).toEqual(untouched);
      for (const server of core) expect(healed.isAnswered('c1', server)).toBe(true);
    }),
    { numRuns: scaled(60) },
  );
});
