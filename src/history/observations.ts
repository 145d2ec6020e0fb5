import type { Operation } from './operation.generated.ts';

/** The `f` of the observation that `host.always` records. */
export const BROKEN_INVARIANT = 'broken-invariant';

/** The `value` of a `broken-invariant` observation. */
export interface BrokenInvariant {
  readonly invariant: string;
  readonly details?: object;
}

/** The `f` of the observation that ends the history of a model that was stopped in a livelock. */
export const LIVELOCK = 'livelock';

/** The `value` of a `livelock` observation. It describes the last steps of the run. */
export interface Livelock {
  readonly steps: number;
  /** The simulated time that these steps took. */
  readonly micros: number;
  /** Whether some operations succeeded in spite of the livelock. */
  readonly hasProgress: boolean;
  /** The most frequent steps, in descending order. */
  readonly repeated: readonly Repetition[];
}

/** A kind of message that a node received from another, or a task that the node ran. */
export interface Repetition {
  readonly node: string;
  /** The kind of the message, or the name of the task. */
  readonly name: string;
  /** The sender of the message; absent for a task. */
  readonly from?: string;
  readonly times: number;
}

export function isLivelock({ f, process, value }: Operation): boolean {
  return f === LIVELOCK && typeof process === 'string' && Array.isArray((value as Livelock | null)?.repeated);
}

/** A blocked task and the nodes that it waits for. A wait-for graph in a history is a list of these. */
export interface WaitingTask {
  /** Number of the task in the graph. */
  readonly task: number;
  readonly node: string;
  readonly name: string;
  /** Index in the history of the client operation that the task performs; null for other tasks. */
  readonly operation: number | null;
  readonly waitsFor: string;
  readonly sinceMicros: number;
  /** When the wait times out, in microseconds since the start of the run. Null if it has no timeout. */
  readonly untilMicros: number | null;
  /** Nodes that have not answered yet, and the number of answers that are still needed. */
  readonly nodes: readonly string[];
  readonly need: number;
  /** Numbers of the tasks that work on the awaited result. */
  readonly next: readonly number[];
}
