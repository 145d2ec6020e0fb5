import type { Connection, LogMessage, Reconnect } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';
import type { MetadataCommand } from './metadata.ts';
import type { LogRecord, LogStart, ProducerStamp } from './partition-log.ts';

/** Broker → controller: a heartbeat. The first heartbeat after a restart also registers the broker. */
export interface BrokerHeartbeat extends Message<'broker-heartbeat'> {
  readonly incarnation: number;
  /** The timestamp in the last reply that the broker received from this controller, or 0 if there was none. */
  readonly heardMicros: number;
}

/** Controller → broker: answer to a heartbeat, with the time of the controller's clock. */
export interface HeartbeatHeard extends Message<'heartbeat-heard'> {
  readonly atMicros: number;
}

/**
 * Requests a metadata change. The reply is true once the command is committed, even if it was outdated and had no
 * effect.
 */
export interface ChangeMetadata extends Message<'change-metadata', boolean> {
  readonly command: MetadataCommand;
}

/** Requests the last epoch and the end offset of a broker's log of a partition. */
export interface LogExtent extends Message<'log-extent', LogExtentReply> {
  readonly partition: string;
}

export interface LogExtentReply {
  readonly incarnation: number;
  readonly lastEpoch: number;
  readonly end: number;
}

/** Follower → leader: requests records starting at `offset`. This also acknowledges all earlier records. */
export interface ReplicaFetch extends Message<'replica-fetch', ReplicaFetchReply> {
  readonly partition: string;
  readonly leaderEpoch: number;
  readonly brokerEpoch: number;
  readonly offset: number;
  /** Epoch of the follower's last record. */
  readonly lastEpoch: number;
}

export type ReplicaFetchReply =
  | {
      readonly status: 'ok';
      readonly records: readonly LogRecord[];
      readonly highWatermark: number;
      /** Start offset of the leader's log. */
      readonly start: number;
    }
  /** The leader has removed the requested records; the follower must start again from `start`. */
  | { readonly status: 'out-of-range'; readonly start: LogStart }
  /** The follower's log has diverged, and must be truncated to the end of `epoch`. */
  | { readonly status: 'diverging'; readonly epoch: number; readonly end: number }
  | { readonly status: 'fenced' };

/** The broker doesn't lead the partition, or has restarted. The request had no effect. */
export type Redirect = { readonly status: 'not-leader'; readonly leader: string | null } | Reconnect;

/** The request had no effect, and never will. */
export interface Refused {
  readonly status: 'refused';
  readonly why: string;
  /** Whether the same request may succeed later. */
  readonly mayRetry: boolean;
}

/** The outcome is unknown. */
export interface Unsure {
  readonly status: 'unsure';
  readonly why: string;
}

/** Appends records to a partition. */
export interface Produce extends Message<'produce', ProduceReply> {
  readonly connection: Connection;
  readonly partition: string;
  readonly records: readonly { readonly producer: ProducerStamp; readonly value: unknown }[];
  readonly isTransactional: boolean;
}

export type ProduceReply =
  { readonly status: 'ok'; readonly offsets: readonly number[]; readonly leader: string } | Refused | Unsure | Redirect;

/** Requests a new producer id. */
export interface NewProducerId extends Message<'new-producer-id', NewProducerIdReply> {
  /** Id of the request, so that a repetition returns the same producer id. */
  readonly request: string;
}

export type NewProducerIdReply = { readonly status: 'ok'; readonly id: number } | Redirect;

/** A consumer reads a partition from an offset on. */
export interface Fetch extends Message<'read-records', FetchReply> {
  readonly partition: string;
  readonly offset: number;
}

export type FetchReply =
  | {
      readonly status: 'ok';
      readonly records: readonly (readonly [offset: number, value: unknown])[];
      /** Offset of the next fetch. */
      readonly next: number;
      /** Whether `next` has reached the high watermark. An open transaction keeps this false. */
      readonly isAtEnd: boolean;
    }
  | Redirect;

/** Claims a transactional id: aborts the open transaction of its previous holder, and fences that holder. */
export interface InitTransactions extends Message<'init-transactions', InitTransactionsReply> {
  readonly connection: Connection;
  readonly transactionalId: string;
}

export type InitTransactionsReply =
  { readonly status: 'ok'; readonly id: number; readonly epoch: number } | Refused | Unsure | Redirect;

/** Adds partitions to a producer's transaction, which must happen before it writes to them. */
export interface AddPartitions extends Message<'add-partitions', DoneReply> {
  readonly connection: Connection;
  readonly id: number;
  readonly epoch: number;
  readonly partitions: readonly string[];
}

/** Ends a producer's transaction. */
export interface EndTransaction extends Message<'end-transaction', DoneReply> {
  readonly connection: Connection;
  readonly id: number;
  readonly epoch: number;
  readonly isCommit: boolean;
}

export type DoneReply = { readonly status: 'ok' } | Refused | Unsure | Redirect;

/** Writes a transaction marker to a partition: the producer's new epoch and the outcome. */
export interface WriteMarker extends Message<'write-marker', DoneReply> {
  readonly partition: string;
  readonly id: number;
  readonly epoch: number;
  readonly isCommit: boolean;
}

/**
 * Asks to join the group's next generation. `owned` lists the worker's partitions in the last generation that it knows
 * about.
 */
export interface JoinGroup extends Message<'join-group', JoinGroupReply> {
  readonly member: string;
  readonly generation: number;
  readonly owned: readonly string[];
}

export type JoinGroupReply =
  | {
      readonly status: 'ok';
      readonly generation: number;
      readonly partitions: readonly string[];
      /**
       * True if the worker missed a generation. Other members may have owned its partitions in the meantime, even
       * partitions that it now gets back.
       */
      readonly wasLeftBehind: boolean;
    }
  | Redirect;

/** A worker's heartbeat; the answer says whether the group has started another generation. */
export interface GroupHeartbeat extends Message<'group-heartbeat', GroupHeartbeatReply> {
  readonly member: string;
  readonly generation: number;
}

export type GroupHeartbeatReply = { readonly status: 'ok'; readonly mustJoin: boolean } | Redirect;

/** Requests the committed offset of a partition. */
export interface CommittedOffset extends Message<'committed-offset', CommittedOffsetReply> {
  readonly connection: Connection;
  readonly partition: string;
}

export type CommittedOffsetReply = { readonly status: 'ok'; readonly offset: number } | Refused | Unsure | Redirect;

/** Requests of producers and consumers. */
export type ClientMessage =
  | Produce
  | NewProducerId
  | Fetch
  | InitTransactions
  | AddPartitions
  | EndTransaction
  | JoinGroup
  | GroupHeartbeat
  | CommittedOffset;

export type KafkaMessage =
  | ClientMessage
  | BrokerHeartbeat
  | HeartbeatHeard
  | ChangeMetadata
  | LogExtent
  | ReplicaFetch
  | WriteMarker
  | LogMessage;
