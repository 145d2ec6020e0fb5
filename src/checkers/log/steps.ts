import { sameValue } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { isFields, isPair } from '../../history/text/values.ts';
import type { ResultPart, Shape } from '../core/operations/signatures.ts';
import { invalidValue, valueError } from '../core/operations/values.ts';

const REQUESTS = 'steps ["send", partition, value] or ["poll"], where no value is a list';
const OFFSETS = 'where an offset is an integer below 2^53';
const RESULTS = `steps ["send", partition, value | [offset, value]] or ["poll", { partition: [[offset, value], …] }], ${OFFSETS}`;

const SENT: Shape = {
  expected: `[offset, value], ${OFFSETS}`,
  fits: (sent) => isPlaced(sent) || (isPair(sent) && sent[0] === null),
};
const RECORDS: Shape = {
  expected: `a list of [offset, value] for each partition, ${OFFSETS}`,
  fits: (records) => records === null || (Array.isArray(records) && records.every(isPlaced)),
};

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

/** A send, or the result of a poll. */
type Step = SentStep | readonly PolledRun[];

/**
 * Reads the sends and polls of an operation, in the format of Jepsen's Kafka workload (jepsen/tests/kafka.clj). If the
 * completion has no value, the invocation's is used. The value of a record is never an array.
 *
 * @throws HistoryError if a value is not a list of steps, or if the completion of a `send`, `poll` or `txn` has other
 * steps than its invocation
 */
export function stepsOf({ invoke, completion, outcome }: Invocation): LogSteps {
  const requested = readSteps(invoke);
  const hasResult = outcome === 'ok' ? (completion?.value ?? null) !== null : Array.isArray(completion?.value);
  const steps = hasResult ? readSteps(completion!) : requested;
  // Only the standard operations must echo their steps. Other kinds of transaction may decide what to send based on
  // what they polled.
  if (['send', 'poll', 'txn'].includes(invoke.f) && !isResultOf(requested, steps))
    throw valueError(
      completion!,
      `the result ${show(completion!.value)} of "${invoke.f}" does not match the steps of its invocation, ${show(invoke.value)}`,
    );
  return { sends: steps.filter(isSend), polls: steps.flatMap((step) => (isSend(step) ? [] : step)) };
}

/** The offsets of an operation's sends, and the records of its polls. */
export function brokerResults({ invoke, completion }: Invocation): readonly ResultPart[] {
  const steps: unknown = completion!.value;
  if (!['send', 'poll', 'txn'].includes(invoke.f) || !Array.isArray(steps)) return [];
  return steps.filter(Array.isArray).flatMap(([kind, polled = null, sent]: unknown[]): readonly ResultPart[] => {
    if (kind === 'send' && isPair(sent)) return [{ kind, value: sent, shape: SENT }];
    if (kind !== 'poll') return [];
    return (isFields(polled) ? Object.values(polled) : [polled]).map((value) => ({ kind, value, shape: RECORDS }));
  });
}

/**
 * The partitions of an `assign` or `subscribe`.
 *
 * @throws HistoryError if the value is not a list of partitions
 */
export function partitionsOf({ invoke }: Invocation): readonly string[] {
  const partitions: unknown = invoke.value ?? [];
  if (!Array.isArray(partitions) || !partitions.every(isPartition))
    throw invalidValue(invoke, 'a list of partitions, each a string or an integer');
  return partitions.map(String);
}

/** Whether an `assign` moves its consumer to the first record of each partition. */
export function seeksToBeginning({ invoke, completion }: Invocation): boolean {
  return (completion?.['seek-to-beginning?'] ?? invoke['seek-to-beginning?']) === true;
}

function readSteps(source: Operation): readonly Step[] {
  const { f, type, value } = source;
  const isRequest = type === 'invoke';
  const steps = Array.isArray(value) ? value.map((step) => readStep(step, isRequest)) : [undefined];
  if (!steps.every((step) => step !== undefined)) throw invalidValue(source, isRequest ? REQUESTS : RESULTS);
  if ((f === 'send' && !steps.every(isSend)) || (f === 'poll' && steps.some(isSend)))
    throw invalidValue(source, `only "${f}" steps; an operation with both kinds is a "txn"`);
  return steps;
}

function readStep(step: unknown, isRequest: boolean): Step | undefined {
  if (!Array.isArray(step)) return undefined;
  const [f, subject = null, record] = step as unknown[];
  if (f === 'poll' && step.length <= 2) return subject === null ? [] : isRequest ? undefined : readPolled(subject);
  if (f !== 'send' || step.length !== 3 || !isPartition(subject)) return undefined;
  const partition = String(subject);
  if (!Array.isArray(record)) return { partition, offset: undefined, value: record };
  if (isRequest || !isPair(record)) return undefined;
  const [offset = null, value] = record;
  return offset === null || isOffset(offset) ? { partition, offset: offset ?? undefined, value } : undefined;
}

function readPolled(found: unknown): readonly PolledRun[] | undefined {
  if (!isFields(found)) return undefined;
  const runs: PolledRun[] = [];
  for (const [partition, polled] of Object.entries(found)) {
    const records: unknown = polled ?? [];
    if (!Array.isArray(records) || !records.every(isPlaced)) return undefined;
    runs.push({ partition, records });
  }
  return runs;
}

function isResultOf(requested: readonly Step[], steps: readonly Step[]): boolean {
  const isAlike = (a: Step, b: Step): boolean =>
    isSend(a) && isSend(b) ? a.partition === b.partition && sameValue(a.value, b.value) : isSend(a) === isSend(b);
  return steps.length === requested.length && steps.every((step, i) => isAlike(step, requested[i]!));
}

function isSend(step: Step): step is SentStep {
  return !Array.isArray(step);
}

function isPartition(value: unknown): value is string | number | bigint {
  return typeof value === 'string' || typeof value === 'bigint' || Number.isInteger(value);
}

function isOffset(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

function isPlaced(record: unknown): record is readonly [offset: number, value: unknown] {
  return isPair(record) && isOffset(record[0]);
}
