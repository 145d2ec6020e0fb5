import type { History, Invocation } from '../../../history/history.ts';
import { Cluster } from './cluster.ts';
import { isOfCore, readCore } from './core.ts';

/**
 * Returns a predicate for whether an operation definitely reached the core, meaning the servers that recovered when the
 * cluster healed only in part. A write that missed the core might exist only on servers that never recovered.
 *
 * If the completion records a `node`, that node must be in the core. Otherwise, the client's local server must be in
 * the core, and the whole core must have been up, with no partition, throughout the operation. The predicate is always
 * true if all faults ended or the history records no topology.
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
