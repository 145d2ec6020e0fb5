import type { DataCall } from '../data-call.ts';

/** A job that runs without any request. */
export interface Poller {
  /** See `Job.job`. */
  readonly job: string;
  /** For each host, the number of rounds that can be under way at once. */
  readonly loops: Map<string, number>;
  /** The calls of a round on the saved data. */
  calls: readonly DataCall[];
  /** The tables that such a round changes. */
  tickingTables: readonly string[];
  /** Set once an experiment has listed it. */
  isRaced?: true;
  /** Set if other actors send its first call too. */
  isShared?: true;
  /** Whether its first call asks for the work that is due when it is sent; undefined until that is known. */
  readsClock?: boolean;
  /** Set once a trial has waited in vain for its next round. */
  isRare?: true;
}
