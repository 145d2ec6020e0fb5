import { Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import { type LogRecord, NO_PRODUCER } from './partition-log.ts';
import type { ReplicaContext } from './replica.ts';
import type { Leadership } from './leadership.ts';

interface CoordinatorStateContext extends ReplicaContext {
  /** Restores the state from the partition's records. */
  readonly restore: (records: readonly LogRecord[]) => void;
}

/**
 * A coordinator's state, stored in an internal partition. The partition's leader acts as the coordinator. Before
 * serving, a new coordinator makes sure that its predecessors' records are committed, and loads them.
 */
export class CoordinatorState extends Component<CoordinatorStateContext> {
  #loadedUnder: Leadership | undefined = undefined;

  /** Whether this broker is the coordinator now. */
  get isLoaded(): boolean {
    return this.#loadedUnder !== undefined && this.replica.leadership === this.#loadedUnder;
  }

  /** Loads the state. Returns false if this broker does not lead, or can't confirm what was committed before. */
  *load(): Task<boolean> {
    const { leadership } = this.replica;
    if (leadership === undefined) return false;
    if (leadership === this.#loadedUnder) return true;
    // Commit a no-op to confirm that this broker really is the leader.
    if (!(yield* this.write(null)) || this.replica.leadership !== leadership) return false;
    if (this.isLoaded) return true;
    this.restore(this.replica.log.slice(0));
    this.#loadedUnder = leadership;
    return true;
  }

  /** Appends a record. Returns true once it is committed; false if the outcome is unknown. */
  *write(value: unknown): Task<boolean> {
    const { leadership } = this.replica;
    if (leadership === undefined) return false;
    const offset = this.replica.append({
      type: 'data',
      leaderEpoch: leadership.epoch,
      producer: NO_PRODUCER,
      isTransactional: false,
      value,
    });
    return yield* this.replica.awaitCommit(offset, this.config.commitTimeoutMicros);
  }
}
