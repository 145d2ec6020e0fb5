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
