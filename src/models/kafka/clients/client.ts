import { childContext, Component } from 'capcheck/unstable/parts';
import type { Client, Completion, Host, PlannedOperation, Task } from 'capcheck/unstable/simulation';
import { type Read, Worker } from './worker.ts';
import type { Fetch } from '../servers/messages.ts';
import { Producer, TransactionalProducer } from './producer.ts';
import { Session, type SessionContext } from './session.ts';

/**
 * A send step, as in Jepsen's Kafka workload: `["send", partition, value]` in the invocation, and `["send", partition,
 * [offset, value]]` in the completion.
 */
type SendStep = readonly ['send', string, unknown];

/** How long an `assign` operation takes. It is local to the client and contacts no broker. */
const ASSIGN_MICROS = 50;

/** An application: sends records and polls partitions. */
export class KafkaClient extends Component<SessionContext & { isWorker: boolean }> implements Client {
  readonly #session = new Session(this);
  readonly #producer = new Producer({ host: this.host, session: this.#session });
  readonly #consumer = new Consumer({ host: this.host, session: this.#session });

  readonly #transactional = new TransactionalProducer({ session: this.#session, transactionalId: this.host.name });
  readonly #worker = new Worker(childContext(this, { session: this.#session, heartbeats: new Session(this) }));

  start(): void {
    if (this.isWorker) this.#worker.subscribe();
  }

  *perform(operation: PlannedOperation): Task<Completion> {
    const { doubted } = this.#session;
    doubted.clear();
    const completion = yield* this.#dispatch(operation);
    if (doubted.size === 0) return completion;
    return { ...completion, extra: { resentAfterUnknownOutcomeAt: [...doubted], ...completion.extra } };
  }

  #dispatch(operation: PlannedOperation): Task<Completion> {
    switch (operation.f) {
      case 'send':
        return this.#send(operation);
      case 'txn':
      case 'abort':
        return this.#transact(operation);
      case 'process':
        return this.#worker.process(operation);
      case 'poll':
        return this.#poll(operation);
      case 'assign':
        return this.#assign(operation);
      default:
        throw new RangeError(`unknown operation "${operation.f}". Available: send, txn, abort, process, poll, assign`);
    }
  }

  /** Sends all records to one partition, as one batch. */
  *#send(operation: PlannedOperation): Task<Completion> {
    const steps = operation.value as readonly SendStep[];
    const [, partition] = steps[0] ?? ['send', ''];
    const values = steps.map(([, , value]) => value);
    const answer = yield* this.#producer.send(partition, values, this.#session.deadlineOf(operation));
    if (answer.status === 'ok') {
      const sent = steps.map(([step, key, value], i) => [step, key, [answer.offsets[i], value]]);
      return { type: 'ok', value: sent, extra: { acknowledgedBy: answer.leader } };
    }
    return { type: answer.status === 'refused' ? 'fail' : 'info', value: steps, error: answer.why };
  }

  /** Sends records in a transaction. With `abort`, the transaction is aborted on purpose. */
  *#transact(operation: PlannedOperation): Task<Completion> {
    const { f, value } = operation;
    const steps = value as readonly SendStep[];
    const records = steps.map(([, partition, record]) => ({ partition, value: record }));
    const end = yield* this.#transactional.run(records, f === 'txn', this.#session.deadlineOf(operation));
    if (end.is !== 'committed') return { type: end.is === 'unknown' ? 'info' : 'fail', value, error: end.why };
    return { type: 'ok', value: steps.map(([step, key, record], i) => [step, key, [end.offsets[i], record]]) };
  }

  *#poll(operation: PlannedOperation): Task<Completion> {
    const { phase, value } = operation;
    const found = yield* this.#consumer.poll(this.#session.deadlineOf(operation), phase === 'final');
    if (found === undefined) return { type: 'fail', value, error: 'no leader answered' };
    return { type: 'ok', value: [['poll', found]] };
  }

  *#assign({ phase, value }: PlannedOperation): Task<Completion> {
    const isFromStart = phase === 'final';
    yield* this.host.sleep(ASSIGN_MICROS);
    this.#consumer.assign(value as readonly string[], isFromStart);
    return { type: 'ok', value, extra: { 'seek-to-beginning?': isFromStart } };
  }
}

const PAUSE_MICROS = 50_000;

/** A consumer: reads assigned partitions from its last position. */
class Consumer extends Component<{ host: Host; session: Session }> {
  readonly #positions = new Map<string, number>();
  #assigned: readonly string[] = [];

  /** Assigns partitions to this consumer. With `isFromStart`, also seeks to the beginning of each partition. */
  assign(partitions: readonly string[], isFromStart: boolean): void {
    this.#assigned = partitions;
    if (isFromStart) for (const partition of partitions) this.#positions.delete(partition);
  }

  /**
   * Polls the assigned partitions, and returns undefined if no leader answers. With `isComplete`, the poll succeeds
   * only if it reads every partition to the end.
   */
  *poll(deadline: number, isComplete: boolean): Task<Readonly<Record<string, readonly Read[]>> | undefined> {
    const found: Record<string, readonly Read[]> = {};
    const reached = new Map<string, number>();
    for (const partition of this.#assigned) {
      const records = yield* this.#read(partition, deadline, isComplete, reached);
      if (records === undefined && isComplete) return undefined;
      if (records !== undefined) found[partition] = records;
    }
    if (reached.size === 0) return undefined;
    for (const [partition, position] of reached) this.#positions.set(partition, position);
    return found;
  }

  *#read(
    partition: string,
    deadline: number,
    isComplete: boolean,
    reached: Map<string, number>,
  ): Task<readonly Read[] | undefined> {
    const records: Read[] = [];
    let offset = this.#positions.get(partition) ?? 0;
    for (;;) {
      const message: Fetch = { kind: 'read-records', partition, offset };
      const answer = yield* this.session.ask(partition, deadline, () => message);
      if (answer.status !== 'ok') return undefined;
      records.push(...answer.records);
      const isWaiting = answer.next === offset;
      offset = answer.next;
      if (answer.isAtEnd || !isComplete) break;
      // The fetch made no progress because a transaction is still open, so wait before retrying.
      if (isWaiting) yield* this.host.sleep(PAUSE_MICROS);
    }
    reached.set(partition, offset);
    return records;
  }
}
