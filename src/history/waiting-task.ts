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
