import type { History, Invocation } from '../../history/history.ts';
import type { Process } from '../../history/operation.generated.ts';
import { finalInvocations, finalPhaseStart } from '../core/cluster/phases.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type FinalReadOptions, isMarkedFinal } from '../core/operations/final-reads.ts';
import { withStandardNames } from '../core/operations/names.ts';
import type { Verdict } from '../core/verdict.ts';
import { PartitionHistory, type RecordHistory, type ReportedOffset } from './partition-history.ts';
import { type LogSteps, partitionsOf, stepsOf } from './steps.ts';

/** The ways in which a system's histories go beyond Jepsen's Kafka workload. */
export interface LogDialect extends Pick<FinalReadOptions, 'allowUnreadWrites'> {
  /** The system's names for Jepsen's operations. Default: the same. */
  readonly names?: Readonly<Partial<Record<'send' | 'poll' | 'txn' | 'assign' | 'subscribe', string>>>;
  /** Other names for transactions, besides `txn`. */
  readonly transactions?: readonly string[];
  /** Names of transactions that the client always aborts. */
  readonly aborted?: readonly string[];
  /** Whether a `send` is a batch with consecutive offsets. By default it is a transaction without polls, as in Jepsen. */
  readonly batchedSends?: boolean;
  /** The generation of the consumer group in which an operation polled. A new one resets the consumer's position. */
  readonly generationOf?: (operation: Invocation) => unknown;
  /** Returns the lowest offset that retention must still keep at the given history index. Default: 0. */
  readonly floorOf?: (history: History, partition: string, index: number) => number;
}

/** A guarantee about a {@link Log}. */
export interface LogGuarantee extends Omit<Guarantee, 'check' | 'evidence'> {
  /** Whether the check exempts records that retention removed. */
  readonly usesRetention: boolean;
  readonly check: (log: Log) => Verdict;
}

/** An operation with the records that it sent or may have sent, and those that it polled successfully. */
export interface LogOperation extends LogSteps {
  readonly operation: Invocation;
}

const logsOf = (): Map<LogDialect, Log> => new Map();

/** The sends and polls of a history, by operation and by partition. */
export class Log {
  readonly history: History;
  readonly dialect: LogDialect;
  /** The sends, polls and transactions, in invocation order. */
  readonly operations: readonly LogOperation[];
  readonly partitions: Map<string, PartitionHistory> = new Map();
  /** For each partition, the index at which its last successful final poll began. */
  readonly finalPolls: Map<string, number> = new Map();
  /**
   * Records that were polled by an operation with an unknown outcome. If that operation committed, the consumer rightly
   * moves past them, so only a read of the whole partition has to return them again.
   */
  readonly polledInDoubt: Map<RecordHistory, ReportedOffset> = new Map();

  /**
   * Reads a history once for each dialect. O(records).
   *
   * @throws HistoryError if a value is not a list of steps, or of partitions
   */
  static of(history: History, dialect: LogDialect): Log {
    const read = (): Log => new Log(withStandardNames(history, dialect.names ?? {}), dialect);
    return history.view(logsOf).getOrInsertComputed(dialect, read);
  }

  private constructor(history: History, dialect: LogDialect) {
    const { transactions = [], aborted = [] } = dialect;
    this.history = history;
    this.dialect = dialect;
    this.operations = history.of('send', 'poll', 'txn', ...transactions, ...aborted).map((operation) => {
      const { sends, polls } = stepsOf(operation);
      return { operation, sends, polls: operation.outcome === 'ok' ? polls : [] };
    });
    const final = new Set(finalInvocations(history, 'poll'));
    for (const { operation, sends, polls } of this.operations) {
      for (const step of sends) this.#partition(step.partition).addSent(step, operation);
      for (const run of polls) {
        this.#partition(run.partition).addPolled(run, operation);
        if (final.has(operation)) this.finalPolls.set(run.partition, operation.invoke.index);
      }
    }
    this.#addMarkedPolls();
    for (const { operation } of this.operations)
      if (operation.outcome === 'info' && !aborted.includes(operation.invoke.f)) this.#addInDoubt(operation);
  }

  /** The lowest offset of a partition that must still exist at an index of the history (default: at its end). */
  floorOf(partition: string, index: number = Infinity): number {
    return this.dialect.floorOf?.(this.history, partition, index) ?? 0;
  }

  /** Whether a final poll read the partition to its end after the operation completed. */
  wasReadAfter(partition: string, { completion }: Invocation): boolean {
    return (this.finalPolls.get(partition) ?? -1) > (completion?.index ?? Infinity);
  }

  #partition(name: string): PartitionHistory {
    return this.partitions.getOrInsertComputed(name, () => new PartitionHistory());
  }

  /**
   * Without a final phase, `final?` marks identify the final polls. A final poll also covers its consumer's partitions
   * that returned nothing, or all partitions if none were assigned.
   */
  #addMarkedPolls(): void {
    const hasFinalPhase = finalPhaseStart(this.history) !== undefined;
    const assigned = new Map<Process, readonly string[]>();
    for (const call of this.history.of('assign', 'subscribe', 'poll')) {
      const { f, process, index } = call.invoke;
      if (f === 'assign' || f === 'subscribe') {
        const partitions = partitionsOf(call);
        if (call.outcome === 'ok') assigned.set(process, partitions);
      } else if (!hasFinalPhase && call.outcome === 'ok' && isMarkedFinal(call)) {
        const listed = stepsOf(call).polls.map(({ partition }) => partition);
        for (const name of [...(assigned.get(process) ?? this.partitions.keys()), ...listed])
          this.finalPolls.set(name, index);
      }
    }
  }

  #addInDoubt(operation: Invocation): void {
    for (const { partition, records } of stepsOf(operation).polls)
      for (const [offset, value] of records) {
        const record = this.partitions.get(partition)?.recordOf(value);
        if (record?.sends.some((sent) => (sent.offset ?? offset) === offset))
          this.polledInDoubt.set(record, { offset, operation });
      }
  }
}
