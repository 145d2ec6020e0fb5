import type { Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';

const SHAPE = 'steps ["send", partition, value | [offset, value]] or ["poll", { partition: [[offset, value], …] }]';

/** A record that was sent, or may have been. The offset is known only if the send was acknowledged. */
export interface SentStep {
  readonly partition: string;
  readonly offset: number | undefined;
  readonly value: unknown;
}

/** The records that a poll returned from one partition, in order. */
export interface PolledRun {
  readonly partition: string;
  readonly records: readonly (readonly [offset: number, value: unknown])[];
}

/** The sends and polls of an operation. */
export interface LogSteps {
  readonly sends: readonly SentStep[];
  readonly polls: readonly PolledRun[];
}

/**
 * Reads the sends and polls of an operation, in the format of Jepsen's Kafka workload (jepsen/tests/kafka.clj). If the
 * completion has no value, the invocation's is used. The value of a record is never an array.
 *
 * @throws HistoryError if the value is not a list of steps
 */
export function stepsOf({ invoke, completion }: Invocation): LogSteps {
  const source = Array.isArray(completion?.value) ? completion : invoke;
  const { value } = source;
  if (!Array.isArray(value)) throw unexpected(source);
  const steps = { sends: [] as SentStep[], polls: [] as PolledRun[] };
  for (const step of value as unknown[]) {
    if (!Array.isArray(step)) throw unexpected(source);
    if (step[0] === 'poll') readPolled(source, (step as unknown[])[1] ?? {}, steps.polls);
    else steps.sends.push(readSent(source, step));
  }
  return steps;
}

function readSent(source: Operation, step: readonly unknown[]): SentStep {
  const [f, partition, record] = step;
  if (f !== 'send' || step.length !== 3) throw unexpected(source);
  if (!Array.isArray(record)) return { partition: String(partition), offset: undefined, value: record };
  const [offset, value] = record as unknown[];
  return { partition: String(partition), offset: typeof offset === 'number' ? offset : undefined, value };
}

function readPolled(source: Operation, found: unknown, runs: PolledRun[]): void {
  if (typeof found !== 'object' || found === null || Array.isArray(found)) throw unexpected(source);
  for (const [partition, polled] of Object.entries(found)) {
    const records: unknown = polled ?? [];
    if (!Array.isArray(records) || !records.every(isPlaced)) throw unexpected(source);
    runs.push({ partition, records });
  }
}

function isPlaced(record: unknown): record is readonly [offset: number, value: unknown] {
  return Array.isArray(record) && typeof record[0] === 'number';
}

function unexpected({ f, index, value }: Operation): HistoryError {
  const message = `invalid value ${show(value)} for "${f}": expected ${SHAPE}`;
  return new HistoryError(message, { operation: index, field: 'value' });
}
