// Assertions that check the messages a replica receives from its peers.
import type { LogReplica } from './log-replica.ts';
import {
  type AcceptedEntry,
  type Ballot,
  type Heartbeat,
  isBarrier,
  type LogSnapshot,
  NO_BALLOT,
  replicaOf,
} from './messages.ts';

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

export function verifyVote(log: LogReplica, candidate: string, followedAt: ReadonlyMap<string, number>): void {
  const expired = log.clock.now().latest - log.options.leaseMicros;
  log.host.always(
    [...followedAt].every(([leader, micros]) => leader === candidate || micros <= expired),
    'a replica votes only after the leases that it has granted to others',
    () => ({ candidate, followedAt, expired }),
  );
}

/**
 * Asserts Zab's primary order: a new leader must not adopt an entry whose ballot is lower than a preceding `Barrier`.
 */
export function verifyTakeover(
  log: LogReplica,
  reported: readonly AcceptedEntry[],
  inherited: readonly unknown[],
): void {
  let { barrier } = log;
  for (const [i, command] of inherited.entries()) {
    const inSlot = reported.filter(({ slot }) => slot === log.chosenUpTo + i);
    const required = Math.max(barrier, ...inSlot.map((entry) => entry.ballot));
    log.host.always(
      command === null || inSlot.some((entry) => entry.command === command && entry.ballot === required),
      'no later ballot has superseded an inherited command',
      () => ({ command, barrier, inSlot }),
    );
    log.host.always(
      i < inherited.length - 1 || inSlot.some((entry) => entry.ballot >= barrier),
      'a new leader fills only the gaps before an entry that may be chosen',
      () => ({ barrier, inSlot }),
    );
    if (isBarrier(command)) barrier = Math.max(barrier, command.barrier);
  }
}
