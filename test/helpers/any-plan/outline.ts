// The choices that a user can make about a run, as plain data that fast-check can shrink.
import * as fc from 'fast-check';
import type { System } from '../../../src/definition/systems/system.ts';
import type { FaultKind } from '../../../src/nemesis/faults/catalogue.ts';

const MILLION = 1_000_000;
const MILLI = 1_000;
const SECOND = 1_000_000;
const MINUTE = 60 * SECOND;

export interface Outline {
  /** Draws the system's usual cluster, the contents of the operations, and the decisions of the run. */
  readonly seed: number;
  readonly operations: number;
  readonly changes: readonly Change[];
  readonly periods: readonly Period[];
  /** Whether the servers outside a core fail forever. */
  readonly healsCoreOnly: boolean;
}

/** A difference from the usual cluster. `server` is an index, modulo the number of servers. */
export type Change =
  | { readonly clients: number }
  | { readonly server: number; readonly copies: number }
  | { readonly setting: string; readonly value: number | boolean };

/** A time without operations, followed by one with them. */
export interface Period {
  readonly idleMicros: number;
  readonly loadMicros: number;
  readonly faults: readonly FaultOutline[];
}

export interface FaultOutline {
  readonly kind: FaultKind;
  readonly beginsIn: 'load' | 'idle';
  /** The position of its start within that part of the period. */
  readonly perMille: number;
  readonly durationMicros: number;
  /** A number of random servers, or the primaries. */
  readonly targets: number | 'primaries';
  /** Replace the usual time and share of the fault, if its kind has them. */
  readonly amounts?: { readonly micros: number; readonly perMillion: number } | undefined;
  /** Draws those servers, and the usual amounts of the fault. */
  readonly seed: number;
}

/** Integers of which each order of magnitude is about equally likely. */
function logUniform(min: number, max: number): fc.Arbitrary<number> {
  const steps = 10_000;
  const ratio = (max + 1) / (min + 1);
  return fc.nat(steps).map((step) => Math.round((min + 1) * ratio ** (step / steps)) - 1);
}

/** `usual` in `weight` of `weight + 1` cases. Large values are rare, since they dominate the time of a test. */
function mostly<T>(weight: number, usual: fc.Arbitrary<T>, rare: fc.Arbitrary<T>): fc.Arbitrary<T> {
  return fc.oneof({ withCrossShrink: true }, { weight, arbitrary: usual }, { weight: 1, arbitrary: rare });
}

function changeOf({ settingRanges = {} }: System): fc.Arbitrary<Change> {
  const settings = Object.entries(settingRanges).map(([name, range]) =>
    fc.record({
      setting: fc.constant(name),
      value: range === 'boolean' ? fc.boolean() : mostly(2, logUniform(...range), fc.constantFrom(...range)),
    }),
  );
  const nodes = fc.oneof(
    fc.record({ clients: logUniform(1, 30) }),
    fc.record({ server: fc.nat(99), copies: fc.constantFrom(0, 0, 2, 3) }),
  );
  return settings.length === 0 ? nodes : fc.oneof(nodes, fc.oneof(...settings));
}

function faultOf({ claim }: System): fc.Arbitrary<FaultOutline> {
  const kinds = claim.faultModel.faults;
  const outages = kinds.filter((kind) => ['partition', 'crash', 'power-loss', 'pause'].includes(kind));
  const amounts = fc.record({
    micros: logUniform(100, MINUTE),
    perMillion: fc.oneof(logUniform(100, MILLION), fc.integer({ min: 1, max: MILLION }), fc.constant(MILLION)),
  });
  return fc.record({
    kind: mostly(2, fc.constantFrom(...kinds), fc.constantFrom(...outages)),
    amounts: fc.option(amounts, { nil: undefined, freq: 4 }),
    beginsIn: fc.constantFrom('load', 'load', 'idle'),
    perMille: fc.nat(999),
    durationMicros: mostly(
      2,
      logUniform(MILLI, 5 * SECOND),
      mostly(5, logUniform(SECOND, 10 * SECOND), logUniform(10 * SECOND, 3 * MINUTE)),
    ),
    targets: mostly<number | 'primaries'>(3, logUniform(1, 16), fc.constant('primaries')),
    seed: fc.noShrink(fc.nat()),
  });
}

export function outlineOf(system: System): fc.Arbitrary<Outline> {
  const period = fc.record({
    idleMicros: mostly(2, fc.constant(0), logUniform(SECOND, 2 * MINUTE)),
    loadMicros: logUniform(500 * MILLI, 20 * SECOND),
    faults: fc.array(faultOf(system), { maxLength: 5 }),
  });
  const { hasPermanentFaults = false } = system.claim.faultModel;
  return fc.record({
    changes: fc.array(changeOf(system), { maxLength: 4 }),
    healsCoreOnly: mostly(9, fc.constant(false), fc.constant(hasPermanentFaults)),
    operations: mostly(2, logUniform(1, 300), mostly(7, logUniform(100, 1_000), logUniform(1_000, 10_000))),
    periods: fc.array(period, { minLength: 1, maxLength: 3 }),
    seed: fc.noShrink(fc.integer({ min: 1, max: 1_000_000 })),
  });
}
