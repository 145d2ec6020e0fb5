/**
 * Properties of a runner that affect the search, the CLI and the reports.
 *
 * @experimental
 */
export interface Capabilities {
  /** Runs take milliseconds, so commands spend many extra ones on a failure without being asked. */
  readonly isFast: boolean;
  /** Runs take seconds, so commands perform fewer runs by default and skip optional ones. */
  readonly isSlow: boolean;
  /** A run takes minutes. Commands perform one, report its progress, and save it. They neither trace nor vary it. */
  readonly isLong: boolean;
  /**
   * The runner calls the code of `System.build` itself. It can replace that code and observe each action, and a run
   * depends on nothing else.
   */
  readonly isWhiteBox: boolean;
  /**
   * The claim's fault model alone decides which faults occur, down to slow links and faults that never heal. Otherwise
   * the runner's `supports` decides, and the fault model allows everything by default.
   */
  readonly followsFaultModel: boolean;
  /** A program can be nondeterministic even though `replay` is `exact`, so each failure's first history is kept. */
  readonly mayDiverge: boolean;
  /** The runner starts the nodes as real processes, as with `--live`. */
  readonly isLive: boolean;
  /** Nothing shows which files the user's programs load, so their results cannot be resumed. */
  readonly hidesCode: boolean;
  /** Messages travel on the kernel's network, so they can be traced, and plans can have link priorities. */
  readonly usesKernelNetwork: boolean;
  /** Nodes emit messages, disk writes and elections as events, so ambushes and scripts can follow them. */
  readonly emitsEvents: boolean;
  /** Hosts have simulated files, so a crash can wait for a file operation. */
  readonly simulatesFiles: boolean;
  /** `replay --inspect` stops in the code under test. */
  readonly canInspect: boolean;
  /** A hung node blocks the thread until a timeout, so any error ends the search. */
  readonly mayBlock: boolean;
  /** Faults do not affect the links of clients. */
  readonly hasReliableClientLinks: boolean;
  /** Servers must be numbered consecutively, so shrinking removes only the last server. */
  readonly needsConsecutiveServers: boolean;
  /** Races depend on request timing, so shrinking preserves each operation's start time, not its think time. */
  readonly keepsStartTimes: boolean;
  /** `tryOut` already runs a command's first plan, and `run` reuses that result if it is called on the same thread. */
  readonly triesFirstPlan: boolean;
  /** The runner interrupts requests on purpose, so their errors say nothing about availability. */
  readonly interruptsRequests: boolean;
}

/** The capabilities of a runner that declares none. */
export const NO_CAPABILITIES: Capabilities = {
  isFast: false,
  isSlow: false,
  isLong: false,
  isWhiteBox: false,
  followsFaultModel: false,
  mayDiverge: false,
  isLive: false,
  hidesCode: false,
  usesKernelNetwork: false,
  emitsEvents: false,
  simulatesFiles: false,
  canInspect: false,
  mayBlock: false,
  hasReliableClientLinks: false,
  needsConsecutiveServers: false,
  keepsStartTimes: false,
  triesFirstPlan: false,
  interruptsRequests: false,
};
