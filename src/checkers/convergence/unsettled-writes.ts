import type { History, Invocation } from '../../history/history.ts';
import { identityOf } from '../../history/canonical.ts';
import { Cluster, serversInReach } from '../core/cluster/cluster.ts';
import { readCore } from '../core/cluster/core.ts';
import { finalPhaseDelay } from '../core/cluster/phases.ts';
import { type KeyOperations, readAccesses } from '../core/operations/accesses.ts';

/**
 * Returns a predicate for the keys whose copies may rightly differ, because the final phase could no longer wait for a
 * write. Without `operations`, such a write may have changed any key.
 */
export function unsettledKeys(history: History, operations: KeyOperations | false): (key: unknown) => boolean {
  const { unsettled = [] } = finalPhaseDelay(history) ?? {};
  if (unsettled.length === 0) return () => false;
  const late = history.invocations.filter(
    (write) => unsettled.includes(write.invoke.index) && write.outcome !== 'fail' && canReachCore(history, write),
  );
  if (late.length === 0 || operations === false) return () => late.length > 0;
  const writes = readAccesses(history, operations).writes.filter(({ operation }) => late.includes(operation));
  const keys = new Set(writes.map(({ key }) => identityOf(key)));
  return (key) => keys.has(identityOf(key));
}

/** A client that has been cut off from the core since the heal cannot have changed its copies lately. */
function canReachCore(history: History, write: Invocation): boolean {
  const core = readCore(history);
  const cluster = Cluster.of(history);
  const home = cluster?.topology.homes[cluster.clientOf(write)];
  if (core === undefined || cluster === undefined || home === undefined) return true;
  const reached = serversInReach(cluster.topology, cluster.states.slice(-1), home);
  return cluster.topology.servers.some(({ name }, server) => core.has(name) && reached.includes(server));
}
