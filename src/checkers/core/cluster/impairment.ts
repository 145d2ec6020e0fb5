import type { FaultSpan } from './fault-spans.ts';

/** How much the active faults hinder a running server. Also used for the thresholds at which it counts as unusable. */
export interface Impairment {
  /** The fraction of the server's messages that are lost or far too late, from 0 to 1. */
  readonly loss: number;
  /** The mean extra delay of its messages, in microseconds; infinite during a clog or a thread stall. */
  readonly delayMicros: number;
  /** The extra time of each sync, in microseconds; infinite during a stall. */
  readonly syncMicros: number;
}

/** Clients must cope with anything below these thresholds, by retrying and waiting for late answers. */
export const CLIENT_TOLERANCE: Impairment = { loss: 0.5, delayMicros: 250_000, syncMicros: 500_000 };

/** The assumed number of messages queued at a slow link or CPU. The history doesn't record the real number. */
const QUEUE_LENGTH = 40;

/** The effect of a fault on each of its targets; undefined if it does not hinder running servers. */
export function impairmentBy({ kind, perMillion, micros }: FaultSpan): Partial<Impairment> | undefined {
  const share = perMillion / 1_000_000;
  switch (kind) {
    case 'loss':
    case 'corruption':
    case 'malformed-response':
    case 'lost-reply':
    case 'heavy-tail':
      return { loss: share };
    case 'selective-loss':
      return { loss: 1 };
    case 'reordering':
      return micros < CLIENT_TOLERANCE.delayMicros ? { delayMicros: share * micros } : { loss: share };
    case 'delay':
    case 'slow-dependency':
      return { delayMicros: micros };
    case 'bandwidth':
    case 'slow-cpu':
      return { delayMicros: QUEUE_LENGTH * micros };
    case 'clog':
    case 'stalled-thread':
      return { delayMicros: Infinity };
    case 'slow-disk':
      return { syncMicros: micros };
    case 'stalled-disk':
    case 'hung-disk':
    case 'selective-stall':
      return { syncMicros: Infinity };
    default:
      return undefined;
  }
}

/** The combined effect of simultaneous faults on one server. */
export function impairmentOf(server: string, faults: readonly FaultSpan[]): Impairment {
  const total = { loss: 0, delayMicros: 0, syncMicros: 0 };
  for (const fault of faults.filter(({ targets }) => targets?.includes(server))) {
    const { loss = 0, delayMicros = 0, syncMicros = 0 } = impairmentBy(fault) ?? {};
    total.loss += (1 - total.loss) * loss;
    total.delayMicros += delayMicros;
    total.syncMicros += syncMicros;
  }
  return total;
}

/** Whether an impairment is below a tolerance in every respect. */
export function isTolerable(
  { loss, delayMicros, syncMicros }: Impairment,
  tolerance: Impairment,
  needsDisk = true,
): boolean {
  return (
    loss < tolerance.loss && delayMicros < tolerance.delayMicros && (!needsDisk || syncMicros < tolerance.syncMicros)
  );
}
