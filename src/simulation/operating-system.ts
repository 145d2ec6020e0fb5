/** A TCP segment between two nodes that have an operating system. */
export interface Segment {
  readonly kind: 'syn' | 'syn-ack' | 'data' | 'fin' | 'rst';
  /** Host and port of the end that connected, such as `c1:32768`. Unique in a run. */
  readonly connection: string;
  /** The server's port. */
  readonly port: number;
  readonly isFromServer: boolean;
  /** Position among the segments of its direction, from 0. A retransmission repeats it. -1 for `rst`. */
  readonly sequence: number;
  /** The payload, one character per byte (latin1). */
  readonly data: string;
  /** In traced runs: the line of the user's code that wrote the payload, as `file:line:column`. */
  readonly source?: string;
}

/** The part of a node that keeps working while its program is paused or dead. It receives all of the node's messages. */
export interface OperatingSystem {
  receive(from: string, segment: Segment): void;
  /** The program was killed. */
  kill(): void;
  /** The machine is off until its program starts again. Precedes `kill`. */
  losePower(): void;
}
