import type { FaultKind, Topology } from 'capcheck/unstable/simulation';

const CLOCK_FAULTS: readonly FaultKind[] = ['clock-offset', 'clock-drift', 'clock-jump', 'clock-rates', 'leap-second'];

/**
 * Returns the servers that a fault may target in a system built on a replicated store. Clock faults target only the
 * store's servers, because they hold or grant the leases. Faults that destroy data are also limited to the store.
 */
export function storeFaultTargets(kind: FaultKind, { servers }: Topology, destroysData: boolean): readonly string[] {
  const isOfStore = CLOCK_FAULTS.includes(kind) || destroysData;
  return servers.filter(({ votes }) => votes || !isOfStore).map(({ name }) => name);
}
