import { forEachKey } from '../../checkers/core/each-key.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { FINAL_READ_OPTIONS, type FinalReadOptions } from '../../checkers/core/operations/final-reads.ts';
import { MALFORMED_RESULTS, reportingMalformedResults } from '../../checkers/core/operations/malformed-results.ts';
import { listOf } from '../../checkers/core/operations/signatures.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { ATOMIC_TRANSACTIONS } from '../../checkers/log/atomic-transactions.ts';
import { COMMITTED_OFFSETS } from '../../checkers/log/committed-offsets.ts';
import { COMPLETE_POLLS } from '../../checkers/log/complete-polls.ts';
import { logGuarantees } from '../../checkers/log/guarantees.ts';
import { brokerResults } from '../../checkers/log/steps.ts';
import { streamDelivery } from '../../checkers/stream/stream-delivery.ts';
import { totalQueue } from '../../checkers/total-queue/check-total-queue.ts';
import type { Invocation } from '../../history/history.ts';
import { mix } from '../combinators.ts';
import { type PaddingOptions, paddingOf, type StoredValue } from '../padding.ts';
import type { DrawnOperation } from '../planned-operation.ts';
import { type KeyOptions, RotatingKeys } from '../rotating-keys.ts';
import type { Workload } from '../workload.ts';
import { checkWorkloadOptions } from './options.ts';

/** The options of `queue` and `stream`. */
export interface QueueOptions extends FinalReadOptions {
  /** Whether an item may be delivered more than once. Default: false. */
  readonly atLeastOnce?: boolean;
}

/** The client functions of a queue. */
export interface QueueCalls<Item = number> {
  enqueue(item: Item): unknown;
  dequeue(): Item | readonly Item[] | null;
  drain(): readonly Item[];
}

/**
 * An unordered work queue. `enqueue` takes an item. `dequeue` returns an item, a list of items or `null`. `drain`
 * removes all remaining items and returns them as a list. With `atLeastOnce`, recorded histories may also `ack` and
 * `nack` dequeued items. The generator produces neither, since it never sees results.
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.queue(),
 *   client: () => ({
 *     enqueue: (item) => http.put(`http://api/jobs/${item}`),
 *     dequeue: () => http.delete<number | null>('http://api/jobs/next'),
 *     drain: () => http.delete<number[]>('http://api/jobs'),
 *   }),
 * });
 * ```
 */
export function queue<Padded extends boolean | number = false>(
  given: QueueOptions & PaddingOptions<Padded> = {},
): Workload<QueueCalls<StoredValue<NoInfer<Padded>>>> {
  checkWorkloadOptions('queue()', given, ['atLeastOnce', 'padding', ...FINAL_READ_OPTIONS]);
  const { padding, ...options } = given;
  return {
    name: 'queue',
    ...paddingOf(padding),
    operations: {
      enqueue: { access: 'write' },
      dequeue: { access: 'write', hasResult: true },
      drain: { access: 'write', hasResult: true },
      ack: { access: 'write' },
      nack: { access: 'write' },
    },
    guarantees: [
      validated(forEachKey(totalQueue(options)), {
        shapes: { drain: { result: listOf('a list') } },
        takesNothing: ['dequeue', 'drain'],
        returnsNothing: ['enqueue', 'ack', 'nack'],
      }),
    ],
    generator: (random) => ({
      next: (id) => (random.percent(55) ? ['enqueue', id] : ['dequeue', null]),
      final: () => [['drain', null]],
    }),
  };
}

/** Number of final fetches or polls of each client, since one may return only part of the backlog. */
const FINAL_FETCHES = 4;

/** The client functions of a stream. */
export interface StreamCalls<Item = number> {
  publish(item: Item): unknown;
  fetch(position: { readonly from: 'start' | 'end' } | { readonly after: Item } | null): readonly Item[];
}

/**
 * A stream or watch that every consumer reads in full. `publish` takes a unique item, and `fetch` returns a list of the
 * next items. `fetch(null)` continues from the consumer's position, while `{ from: 'start' }`, `{ from: 'end' }` and `{
 * after: item }` seek first. `{ after: item }` fails with `unknown item` if the item is not in the stream. With
 * `atLeastOnce`, a fetch may also return items at or before the consumer's position.
 *
 * @example
 * ```ts
 * import { assertHolds, readHistory, workloads } from 'capcheck';
 *
 * const history = await readHistory('events.jsonl');
 * for (const { check } of workloads.stream({ atLeastOnce: true }).guarantees) assertHolds(check(history));
 * ```
 */
export function stream<Padded extends boolean | number = false>(
  given: QueueOptions & PaddingOptions<Padded> = {},
): Workload<StreamCalls<StoredValue<NoInfer<Padded>>>> {
  checkWorkloadOptions('stream()', given, ['atLeastOnce', 'padding', ...FINAL_READ_OPTIONS]);
  const { padding, ...options } = given;
  return {
    name: 'stream',
    ...paddingOf(padding),
    operations: { publish: { access: 'write' }, fetch: { access: 'read', rejections: ['unknown item'] } },
    guarantees: [
      validated(forEachKey(streamDelivery(options)), {
        shapes: { fetch: { result: listOf('a list') } },
        returnsNothing: ['publish'],
      }),
    ],
    generator(random) {
      const published: number[] = [];
      const publish = (id: number): DrawnOperation => {
        published.push(id);
        return ['publish', id];
      };
      return {
        next: (id) =>
          mix<DrawnOperation>(random, [
            [10, () => publish(id)],
            [7, () => ['fetch', null]],
            [published.length === 0 ? 0 : 2, () => ['fetch', { after: random.pick(published) }]],
            [1, () => ['fetch', { from: 'end' }]],
          ]),
        final: () => Array.from({ length: FINAL_FETCHES }, (_, i) => ['fetch', i === 0 ? { from: 'start' } : null]),
      };
    },
  };
}

export interface KafkaOptions extends Pick<KeyOptions, 'maxWritesPerKey'>, Pick<FinalReadOptions, 'allowUnreadWrites'> {
  /** The number of partitions in use at a time. Default: 2. */
  readonly partitions?: number;
  /** Whether clients poll only at the end. Default: false. */
  readonly onlyFinalReads?: boolean;
  /** How many times each client polls at the end. Default: 4. */
  readonly finalPolls?: number;
}

/** A record in a partition. */
export type KafkaRecord<Value = number> = readonly [offset: number, value: Value];

/** The client functions of the Kafka workload. */
export interface KafkaCalls<Value = number> {
  assign(partitions: readonly string[]): unknown;
  send(
    steps: readonly [readonly ['send', partition: string, value: Value]],
  ): readonly [readonly ['send', partition: string, record: KafkaRecord<Value>]];
  poll(): readonly [readonly ['poll', recordsByPartition: Readonly<Record<string, readonly KafkaRecord<Value>[]>>]];
}

export const KAFKA_OPTIONS = [
  'partitions',
  'maxWritesPerKey',
  'onlyFinalReads',
  'finalPolls',
  'allowUnreadWrites',
] as const;

/**
 * The Kafka workload from Jepsen and Maelstrom. `assign` takes a list of partitions. `send` takes `[["send", partition,
 * value]]` and returns `[["send", partition, [offset, value]]]`. `poll` takes `[["poll"]]` and returns `[["poll", {
 * partition: [[offset, value], …] }]]`. Recorded histories may also contain `txn`, `subscribe` and Jepsen's client-side
 * operations.
 *
 * @example
 * ```ts
 * import { readHistory, workloads } from 'capcheck';
 *
 * const history = await readHistory('store/latest/history.edn');
 * for (const { name, check } of workloads.kafka().guarantees) console.log(name, check(history).verdict);
 * ```
 */
export function kafka<Padded extends boolean | number = false>(
  options: KafkaOptions & PaddingOptions<Padded> = {},
): Workload<KafkaCalls<StoredValue<NoInfer<Padded>>>> {
  checkWorkloadOptions('kafka()', options, [...KAFKA_OPTIONS, 'padding']);
  const {
    partitions = 2,
    maxWritesPerKey,
    onlyFinalReads = false,
    finalPolls = FINAL_FETCHES,
    allowUnreadWrites,
  } = options;
  const poll: DrawnOperation = ['poll', [['poll']]];
  return {
    name: 'kafka',
    // Partitions are texts, so the only numbers in an argument are values.
    ...paddingOf(options.padding),
    operations: {
      send: { access: 'write' },
      poll: { access: 'read' },
      txn: { access: 'write' },
      assign: { access: 'local' },
      subscribe: { access: 'local' },
      crash: { access: 'local' },
      'debug-topic-partitions': { access: 'local' },
    },
    guarantees: [
      ...logGuarantees({ allowUnreadWrites }).map(ifTransacting),
      ...[COMPLETE_POLLS, COMMITTED_OFFSETS].map(ifCommitting),
    ].map(validatedSteps),
    generator(random) {
      const keys = new RotatingKeys(partitions, maxWritesPerKey);
      /** The generation of keys that each client is assigned. */
      const assigned = new Map<number, number>();
      return {
        next(id, client) {
          if (assigned.get(client) !== keys.generation) {
            assigned.set(client, keys.generation);
            return ['assign', keys.active().map(String)];
          }
          if (!onlyFinalReads && !random.percent(60)) return poll;
          const key = keys.pick(random);
          keys.countWrite(key);
          return ['send', [['send', String(key), id]]];
        },
        final: () => [['assign', keys.all().map(String)], ...Array.from({ length: finalPolls }, () => poll)],
      };
    },
  };
}

/**
 * Adds input validation to a Kafka guarantee. A malformed record is reported once, by the guarantee that checks for
 * phantom records. The other guarantees return `unknown`.
 */
function validatedSteps(guarantee: Guarantee): Guarantee {
  const strict = validated(guarantee, { insteadOfKey: 'each step specifies its own partition' });
  const reporting = reportingMalformedResults(strict, brokerResults);
  if ('phantom-record' in guarantee.anomalies) return reporting;
  return {
    ...strict,
    check(history) {
      const verdict = reporting.check(history);
      const isMalformed = verdict.verdict === 'violated' && verdict.anomalies[0].kind in MALFORMED_RESULTS;
      return isMalformed ? { verdict: 'unknown', exercised: {}, reason: 'a result is malformed' } : verdict;
    },
  };
}

/** Restricts `atomic-transactions` to histories in which some operation has several steps. */
function ifTransacting(guarantee: Guarantee): Guarantee {
  if (guarantee.name !== ATOMIC_TRANSACTIONS.name) return guarantee;
  const hasSteps = ({ invoke: { f, value } }: Invocation): boolean =>
    (f === 'txn' || f === 'send') && Array.isArray(value) && value.length > 1;
  return { ...guarantee, appliesTo: (history) => history.invocations.some(hasSteps) };
}

/**
 * Restricts a guarantee to clients whose polls commit their offsets and whose final polls read whole logs. These
 * clients record a `committed` field when an `assign` completes.
 */
function ifCommitting(guarantee: Guarantee): Guarantee {
  return {
    ...guarantee,
    fields: ['committed'],
    appliesTo: (history) => history.of('assign').some(({ completion }) => completion?.['committed'] !== undefined),
  };
}
