import type { DataCall } from '../experiments/data-call.ts';

/** A job that runs without any request. */
export interface Poller {
  /** See `Job.job`. */
  readonly job: string;
  /** For each host, the number of rounds that can be under way at once. */
  readonly loops: Map<string, number>;
  /** The calls that one round makes on the saved data. */
  calls: readonly DataCall[];
  /** The tables that a round changes even when the service is idle. */
  tablesChangedWhileIdle: readonly string[];
  /** Set once an experiment lists this poller. */
  isRaced?: true;
  /** Set if other actors also send the poller's first call. */
  isShared?: true;
  /** Whether the first call asks only for work that is due at the time it is sent. Undefined until known. */
  readsClock?: boolean;
  /** Set once a trial times out waiting for the poller's next round. */
  isRare?: true;
}
