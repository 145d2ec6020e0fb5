import type { Random } from '../workloads/random.ts';
import type { FaultField } from './draw-fault.ts';
import type { Fault } from './faults/catalogue.ts';

/** Most crash bugs don't involve files, but most power-loss bugs do. */
const AIMED_PERCENT = { crash: 33, 'power-loss': 75 } as const;
/** A commit has a few file operations, and a checkpoint or a recovery has dozens. */
const MAX_COUNTS: readonly number[] = [4, 8, 8, 32];
/** A program that stops at its first error reaches a later sync only if the earlier syncs succeed. */
const LONE_SYNC_PERCENT = 60;
const MAX_LONE_SYNC = 5;
/** The bursts of operations that precede a fault begin within this time. */
const MAX_LEAD_MICROS = 256_000;
const MIN_OUTAGE_MICROS = 50_000;

/** A second power loss does nothing while the host is still down, so move it into the following recovery. */
function intoRecovery(random: Random, fault: Fault, all: readonly Fault[], field: FaultField): Fault {
  // Sequential faults target recoveries in their own way.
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

/** Makes some crashes and power losses wait for a file operation, and some sync errors hit just one sync. */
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
 * How long before its planned time a fault starts waiting for a file operation. The lead never crosses another fault's
 * start or end, since the fault model may forbid that overlap.
 */
export function leadOf(fault: Fault, all: readonly Fault[]): number {
  if (!('fileOperation' in fault)) return 0;
  const edges = all.flatMap((other) =>
    other === fault ? [] : [other.atMicros, other.atMicros + other.durationMicros],
  );
  const gaps = [0, ...edges].map((micros) => fault.atMicros - micros).filter((micros) => micros >= 0);
  return Math.min(MAX_LEAD_MICROS, ...gaps);
}
