import {
  finalPhaseStart,
  type History,
  type Invocation,
  type Operation,
  reachesCore,
  readCore,
} from 'capcheck/unstable/checkers';

/** Faults that can destroy durable data. */
const DAMAGES = ['disk-loss', 'bit-rot', 'misdirected-write', 'read-error', 'snapshot-rollback', 'lying-fsync'];

/**
 * If an update was on just one server's disk when it was acknowledged, returns that server. Returns undefined if the
 * reply's `durableOn` field lists several servers or is missing.
 */
export function soleHolder({ outcome, completion }: Invocation): string | undefined {
  const holders = completion?.['durableOn'];
  return outcome === 'ok' && Array.isArray(holders) && holders.length === 1 ? String(holders[0]) : undefined;
}

/** Whether an acknowledged update was on a single disk that was lost or damaged later. */
export function restedOnLostDisk(history: History): (update: Invocation) => boolean {
  const damages = history.nemesis().filter(({ f }) => DAMAGES.some((kind) => f === `stop-${kind}`));
  return (update) => {
    const holder = soleHolder(update);
    if (holder === undefined) return false;
    return damages.some((damage) => damage.index > update.invoke.index && targetsOf(damage).includes(holder));
  };
}

/**
 * Returns a predicate for whether the final reads must show an acknowledged update. If some servers never recover,
 * quorums stay sloppy. Updates made in the final phase are then exempt, because they have had no time to propagate.
 */
export function isDueAtEnd(history: History): (update: Invocation) => boolean {
  const isInCore = reachesCore(history);
  const isOnLostDisk = restedOnLostDisk(history);
  const until = (readCore(history) === undefined ? undefined : finalPhaseStart(history)) ?? Infinity;
  return (update) => update.invoke.index < until && isInCore(update) && !isOnLostDisk(update);
}

function targetsOf({ value }: Operation): readonly unknown[] {
  const { targets }: { targets?: unknown } = value ?? {};
  return Array.isArray(targets) ? targets : [];
}
