import type { Random } from '../workloads/random.ts';
import type { FaultField } from './draw-fault.ts';
import type { Fault } from './faults/catalogue.ts';

/** Most bugs at a crash involve no file, and most at a power loss do. */
const AIMED_PERCENT = { crash: 33, 'power-loss': 75 } as const;
/** A commit has a few file operations, and a checkpoint or a recovery has dozens. */
const MAX_COUNTS: readonly number[] = [4, 8, 8, 32];
/** A program that stops at its first error never reaches a later sync, unless that one fails alone. */
const LONE_SYNC_PERCENT = 60;
const MAX_LONE_SYNC = 5;
/** The bursts of operations that precede a fault begin within this time. */
const MAX_LEAD_MICROS = 256_000;
const MIN_OUTAGE_MICROS = 50_000;

/** A power loss changes nothing on a host that has just had one, so it moves into the recovery that follows. */
function intoRecovery(random: Random, fault: Fault, all: readonly Fault[], field: FaultField): Fault {
  // Turns have their own way to hit a recovery.
  if (fault.kind !== 'power-loss' || field.turns !== undefined) return fault;
  const endOf = ({ atMicros, durationMicros }: Fault): number => atMicros + durationMicros;
  const earlier = all.find(
    (other) =>
      other.kind === fault.kind &&
      String(other.targets) === String(fault.targets) &&
      other.atMicros < fault.atMicros &&
      endOf(other) > fault.atMicros,
  );
  if (earlier === undefined) return fault;
  const atMicros = endOf(earlier) + random.between(MAX_LEAD_MICROS, Math.max(MAX_LEAD_MICROS, field.startMicros ?? 0));
  return atMicros < field.healMicros
    ? { ...fault, atMicros, durationMicros: Math.max(MIN_OUTAGE_MICROS, endOf(fault) - atMicros) }
    : fault;
}

/** Makes some crashes and power losses wait for a file operation of their targets, and some sync errors hit only one. */
export function aimAtFiles(random: Random, faults: readonly Fault[], field: FaultField): readonly Fault[] {
  return faults
    .map((fault) => intoRecovery(random, fault, faults, field))
    .map((fault) =>
      (fault.kind === 'crash' || fault.kind === 'power-loss') && random.percent(AIMED_PERCENT[fault.kind])
        ? { ...fault, fileOperation: random.between(1, random.pick(MAX_COUNTS)) }
        : fault,
    )
    .map((fault) =>
      fault.kind === 'sync-error' && random.percent(LONE_SYNC_PERCENT)
        ? { ...fault, onlySync: random.between(1, MAX_LONE_SYNC) }
        : fault,
    );
}

/**
 * How long before its planned time a fault begins to wait for a file operation. It never passes the beginning or the end
 * of another fault, since the fault model may exclude that overlap.
 */
export function leadOf(fault: Fault, all: readonly Fault[]): number {
  if (!('fileOperation' in fault)) return 0;
  const edges = all.flatMap((other) =>
    other === fault ? [] : [other.atMicros, other.atMicros + other.durationMicros],
  );
  const gaps = [0, ...edges].map((micros) => fault.atMicros - micros).filter((micros) => micros >= 0);
  return Math.min(MAX_LEAD_MICROS, ...gaps);
}
