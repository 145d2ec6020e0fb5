import type { NotLeading } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';

/** An immutable cell, identified by row key, column and ref key. */
export interface Cell {
  readonly row: string;
  readonly column: string;
  /** Versions of a column are cells with ascending ref keys. */
  readonly ref: number;
  readonly body: unknown;
  /** Id of the request that wrote it, the same for all attempts. */
  readonly request: string;
}

/** Identifies a cell. */
export function nameOfCell({ row, column, ref }: Pick<Cell, 'row' | 'column' | 'ref'>): string {
  return `${row}/${column}/${ref}`;
}

/** The cluster of a shard. The placement with the highest epoch is valid. */
export interface Placement {
  readonly shard: number;
  readonly cluster: number;
  readonly epoch: number;
}

export interface CellRecord {
  readonly type: 'cell';
  readonly shard: number;
  readonly cell: Cell;
  /** The body in the format of version 2. */
  readonly columns?: { readonly driver: unknown; readonly details: readonly unknown[] };
}

/** A record of a cluster's log. */
export type LogRecord =
  /** From this record on, the server leads the cluster. */
  | { readonly type: 'lead'; readonly term: number; readonly leader: string }
  /** A copy of another cluster's cell, and the requests whose copies are no longer needed. */
  | { readonly type: 'buffered'; readonly cell: Cell }
  | { readonly type: 'replayed'; readonly requests: readonly string[] }
  | CellRecord
  /** The shard accepts no writes until another cluster has taken it over. */
  | { readonly type: 'freeze'; readonly shard: number; readonly to: number }
  | { readonly type: 'give'; readonly placement: Placement }
  | { readonly type: 'take'; readonly placement: Placement; readonly cells: readonly Cell[] };

/** The shard belongs to another cluster. */
export interface Moved {
  readonly status: 'moved';
  readonly placement: Placement;
}

/** The shard is being moved to another cluster. */
export interface Frozen {
  readonly status: 'frozen';
}

/**
 * Worker → leader of a cluster other than the cell's: stores a copy until the cell's own cluster has it on all servers.
 */
interface BufferCell extends Message<'buffer-cell', true | NotLeading> {
  readonly cell: Cell;
}

/** To the leader of the cell's shard: writes the cell unless it exists. */
export interface PutCell extends Message<'put-cell', PutReply | NotLeading> {
  readonly cell: Cell;
}

export type PutReply =
  { readonly status: 'stored' } | { readonly status: 'exists'; readonly cell: Cell } | Moved | Frozen;

/** Buffer → leader: writes the missing cells. */
interface ReplayCells extends Message<'replay-cells', ReplayReply | NotLeading> {
  readonly cells: readonly Cell[];
}

export interface ReplayReply {
  /** Requests whose buffered copies are no longer needed. */
  readonly done: readonly string[];
  readonly moved: readonly Placement[];
}

/** A term, and the position of its `lead` record in a log. */
export interface TermStart {
  readonly term: number;
  readonly leader: string;
  readonly start: number;
}

/** The last term of a log, and its length. Logs are ordered by both. */
export interface LogEnd {
  readonly term: number;
  readonly length: number;
}

/**
 * Leader → follower: log records from a position on, or none as a heartbeat. Answered by the follower's term and the
 * length of its durable log.
 */
export interface Replicate extends Message<'replicate', LogEnd> {
  /** All terms of the leader's log. The last one is its own. */
  readonly terms: readonly TermStart[];
  readonly from: number;
  readonly records: readonly LogRecord[];
  readonly committed: number;
  /** Number of records whose cells are in the index, so that a successor need not start over. */
  readonly indexed: number;
}

/** A follower without a leader → the other members of its cluster: requests to lead a term. */
export interface Vote extends Message<'vote', VoteReply> {
  readonly term: number;
  readonly end: LogEnd;
}

/** The decision of a voter, its term and its log. */
export interface VoteReply {
  readonly isGranted: boolean;
  readonly term: number;
  readonly end: LogEnd;
}

/** A server that lost its disk → the other members of its cluster: ends all terms before this one. */
export interface Fence extends Message<'fence', FenceReply> {
  readonly term: number;
}

export interface FenceReply {
  /** The highest term that the server has heard of or asked for. */
  readonly highest: number;
  readonly end: LogEnd;
}

/** Client → worker → storage: reads the cells of a row, or the newest cell (highest ref key) of a column. */
export interface ReadCells {
  readonly kind: 'read-cells';
  readonly row: string;
  /** Null for the whole row. */
  readonly latestOf: string | null;
  /** Whether a follower may answer. */
  readonly mayBeBehind: boolean;
}

/** The result of a read. Followers may lag behind their leader. */
export interface Found {
  readonly status: 'found';
  readonly cells: readonly Cell[];
  readonly source: 'leader' | 'follower';
}

/** Client → worker → leader of the shard: moves it to another cluster. */
export interface MoveShard {
  readonly kind: 'move-shard';
  readonly shard: number;
  readonly to: number;
}

/** Leader → leader: a frozen shard with all its cells in order. Answered by true once it is durable there. */
export interface TakeShard extends Message<'take-shard', true | NotLeading> {
  readonly placement: Placement;
  readonly cells: readonly Cell[];
}

/**
 * Trigger runner → leader: requests cells of these shards from these positions on. If there are none, the leader waits
 * for new ones.
 */
export interface PollCells extends Message<'poll-cells', PollReply | NotLeading> {
  readonly from: readonly (readonly [shard: number, position: number])[];
}

export interface PollReply {
  readonly cells: readonly { readonly shard: number; readonly position: number; readonly cell: Cell }[];
  readonly moved: readonly Placement[];
}

/** Client → worker: writes a cell unless it exists. */
export interface WriteCell extends Message<'write-cell', WorkerReply> {
  readonly cell: Cell;
}

/** `buffered`: accepted, but not readable before the shard's leader is back. `unavailable`: the outcome is unknown. */
export type WorkerReply =
  | { readonly status: 'stored' | 'buffered' | 'moving' | 'unavailable' }
  | { readonly status: 'exists'; readonly cell: Cell }
  | Found;

/** Requests that only the leader of a cluster can serve. */
export type LeaderMessage =
  | BufferCell
  | ReplayCells
  | TakeShard
  | PollCells
  | PutCell
  | (ReadCells & Message<'read-cells', Found | Moved | Frozen | NotLeading>)
  | (MoveShard & Message<'move-shard', { readonly status: 'moving' } | Moved | NotLeading>);
export type StorageMessage = LeaderMessage | Replicate | Vote | Fence;

export type WorkerMessage =
  WriteCell | (ReadCells & Message<'read-cells', WorkerReply>) | (MoveShard & Message<'move-shard', WorkerReply>);
