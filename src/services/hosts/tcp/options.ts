/** The options of a TCP socket that its endpoint enforces. */
export interface TcpOptions {
  /** How much the peer may send that the program has not read. */
  readonly receiveBufferBytes: number;
  /** The idle time before the first keep-alive probe; 0 for no probes. */
  readonly keepAliveMicros: number;
  readonly probeIntervalMicros: number;
  readonly maxProbes: number;
  /** `TCP_USER_TIMEOUT`. Unless it is 0, it replaces the numbers of retransmissions and probes. */
  readonly userTimeoutMicros: number;
  readonly maxSynRetries: number;
}

/** The defaults of Linux, with keep-alive probes as Node configures them. */
export const DEFAULT_OPTIONS: TcpOptions = {
  receiveBufferBytes: 128 << 10,
  keepAliveMicros: 0,
  probeIntervalMicros: 1_000_000,
  maxProbes: 10,
  userTimeoutMicros: 0,
  maxSynRetries: 6,
};

/** Typical sizes for a new Linux connection. Must match the supervisor's `c/socket-options.c`. */
export const SEND_BUFFER_BYTES = { remote: 262_144, local: 2_621_440 } as const;
