import { Component } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import type { ProduceReply, Refused } from '../servers/messages.ts';
import type { Answer, Session } from './session.ts';

/** The key under which a session caches the active controller. */
const CONTROLLER = 'controller';

/**
 * An idempotent producer. It assigns per-partition sequence numbers, so that a retried record is appended only once.
 * After an unknown outcome, it requests a new producer id, because it can't know which sequence numbers were used.
 */
export class Producer extends Component<{ host: Host; session: Session }> {
  readonly #sequences = new Map<string, number>();
  #id: number | undefined = undefined;
  #requests = 0;

  *send(partition: string, values: readonly unknown[], deadline: number): Task<Answer<ProduceReply>> {
    const id = this.#id ?? (yield* this.#begin(deadline));
    if (id === undefined)
      return { status: 'refused', why: 'could not get a producer id', mayRetry: true } satisfies Refused;
    const first = this.#sequences.get(partition) ?? 0;
    const records = values.map((value, i) => ({ producer: { id, epoch: 0, sequence: first + i }, value }));
    const answer = yield* this.session.ask(partition, deadline, (connection) => ({
      kind: 'produce',
      connection,
      partition,
      records,
      isTransactional: false,
    }));
    if (answer.status === 'ok') this.#sequences.set(partition, first + values.length);
    if (answer.status === 'unsure') this.#id = undefined;
    return answer;
  }

  *#begin(deadline: number): Task<number | undefined> {
    const request = `${this.host.name}/${++this.#requests}`;
    const message = { kind: 'new-producer-id', request } as const;
    const answer = yield* this.session.ask(CONTROLLER, deadline, () => message);
    if (answer.status !== 'ok') return undefined;
    this.#id = answer.id;
    this.#sequences.clear();
    return answer.id;
  }
}

const COORDINATOR = 'transactions';

/** One record for one partition. */
export interface Outgoing {
  readonly partition: string;
  readonly value: unknown;
}

/**
 * The outcome of a transaction. `aborted` means that it had no effect. `fenced` means that it never began, because
 * another producer had claimed the transactional id.
 */
export type TransactionEnd =
  | { readonly is: 'committed'; readonly offsets: readonly number[] }
  | { readonly is: 'fenced' | 'aborted' | 'unknown'; readonly why: string };

/**
 * A transactional producer, whose records become visible atomically across partitions. The producer is fenced off when
 * another producer claims the same transactional id.
 */
export class TransactionalProducer extends Component<{ session: Session; transactionalId: string }> {
  #stamp: { readonly id: number; readonly epoch: number } | undefined = undefined;

  /** Claims the transactional id, if necessary. Returns the error, or undefined. */
  *begin(deadline: number): Task<string | undefined> {
    if (this.#stamp !== undefined) return undefined;
    const answer = yield* this.session.ask(COORDINATOR, deadline, (connection) => ({
      kind: 'init-transactions',
      connection,
      transactionalId: this.transactionalId,
    }));
    if (answer.status !== 'ok') return answer.why;
    this.#stamp = { id: answer.id, epoch: answer.epoch };
    return undefined;
  }

  /** Whether the id is claimed and no error has occurred since. */
  get isReady(): boolean {
    return this.#stamp !== undefined;
  }

  /**
   * Runs one transaction. If this producer gives up halfway, the transaction is aborted by a timeout or by the next
   * producer that claims the id.
   */
  *run(records: readonly Outgoing[], isCommit: boolean, deadline: number): Task<TransactionEnd> {
    const refusal = yield* this.begin(deadline);
    const stamp = this.#stamp;
    if (refusal !== undefined || stamp === undefined) return { is: 'aborted', why: refusal ?? 'no producer id' };
    this.#stamp = undefined;
    const partitions = [...new Set(records.map(({ partition }) => partition))];
    const added = yield* this.session.ask(COORDINATOR, deadline, (connection) => ({
      kind: 'add-partitions',
      connection,
      ...stamp,
      partitions,
    }));
    if (added.status !== 'ok') {
      // No records have been written yet. If the producer was fenced, any transaction that an earlier attempt opened
      // has also ended.
      const isFenced = added.status === 'refused' ? !added.mayRetry : added.isRefusedNow === true;
      return { is: isFenced ? 'fenced' : 'aborted', why: added.why };
    }
    const offsets: number[] = [];
    for (const partition of partitions) {
      const written = yield* this.#write(partition, records, stamp, deadline);
      if (written.status !== 'ok') return { is: 'aborted', why: written.why };
      records
        .filter((record) => record.partition === partition)
        .forEach((record, i) => (offsets[records.indexOf(record)] = written.offsets[i] ?? -1));
    }
    const ended = yield* this.session.ask(COORDINATOR, deadline, (connection) => ({
      kind: 'end-transaction',
      connection,
      ...stamp,
      isCommit,
    }));
    if (ended.status === 'ok') {
      this.#stamp = { id: stamp.id, epoch: stamp.epoch + 1 };
      return isCommit ? { is: 'committed', offsets } : { is: 'aborted', why: 'aborted by the client' };
    }
    return { is: ended.status === 'refused' || !isCommit ? 'aborted' : 'unknown', why: ended.why };
  }

  *#write(
    partition: string,
    records: readonly Outgoing[],
    { id, epoch }: { readonly id: number; readonly epoch: number },
    deadline: number,
  ): Task<Answer<ProduceReply>> {
    const own = records
      .filter((record) => record.partition === partition)
      .map(({ value }, sequence) => ({ producer: { id, epoch, sequence }, value }));
    return yield* this.session.ask(partition, deadline, (connection) => ({
      kind: 'produce',
      connection,
      partition,
      records: own,
      isTransactional: true,
    }));
  }
}
