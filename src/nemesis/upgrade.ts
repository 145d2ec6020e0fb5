import type { Random } from '../workloads/random.ts';
import type { FaultOf } from './faults/catalogue.ts';

/** The second version of a simulated system, which the fault `rolling-upgrade` deploys. Programs read `Host.version`. */
export interface Upgrade {
  /**
   * `restart`: version 2 starts from the disk that version 1 left. `hot-swap`: the program keeps its memory, tasks and
   * connections, and migrates its state in `Program.codeChange`.
   */
  readonly by: 'restart' | 'hot-swap';
  /** Whether servers may return to version 1. Default: false. */
  readonly canRollBack?: boolean;
}

/** Generates a deployment that spans much of the fault phase, so that both versions run side by side. */
export function drawUpgrade(
  random: Random,
  id: number,
  upgrade: Upgrade,
  servers: readonly string[],
  healMicros: number,
): FaultOf<'rolling-upgrade'> {
  const tenth = Math.ceil(healMicros / 10);
  const interval = {
    id,
    atMicros: random.between(tenth, 4 * tenth),
    durationMicros: random.between(2 * tenth, 6 * tenth),
  };
  // Keep the downtime short enough that each server is back before the next one stops, even with a full rollback.
  const micros = random.between(1, Math.ceil(interval.durationMicros / (3 * servers.length)));
  const fault = { kind: 'rolling-upgrade', ...interval, targets: random.shuffle(servers), micros } as const;
  const isRolledBack = upgrade.canRollBack === true && random.percent(50);
  return isRolledBack ? { ...fault, rollbackAfter: random.between(1, servers.length) } : fault;
}
