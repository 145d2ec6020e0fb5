import type { History, Invocation } from '../../../history/history.ts';
import { Cluster } from './cluster.ts';
import { isOfCore, readCore } from './core.ts';

/**
 * Whether an operation definitely reached the core of a partly healed cluster. This is true if its completion's `node`
 * is a core server. Without a `node`, the client must be local to the core, and all core servers must have been up and
 * unpartitioned throughout. Otherwise a write might exist only on servers that never recovered. Always true if all
 * faults ended or the history records no topology.
 */
export function reachesCore(history: History): (invocation: Invocation) => boolean {
  const core = readCore(history);
  const cluster = core === undefined ? undefined : Cluster.of(history);
  if (core === undefined || cluster === undefined) return () => true;
  const { servers } = cluster.topology;
  const isFromCore = isOfCore(history);
  const isCoreHealthy = (live: Uint8Array): boolean => servers.every(({ name }, i) => !core.has(name) || live[i] === 1);
  return (invocation) => {
    const node = invocation.completion?.['node'];
    if (typeof node === 'string') return core.has(node);
    return (
      isFromCore(invocation) &&
      cluster.statesDuring(invocation).every(({ live, partitions }) => partitions === 0 && isCoreHealthy(live))
    );
  };
}
