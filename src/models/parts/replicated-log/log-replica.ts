import type { Condition, Host, Task } from 'capcheck/unstable/simulation';
import type { Quiescence } from '../quiescence.ts';
import type { IntervalClock } from '../true-time.ts';
import type { Acceptor } from './acceptor.ts';
import type { AcceptReply, Ballot, Configuration, Heartbeat, LogMessage } from './messages.ts';
import type { LogOptions, LogOwner } from './options.ts';

/** The subset of `ReplicatedLog` that `campaign` and `Leadership` need. */
export interface LogReplica {
  readonly host: Host<LogMessage>;
  readonly options: LogOptions;
  readonly clock: IntervalClock;
  readonly owner: LogOwner;
  readonly acceptor: Acceptor;
  readonly progress: Condition;
  readonly quiescence: Quiescence;
  readonly barrier: Ballot;
  /**
   * The active `Leadership`, if this replica is the leader. Typed as `object` because it is only compared by identity.
   */
  readonly leadership: object | undefined;
  readonly configuration: Configuration;
  readonly majority: number;
  readonly chosenUpTo: number;
  readonly votedUntil: number;
  isBehind(truncatedBelow: number): boolean;
  choose(command: unknown): void;
  answerHeartbeat(message: Heartbeat, leader: string): AcceptReply;
  catchUpFrom(replica: string, ballot: Ballot): Task<void>;
  yieldTo(ballot: Ballot): void;
  stepDown(): void;
}
