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
  /**
   * The segment's zero-based position in its direction of the connection. A retransmission keeps its number, and an
   * `rst` that overtakes data has -1.
   */
  readonly sequence: number;
  /**
   * For an `rst` that a program sent, the number of segments sent before it. The `rst` overtakes those segments only if
   * they are delayed.
   */
  readonly follows?: number;
  /** The payload, one character per byte (latin1). */
  readonly data: string;
  /** For an `rst`, the write whose loss has broken the connection. Only traces read it. */
  readonly lostData?: string;
  /** Set if the written data continues in the next segment. */
  readonly isContinued?: true;
  /** The number of bytes that are lost, if the connection breaks partway through the written data. */
  readonly lostBytes?: number;
  /**
   * The location in the user's code that wrote the payload, as `file:line:column`. Set only if the host tracks source
   * locations.
   */
  readonly source?: string;
}

/** The part of a node that keeps working while its program is paused or dead. It receives all of the node's messages. */
export interface OperatingSystem {
  receive(from: string, packet: Packet): void;
  /** The kind of a datagram's event. */
  kindOf(datagram: Datagram): string;
  /** The program was killed. */
  kill(): void;
  /** Turns the machine off until its program restarts. Called before `kill`. */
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
  /**
   * Terminates each open session with probability `perMillion`. Until the fault ends, each request then terminates a
   * session with the same probability.
   */
  terminate(perMillion: number): () => void;
  /** Makes the open sessions read-only, and closes them when the fault ends. */
  demote(): () => void;
}

/** Coverage marks of `StoreSessions`. */
export const SESSION_TERMINATED = 'fault terminated-session: applied';
export const SESSION_DEMOTED = 'fault read-only: applied';

/** Administers real servers by calling their roles' hooks. These actions take time to complete. */
export interface Operator {
  /** The server to hit when a fault targets the primary but there is none. */
  readonly standIn: string;
  /** Asks the servers who their leader is, and calls `done` once each program's `isPrimary` reflects the answer. */
  findLeader(done: () => void): void;
  /**
   * Whether another fault may begin. Returns false if faults must not overlap and a custom fault is still running past
   * its planned end, in which case the run's result gets a note.
   */
  admitsFault(): boolean;
  /** Begins a fault that the test defines. Returns a function that asks it to end. */
  beginFault(id: number, kind: `custom-${string}`, servers: readonly string[]): () => void;
  /**
   * Retires a server permanently, and returns a function that promotes another server in its role. If there is no other
   * server, returns undefined and keeps this one.
   */
  retire(server: string): (() => void) | undefined;
}

/** The threads of one boot of a host, as far as faults can control them. */
export interface Threads {
  /** Lets threads stall until the returned function is called, or the boot ends. Neither releases any thread. */
  openWindow(window: StallWindow, onStall: (stall: ThreadStall) => void): () => void;
}

/** Where threads stall. Sites are 32-bit hashes; see docs/internals/stalls.md. */
export interface StallWindow {
  /** The only site, or the one at which the sweep starts. */
  readonly site: number;
  /** For a sweep: the mean time in which it passes one site. */
  readonly paceMicros?: number;
  readonly stallsOnce: boolean;
  /** Whether a sweep includes clock readings. */
  readonly watchesClock?: boolean;
  /** Whether a sweep leaves out the sites that timers lead to, rather than the network or the disk. */
  readonly sparesHousekeeping?: boolean;
}

/** A thread that is being held. */
export interface ThreadStall {
  /** The id that the program sees. */
  readonly thread: number;
  readonly threadName: string;
  readonly site: number;
  /** The name of a system call, or `clock`. */
  readonly call: string;
  /** Nearest first. Each is a function, or else a file with an offset. */
  readonly callers: readonly string[];
  /** The nearest caller outside the standard library of its language. */
  readonly function: string | undefined;
  /** Called once, when the thread is released or has ended. */
  onEnd?: () => void;
  /** Has no effect after the end. */
  release(): void;
}
