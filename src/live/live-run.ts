import type { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import type { Plan } from '../search/plan.ts';
import type { OutputLine } from '../text/output-lines.ts';

/**
 * The plan of a live run. `operations` is empty: clients draw them from the seed as they go. The times of the faults count
 * from the end of the warm-up, in which clients run without faults until each kind of operation has had an answer.
 */
export type LivePlan = Plan & Required<Pick<Plan, 'live'>>;

export interface LiveRunOptions {
  /** Receives `history.jsonl` and `logs/HOST.log`, which grow during the run. It is created if it does not exist. */
  readonly directory: string;
  /** Uses loopback proxies instead of network namespaces. Default: only if namespaces are not available. */
  readonly proxies?: boolean;
  /** Stops the run at once, without final operations. */
  readonly signal?: AbortSignal;
  /** Called with each entry of the history, in order, including those of the nemesis. */
  readonly onOperation?: (operation: Operation) => void;
  /** Called at the beginning of each phase, such as `starting db`. */
  readonly onProgress?: (message: string) => void;
  /** Called at the end, before the disks are discarded. If it returns true, they are saved as `data.tar.gz`. */
  readonly shouldKeepData?: (run: LiveRun) => boolean | Promise<boolean>;
}

/** How a run ended. A `message` is complete: it names the host, and ends with its last output. */
export type Ending =
  | { readonly type: 'completed' }
  /** By the signal. */
  | { readonly type: 'stopped' }
  /** A host was not ready again after the last fault. No final operations were performed. */
  | { readonly type: 'not-recovered'; readonly host: string; readonly message: string }
  /** The test does not work even without faults: a host, a hook or a kind of operation fails. */
  | { readonly type: 'failed-to-start'; readonly message: string }
  /** A client function is invalid, the process of the clients died, or a file could not be written. */
  | { readonly type: 'failed'; readonly message: string };

/** The record of a live run. Nothing in it has been checked. */
export interface LiveRun {
  /**
   * Has the entries of a simulated run: `topology`, `start-KIND`, `stop-KIND`, `heal`, `final`, `caveats`, and `exit`
   * of a host. Time 0 is the start of the clients; it is empty if they never started. An operation has the field `node`
   * only if its client named exactly one host with `pick` or `home`.
   */
  readonly history: History;
  /**
   * The output of all hosts on the history's clock, so negative during the start. The node `clients` has the output of
   * the client functions, and their uncaught errors.
   */
  readonly logs: readonly OutputLine[];
  readonly ending: Ending;
}
