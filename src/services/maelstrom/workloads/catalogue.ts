import { ATOMIC_TRANSACTIONS } from '../../../checkers/log/atomic-transactions.ts';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import { CATALOGUE, workloadNamed } from '../../../workloads/catalogue/catalogue.ts';
import { MAELSTROM_WORKLOADS } from '../../../workloads/catalogue/maelstrom-names.ts';
import { fieldOf, integerIn, listIn } from '../protocol/replies.ts';
import { kafkaSessions } from './kafka.ts';
import { linKvSession } from './lin-kv.ts';
import { neighborsIn } from './neighbors.ts';
import { keyOptions, type MaelstromOptions } from './options.ts';
import {
  type ProgramWorkload,
  programWorkload,
  type ProgramWorkloadDefinition,
  singleRequests,
} from './program-workload.ts';
import { LATENCY_STATISTICS } from './statistics.ts';
import { transactions } from './transactions.ts';

type OptionName = keyof MaelstromOptions;

/** How the operations of a workload become Maelstrom's messages. */
interface Protocol {
  /** The options that this workload reads, in addition to the common ones. */
  readonly options?: readonly OptionName[];
  /** @param name of the workload in the catalogue */
  readonly define: (name: string, options: MaelstromOptions) => ProgramWorkloadDefinition;
}

const COMMON_OPTIONS: readonly OptionName[] = ['availability', 'latencyMicros'];
const KEY_OPTIONS: readonly OptionName[] = ['keyCount', 'maxWritesPerKey'];
const TXN_OPTIONS: readonly OptionName[] = [...KEY_OPTIONS, 'maxTxnLength', 'consistencyModels'];

/** The same share of reads as in Maelstrom, so that the number of messages per operation is comparable. */
const READ_PERCENT = 50;

const MIN_LIN_KV_TIMEOUT_MICROS = 1_000_000;

/** Each workload's protocol, keyed by its name in the catalogue. */
const PROTOCOLS: Readonly<Record<string, Protocol>> = {
  echo: {
    define: (name) => ({
      workload: workloadNamed(name),
      availability: 1,
      sessions: singleRequests({
        echo: { request: (text) => ({ type: 'echo', echo: text }), result: (reply) => fieldOf(reply, 'echo') },
      }),
    }),
  },
  'unique-ids': {
    define: (name) => ({
      workload: workloadNamed(name),
      sessions: singleRequests({
        generate: { request: () => ({ type: 'generate' }), result: (reply) => fieldOf(reply, 'id') },
      }),
    }),
  },
  broadcast: {
    options: ['topology'],
    define(name, { topology = 'grid' }) {
      const neighborsOf = neighborsIn(topology);
      return {
        workload: workloadNamed(name, { readPercent: READ_PERCENT }),
        tradeoffs: LATENCY_STATISTICS,
        setup: (nodeIds) => [{ type: 'topology', topology: neighborsOf(nodeIds) }],
        sessions: singleRequests({
          broadcast: { request: (message) => ({ type: 'broadcast', message }) },
          read: { request: () => ({ type: 'read' }), result: (reply) => listIn(reply, 'messages') },
        }),
      };
    },
  },
  set: {
    define: (name) => ({
      workload: workloadNamed(name, { readPercent: READ_PERCENT }),
      tradeoffs: LATENCY_STATISTICS,
      sessions: singleRequests({
        add: { request: (element) => ({ type: 'add', element }) },
        read: { request: () => ({ type: 'read' }), result: (reply) => listIn(reply, 'value') },
      }),
    }),
  },
  'g-counter': { define: counter },
  'pn-counter': { define: counter },
  'lin-kv': {
    options: KEY_OPTIONS,
    define: (name, options) => ({
      workload: workloadNamed(name, keyOptions(options)),
      sessions: () => linKvSession,
      timeoutMicros: Math.max(MIN_LIN_KV_TIMEOUT_MICROS, 10 * (options.latencyMicros ?? 0)),
    }),
  },
  'list-append': { options: TXN_OPTIONS, define: transactions },
  'rw-register': { options: TXN_OPTIONS, define: transactions },
  kafka: {
    options: KEY_OPTIONS,
    define(name, options) {
      const { keyCount: partitions, maxWritesPerKey } = keyOptions(options);
      // One final poll is enough, because this client keeps polling until it has caught up. `assign` is declared as a
      // read, because it sends a request.
      const workload = workloadNamed(name, { partitions, maxWritesPerKey, finalPolls: 1 });
      const operations = { ...workload.operations, assign: { access: 'read' } } as const;
      // The protocol has no transactions, so this guarantee would always be vacuous.
      const guarantees = workload.guarantees.filter((one) => one.name !== ATOMIC_TRANSACTIONS.name);
      return { workload: { ...workload, operations, guarantees }, sessions: kafkaSessions };
    },
  },
};

/** @throws UnknownNameError unless this is a name or an alias of a workload that has Maelstrom's messages */
function findProtocol(given: string): Protocol & { readonly name: string } {
  const name = CATALOGUE.find((entry) => [entry.name, ...(entry.aliases ?? [])].includes(given))?.name;
  if (name === undefined || !(name in PROTOCOLS)) throw new UnknownNameError('workload', given, MAELSTROM_WORKLOADS);
  return { ...PROTOCOLS[name]!, name };
}

/** The options that one of Maelstrom's workloads reads. */
export function optionsReadBy(workload: string): readonly string[] {
  return [...(findProtocol(workload).options ?? []), ...COMMON_OPTIONS];
}

/**
 * Builds a catalogue workload that speaks Maelstrom's protocol. As in Maelstrom, options that don't apply to the
 * workload are ignored (see `optionsReadBy`).
 * @throws UnknownNameError for an unknown workload or topology, IsolationError for an unknown consistency model, or
 *   RangeError for a number that is out of range
 */
export function maelstromWorkload(name: string, options: MaelstromOptions = {}): ProgramWorkload {
  const protocol = findProtocol(name);
  checkRanges(options);
  const definition = protocol.define(protocol.name, options);
  return programWorkload({
    ...definition,
    workload: { ...definition.workload, name },
    availability: options.availability ?? definition.availability,
  });
}

function checkRanges({ keyCount, maxTxnLength, maxWritesPerKey, availability = 1 }: MaelstromOptions): void {
  for (const [name, value = 1] of Object.entries({ keyCount, maxTxnLength, maxWritesPerKey }))
    if (!Number.isInteger(value) || value < 1)
      throw new RangeError(`invalid ${name} ${value}: expected a positive integer`);
  if (!(availability >= 0 && availability <= 1))
    throw new RangeError(`invalid availability ${availability}: expected a fraction from 0 to 1`);
}

function counter(name: string): ProgramWorkloadDefinition {
  return {
    workload: workloadNamed(name),
    sessions: singleRequests({
      add: { request: (delta) => ({ type: 'add', delta }) },
      read: { request: () => ({ type: 'read' }), result: (reply) => integerIn(reply, 'value') },
    }),
  };
}
