import type { Host } from 'capcheck/unstable/simulation';
import type { Metadata, PartitionState } from './metadata.ts';

/**
 * Asserts the partition invariants that elections and fetches depend on. Called after every metadata command, even if
 * the partition did not change.
 */
export function assertChange(
  host: Host,
  metadata: Metadata,
  minInsyncReplicas: number,
  before: PartitionState,
  after: PartitionState,
): void {
  const always = (condition: boolean, invariant: string): void =>
    host.always(condition, invariant, () => ({ before, after }));
  const { leader, isr, eligible, uncertain } = after;
  const candidates = [...isr, ...eligible, ...uncertain];
  const wereCandidates = [...before.isr, ...before.eligible, ...before.uncertain];
  const isNewLeader = leader !== before.leader;
  always(after === before || after.version > before.version, 'each change of a partition has a higher version');
  always(after.leaderEpoch > before.leaderEpoch === isNewLeader, 'the leader epoch rises exactly with a new leader');
  always(leader === null || (isr.includes(leader) && metadata.isUsable(leader)), 'a leader is in sync and not fenced');
  always(leader === null || wereCandidates.includes(leader), 'a leader had every committed record');
  always(
    leader !== null || ![...isr, ...eligible].some((broker) => metadata.isUsable(broker)),
    'a partition has a leader if a complete replica is available',
  );
  always(!isr.some((broker) => metadata.broker(broker)?.isFenced === true), 'a fenced broker is not in sync');
  always(new Set(candidates).size === candidates.length, 'a replica is in sync, eligible or uncertain, but not two');
  always(candidates.length >= minInsyncReplicas, 'the metadata names enough replicas that had every committed record');
  always(
    isr.length < minInsyncReplicas || candidates.length === isr.length,
    'only in-sync replicas can lead while records can be committed',
  );
}
