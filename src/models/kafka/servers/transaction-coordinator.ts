import { childContext, Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import { CoordinatorState } from './coordinator-state.ts';
import type {
  AddPartitions,
  DoneReply,
  EndTransaction,
  InitTransactions,
  InitTransactionsReply,
  Refused,
  Unsure,
  WriteMarker,
} from './messages.ts';
import type { LogRecord } from './partition-log.ts';
import type { Replica, ReplicaContext } from './replica.ts';

/** The state of a transactional id, as plain data. The latest record in the log is the current state. */
export interface TransactionState {
  readonly transactionalId: string;
  readonly id: number;
  /**
   * The producer epoch. Producers with a lower epoch are fenced off. The epoch increases whenever a transaction ends
   * (KIP-890).
   */
  readonly epoch: number;
  readonly status: 'empty' | 'open' | 'committing' | 'aborting';
  readonly partitions: readonly string[];
  /** Outcome of the last transaction. */
  readonly wasCommitted: boolean;
}

/**
 * Returns a transaction's state once it is decided to commit or abort. The epoch increases, and the markers carry the
 * new epoch.
 */
function ending(state: TransactionState, isCommit: boolean): TransactionState {
  const status = isCommit ? 'committing' : 'aborting';
  return { ...state, epoch: state.epoch + 1, status, wasCommitted: isCommit };
}

/**
 * Whether a state transition is legal under KIP-98, with the epoch rules of KIP-890. Rewriting the same state is
 * allowed.
 */
function mayFollow(before: TransactionState, after: TransactionState): boolean {
  const epochs = after.epoch - before.epoch;
  const hasAllPartitions = before.partitions.every((partition) => after.partitions.includes(partition));
  if (before.status === 'empty')
    return after.status === 'empty' ? epochs === 0 || epochs === 1 : after.status === 'open' && epochs === 0;
  if (before.status === 'open')
    return after.status !== 'empty' && hasAllPartitions && epochs === (after.status === 'open' ? 0 : 1);
  return epochs === 0 && (after.status === 'empty' || after.status === before.status);
}

const BUSY: Refused = { status: 'refused', why: 'the previous transaction is still completing', mayRetry: true };
const FENCED: Refused = { status: 'refused', why: 'producer fenced', mayRetry: false };
const UNSURE: Unsure = { status: 'unsure', why: 'replication unconfirmed' };
const RETRY_MICROS = 60_000;

/**
 * The transaction coordinator, which runs on the leader of the transaction state partition (KIP-98, KIP-890). It ends a
 * transaction in two phases: it logs the outcome, then writes a marker to every partition involved. It also aborts
 * transactions that time out, and fences old producers by epoch.
 */
export class TransactionCoordinator extends Component<ReplicaContext> {
  readonly #state = new CoordinatorState(
    childContext(this, { restore: (records: readonly LogRecord[]) => this.#load(records) }),
  );
  readonly #states = new Map<number, TransactionState>();
  readonly #holders = new Map<string, number>();
  readonly #openSince = new Map<number, number>();
  readonly #ending = new Set<number>();

  *init({ transactionalId }: InitTransactions): Task<InitTransactionsReply> {
    if (!(yield* this.#state.load())) return this.replica.redirectElsewhere();
    const known = this.#states.get(this.#holders.get(transactionalId) ?? 0);
    const claimed = this.claim(transactionalId, known);
    if (claimed.id === known?.id && known.status !== 'empty') {
      if (known.status === 'open') yield* this.#end(known, false);
      return BUSY;
    }
    if (!(yield* this.#write(claimed))) return UNSURE;
    return { status: 'ok', id: claimed.id, epoch: claimed.epoch };
  }

  /** A known transactional id keeps its producer id with the next epoch, which fences the previous holder. */
  protected claim(transactionalId: string, known: TransactionState | undefined): TransactionState {
    if (known !== undefined) return { ...known, epoch: known.epoch + 1 };
    return {
      transactionalId,
      id: -1 - this.#states.size,
      epoch: 0,
      status: 'empty',
      partitions: [],
      wasCommitted: false,
    };
  }

  *addPartitions({ id, epoch, partitions }: AddPartitions): Task<DoneReply> {
    if (!(yield* this.#state.load())) return this.replica.redirectElsewhere();
    const state = this.#states.get(id);
    if (state?.epoch !== epoch) return FENCED;
    if (state.status !== 'empty' && state.status !== 'open') return BUSY;
    const all = [...new Set([...state.partitions, ...partitions])];
    return (yield* this.#write({ ...state, status: 'open', partitions: all })) ? { status: 'ok' } : UNSURE;
  }

  /** Ends a transaction. A repeated request gets the same answer as the first. */
  *end({ id, epoch, isCommit }: EndTransaction): Task<DoneReply> {
    if (!(yield* this.#state.load())) return this.replica.redirectElsewhere();
    const state = this.#states.get(id);
    if (state?.epoch === epoch + 1 && state.status !== 'open' && state.wasCommitted === isCommit) {
      // Write the state again even if the transaction is complete. This broker may be a deposed coordinator that
      // reached this epoch through writes that were never replicated.
      return (yield* this.#write(state)) ? { status: 'ok' } : UNSURE;
    }
    if (state?.epoch !== epoch || state.status !== 'open') return FENCED;
    return (yield* this.#end(state, isCommit)) ? { status: 'ok' } : UNSURE;
  }

  /** Aborts overdue transactions, and completes those that an earlier coordinator started to end. */
  *watch(): Task<void> {
    const { host, config } = this;
    for (;;) {
      yield* host.sleep(config.transactionTimeoutMicros >> 2);
      if (this.replica.leadership === undefined || !(yield* this.#state.load())) continue;
      for (const state of this.#states.values()) {
        const since = this.#openSince.get(state.id) ?? host.now();
        this.#openSince.set(state.id, since);
        const isOverdue = state.status === 'open' && host.now() - since > config.transactionTimeoutMicros;
        host.sometimes('kafka: an abandoned transaction is aborted', isOverdue);
        if (isOverdue) host.spawn('abort', this.#end(state, false));
        else if (state.status === 'committing' || state.status === 'aborting') this.#finish(state);
      }
    }
  }

  *#end(state: TransactionState, isCommit: boolean): Task<boolean> {
    const ended = ending(state, isCommit);
    if (!(yield* this.#write(ended))) return false;
    this.#finish(ended);
    return true;
  }

  /** Updates the state in memory immediately, then waits for the change to be committed to the log. */
  *#write(state: TransactionState): Task<boolean> {
    if (state.status === 'open' && this.#states.get(state.id)?.status !== 'open')
      this.#openSince.set(state.id, this.host.now());
    this.#remember(state);
    this.host.always(this.#state.isLoaded, 'only a coordinator that has loaded its log changes a transaction', () => ({
      state,
    }));
    return yield* this.#state.write(state);
  }

  #finish(state: TransactionState): void {
    if (this.#ending.has(state.id)) return;
    this.#ending.add(state.id);
    const finished = this.host.spawn('markers', this.#writeMarkers(state));
    finished.onResolved(() => this.#ending.delete(state.id));
  }

  *#writeMarkers(state: TransactionState): Task<void> {
    const { host } = this;
    const { leadership } = this.replica;
    // Make sure that the outcome is committed before writing any markers. The original write may not have been
    // replicated.
    if (!(yield* this.#state.write(state))) return;
    const pending = state.partitions.map((partition) => host.spawn('marker', this.#writeMarker(state, partition)));
    for (const done of pending) yield* host.wait(done, Infinity, 'markers of a transaction');
    // If another broker was the coordinator in the meantime, these markers were abandoned and the producer may have
    // started a new transaction, whose state must not be overwritten.
    const isCurrent = this.replica.leadership === leadership && this.#states.get(state.id)?.epoch === state.epoch;
    if (isCurrent) yield* this.#write({ ...state, status: 'empty', partitions: [] });
  }

  *#writeMarker({ id, epoch, status }: TransactionState, partition: string): Task<void> {
    const { host, metadata, config } = this;
    const isCommit = status === 'committing';
    const marker: WriteMarker = { kind: 'write-marker', partition, id, epoch, isCommit };
    while (this.#state.isLoaded) {
      const { leader } = metadata.partition(partition);
      const reply = leader === null ? undefined : yield* host.call(leader, marker, config.tryTimeoutMicros);
      if (reply?.status === 'ok') return;
      yield* host.sleep(RETRY_MICROS);
    }
  }

  #load(records: readonly LogRecord[]): void {
    this.#states.clear();
    this.#holders.clear();
    this.#openSince.clear();
    for (const { value } of records) if (value !== null) this.#remember(value as TransactionState);
    this.host.sometimes('kafka: a transaction coordinator takes over', this.#states.size > 0);
  }

  #remember(state: TransactionState): void {
    const before = this.#states.get(state.id);
    const isLegal = before === undefined || mayFollow(before, state);
    this.host.always(isLegal, 'a transaction opens, ends and completes in order', () => ({ before, state }));
    this.#states.set(state.id, state);
    const holder = this.#holders.get(state.transactionalId) ?? 0;
    // Ids count down, so the lowest one is the latest.
    this.#holders.set(state.transactionalId, Math.min(holder, state.id));
  }
}

/** Appends a transaction marker to a partition, unless it is already there. Replies once the marker is committed. */
export function* writeMarker(replica: Replica, { id, epoch, isCommit }: WriteMarker): Task<DoneReply> {
  const { config, leadership } = replica;
  if (leadership === undefined) return { status: 'not-leader', leader: replica.state.leader };
  if (replica.producers.epochOf(id) < epoch)
    replica.append({
      type: isCommit ? 'commit' : 'abort',
      leaderEpoch: leadership.epoch,
      producer: { id, epoch, sequence: -1 },
      isTransactional: true,
      value: null,
    });
  const isCommitted = yield* replica.awaitCommit(replica.log.end - 1, config.commitTimeoutMicros);
  return isCommitted ? { status: 'ok' } : UNSURE;
}
