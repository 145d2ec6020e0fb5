/**
 * The properties of a runner to which the search, the commands and the pages adapt.
 *
 * @experimental
 */
export interface Capabilities {
  /** A run takes seconds, so commands make fewer by default, and skip optional ones. */
  readonly isSlow: boolean;
  /** Although `replay` is `exact`, a program can defeat it. So the first history of each failure is kept. */
  readonly mayDiverge: boolean;
  /** It runs the nodes as real processes, as `--live` requests. */
  readonly isLive: boolean;
  /** Messages travel on the kernel's network, so they can be traced, and plans can have link priorities. */
  readonly usesKernelNetwork: boolean;
  /** Hosts have simulated files, so a crash can wait for a file operation. */
  readonly simulatesFiles: boolean;
  /** `replay --inspect` stops in the code under test. */
  readonly canInspect: boolean;
  /** A node that hangs blocks the calling thread until a timeout. So Ctrl-C exits at once, and one error ends a search. */
  readonly mayBlock: boolean;
  /** Faults do not affect the links of clients. */
  readonly hasReliableClientLinks: boolean;
  /** The numbers of the servers must have no gaps, so shrinking removes only the last one. */
  readonly needsConsecutiveServers: boolean;
  /** Requests race within their latency, so shrinking keeps the start time of each operation, not its think time. */
  readonly keepsStartTimes: boolean;
  /** Each run loads the code under test again, so V8 should spend little time on optimizing it. */
  readonly reloadsCode: boolean;
  /** `tryOut` runs the first plan of a command, and `run` returns that result in the same thread. */
  readonly triesFirstPlan: boolean;
  /** One run performs all experiments of an atomicity test, and repeats its own findings. Each of them gets a case. */
  readonly runsExperiments: boolean;
}

/** The capabilities of a runner that declares none. */
export const NO_CAPABILITIES: Capabilities = {
  isSlow: false,
  mayDiverge: false,
  isLive: false,
  usesKernelNetwork: false,
  simulatesFiles: false,
  canInspect: false,
  mayBlock: false,
  hasReliableClientLinks: false,
  needsConsecutiveServers: false,
  keepsStartTimes: false,
  reloadsCode: false,
  triesFirstPlan: false,
  runsExperiments: false,
};
