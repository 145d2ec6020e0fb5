// Assertions on what a replica receives from others.
import type { LogReplica } from './log-replica.ts';
import { type Ballot, type Heartbeat, type LogSnapshot, NO_BALLOT, replicaOf } from './messages.ts';

export function verifySnapshot(
  log: LogReplica,
  { slot, configuration, barrier = NO_BALLOT }: Omit<LogSnapshot, 'state'>,
): void {
  log.host.always(slot >= log.chosenUpTo, 'a snapshot never undoes applied commands', () => ({
    slot,
    chosenUpTo: log.chosenUpTo,
  }));
  log.host.always(barrier >= log.barrier, 'a snapshot includes every earlier barrier', () => ({ barrier, slot }));
  log.host.always(
    (configuration?.fromSlot ?? 0) >= log.configuration.fromSlot,
    'a snapshot includes every earlier reconfiguration',
    () => ({ fromSlot: configuration?.fromSlot, ownFromSlot: log.configuration.fromSlot, slot }),
  );
}

export function verifyHeartbeat(log: LogReplica, message: Heartbeat): void {
  log.host.always(
    message.chosenUpTo <= message.closedBeforeSlot,
    'a leader reports only proposed slots as chosen',
    () => ({ chosenUpTo: message.chosenUpTo, closedBeforeSlot: message.closedBeforeSlot }),
  );
}

export function verifyBallot(log: LogReplica, ballot: Ballot, leader: string): void {
  log.host.always(log.options.members[replicaOf(ballot)] === leader, 'no two replicas share a ballot', () => ({
    members: log.options.members,
    ballot,
    leader,
  }));
}
