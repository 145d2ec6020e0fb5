import type { Random } from '../workloads/random.ts';
import { drawFault, type FaultField } from './draw-fault.ts';
import type { OutsideFault } from './fault-model.ts';
import type { Fault } from './faults/catalogue.ts';
import type { Preset } from './preset.ts';

const MILLION = 1_000_000;
/** An outage must outlast typical failure detection, but end before the heal. */
const OUTAGE_MICROS = 500_000;
const SCOPES: Pick<Preset, 'scopes' | 'shapes'> = { scopes: ['all'], shapes: ['halves'] };

/** Generates only one kind of fault, which is outside the fault model. */
export function drawOutsideFault(random: Random, past: OutsideFault, field: FaultField): readonly Fault[] {
  if (past.kind === 'clock-jump' && past.pauseMicros === undefined) return drawJumps(random, past.amount, field);
  const servers = random.shuffle(field.targetsOf(past.kind));
  const atMicros = random.between(field.healMicros >> 2, field.healMicros >> 1);
  const targets = servers.slice(0, past.amount);
  switch (past.kind) {
    case 'disk-loss':
    case 'power-loss':
    case 'bit-rot':
    case 'misdirected-write':
    case 'read-error':
      return [{ kind: past.kind, id: 1, atMicros, durationMicros: OUTAGE_MICROS, targets }];
    case 'snapshot-rollback':
    case 'lying-fsync':
      return [{ kind: past.kind, id: 1, atMicros, durationMicros: field.healMicros >> 2, targets }];
    case 'clock-jump':
      return [
        {
          kind: past.kind,
          id: 1,
          atMicros,
          durationMicros: OUTAGE_MICROS,
          targets: servers.slice(0, 1),
          amount: past.amount,
        },
        { kind: 'pause', id: 2, atMicros, durationMicros: past.pauseMicros ?? 0, targets: servers.slice(0, 1) },
      ];
    case 'clock-uncertainty':
      return drawLie(past.amount, field);
    case 'clock-offset':
    case 'clock-freeze':
    case 'clock-drift':
    case 'clock-rates':
    case 'clock-strobe': {
      const { amount } = past;
      const faultModel = { ...field.faultModel, clockOffsetMicros: amount, clockDriftPpm: amount };
      const interval = { id: 1, atMicros: MILLION, durationMicros: field.healMicros - 2 * MILLION };
      return [drawFault(random, past.kind, interval, SCOPES, { ...field, faultModel })];
    }
    default:
      throw new RangeError(`cannot generate a run outside the fault model for ${past.kind}`);
  }
}

/** Sets clocks as far apart as the fault model allows, and makes the servers under-report this uncertainty. */
function drawLie(amount: number, field: FaultField): readonly Fault[] {
  const interval = { atMicros: MILLION, durationMicros: field.healMicros - 2 * MILLION };
  const rates = { kind: 'clock-rates', id: 1, ...interval, amount: field.faultModel.clockDriftPpm } as const;
  return [
    { ...rates, targets: field.targetsOf('clock-rates') },
    { kind: 'clock-uncertainty', id: 2, ...interval, targets: field.targetsOf('clock-uncertainty'), amount },
  ];
}

/** Makes one random clock jump each second. */
function drawJumps(random: Random, max: number, field: FaultField): readonly Fault[] {
  const servers = random.shuffle(field.targetsOf('clock-jump'));
  return Array.from({ length: Math.floor(field.healMicros / MILLION) }, (_, i) => ({
    kind: 'clock-jump',
    id: i + 1,
    atMicros: i * MILLION + random.between(100_000, 900_000),
    durationMicros: 100_000,
    targets: [random.pick(servers)],
    amount: (random.percent(50) ? 1 : -1) * random.between(max >> 1, max),
  }));
}
