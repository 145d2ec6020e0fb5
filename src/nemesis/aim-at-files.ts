import type { Random } from '../workloads/random.ts';
import type { FaultField } from './draw-fault.ts';
import type { Fault } from './faults/catalogue.ts';

/**
 * The percentage of faults that wait for a file operation. Most crash bugs don't involve files, but most power-loss
 * bugs do.
 */
const AIMED_PERCENT = { crash: 33, 'power-loss': 75 } as const;
/**
 * Upper bounds on how many file operations a fault waits for, one of which is chosen at random. A commit takes a few
 * operations, while a checkpoint or a recovery takes dozens.
 */
const MAX_COUNTS: readonly number[] = [4, 8, 8, 32];
/**
 * The percentage of sync errors that fail just one sync. If every sync failed, a program that stops at its first error
 * would never reach its later syncs.
 */
const LONE_SYNC_PERCENT = 60;
const MAX_LONE_SYNC = 5;
/**
 * The earliest that a fault starts waiting, relative to its planned time. This covers the bursts of operations that
 * precede a fault.
 */
const MAX_LEAD_MICROS = 256_000;
const MIN_OUTAGE_MICROS = 50_000;

/** A second power loss does nothing while the host is still down, so move it into the following recovery. */
function intoRecovery(random: Random, fault: Fault, all: readonly Fault[], field: FaultField): Fault {
  // Skip systems whose faults run one at a time. `combineFaults` already aims their faults at recoveries.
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
