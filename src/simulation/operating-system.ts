export interface SocketAddress {
  readonly address: string;
  readonly port: number;
}

export interface Route {
  readonly from: SocketAddress;
  readonly to: SocketAddress;
}

/** A message between two nodes that have an operating system. */
export type Packet = Segment | Datagram;

/** A UDP datagram, or a "port unreachable" response. */
export interface Datagram extends Route, Pick<Segment, 'data' | 'source'> {
  readonly kind: 'datagram' | 'unreachable';
}

/** A TCP segment. */
export interface Segment {
  readonly kind: 'syn' | 'syn-ack' | 'data' | 'fin' | 'rst';
  /** The host that connected and a number, such as `c1:7`. Unique in a run. */
  readonly connection: string;
  /** From the client to the server. */
  readonly route: Route;
  readonly isFromServer: boolean;
  /** Position among the segments of its direction, from 0. A retransmission repeats it. -1 for an `rst` that overtakes data. */
  readonly sequence: number;
  /** For an `rst` sent by a program: the number of earlier segments. It overtakes them only if they are late. */
  readonly follows?: number;
  /** The payload, one character per byte (latin1). */
  readonly data: string;
  /** Set if the next segment has the rest of the same writes. */
  readonly isContinued?: true;
  /** If the connection breaks partway through these writes: the number of bytes that are lost. */
  readonly lostBytes?: number;
  /** If the host finds sources: the line of the user's code that wrote the payload, as `file:line:column`. */
  readonly source?: string;
}

/** The part of a node that keeps working while its program is paused or dead. It receives all of the node's messages. */
export interface OperatingSystem {
  receive(from: string, packet: Packet): void;
  /** The program was killed. */
  kill(): void;
  /** The machine is off until its program starts again. Precedes `kill`. */
  losePower(): void;
  /** The time between SIGTERM and a kill; undefined if the program is not made of processes that get signals. */
  readonly graceMicros: number | undefined;
  /** Sends SIGTERM to the program, once. Calls `onEnded` when its processes have ended, for whatever reason. */
  terminate(onEnded: () => void): void;
  /** The connections of the running program, if it is a store. */
  sessions(): StoreSessions | undefined;
}

/** The faults that a store can inflict on its clients. Each method returns a function that ends the fault. */
export interface StoreSessions {
  /** Terminates a share of the open sessions now, and then a session at this share of the requests. */
  terminate(perMillion: number): () => void;
  /** Makes the open sessions read-only, and closes them at the end. */
  demote(): () => void;
}

/** Coverage marks of `StoreSessions`. */
export const SESSION_TERMINATED = 'fault terminated-session: applied';
export const SESSION_DEMOTED = 'fault read-only: applied';

/** Acts on real servers through the hooks of their roles, which takes time. */
export interface Operator {
  /** The server that takes the place of a primary while there is none. */
  readonly standIn: string;
  /** Asks the servers for their leader. Calls `done` when `isPrimary` of their programs has the answer. */
  findLeader(done: () => void): void;
  /** False if faults must not overlap and a custom fault has overrun its time. The result then includes a note. */
  admitsFault(): boolean;
  /** Begins a fault that the test defines. Returns a function that asks it to end. */
  beginFault(id: number, kind: `custom-${string}`, servers: readonly string[]): () => void;
  /**
   * Retires a server permanently, and returns a function that promotes another server in its role. If there is no other
   * server, returns undefined and keeps this one.
   */
  retire(server: string): (() => void) | undefined;
}
