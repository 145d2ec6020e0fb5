import { UnknownNameError } from '../../unknown-name-error.ts';
import { counter, echo, set, uniqueIds } from '../../workloads/catalogue/objects.ts';
import { listAppend, rwRegister } from '../../workloads/catalogue/transactions.ts';
import { fieldOf, integerIn, listIn } from '../protocol/replies.ts';
import { kafka } from './kafka.ts';
import { linKv } from './lin-kv.ts';
import { neighborsIn } from './neighbors.ts';
import type { MaelstromOptions } from './options.ts';
import {
  type ProgramWorkload,
  programWorkload,
  type ProgramWorkloadDefinition,
  singleRequests,
} from './program-workload.ts';
import { LATENCY_STATISTICS } from './statistics.ts';
import { transactions } from './transactions.ts';

type OptionName = keyof MaelstromOptions;

interface Entry {
  /** The options that it reads, besides those of all workloads. */
  readonly options?: readonly OptionName[];
  readonly define: (options: MaelstromOptions) => ProgramWorkloadDefinition;
}

const COMMON_OPTIONS: readonly OptionName[] = ['availability', 'latencyMicros'];
const KEY_OPTIONS: readonly OptionName[] = ['keyCount', 'maxWritesPerKey'];
const TXN_OPTIONS: readonly OptionName[] = [...KEY_OPTIONS, 'maxTxnLength', 'consistencyModels'];

/** As in Maelstrom. Messages per operation are comparable only with the same share of reads. */
const READ_PERCENT = 50;

const WORKLOADS: Readonly<Record<string, Entry>> = {
  echo: {
    define: () => ({
      workload: echo(),
      availability: 1,
      sessions: singleRequests({
        echo: { request: (text) => ({ type: 'echo', echo: text }), result: (reply) => fieldOf(reply, 'echo') },
      }),
    }),
  },
  'unique-ids': {
    define: () => ({
      workload: uniqueIds(),
      sessions: singleRequests({
        generate: { request: () => ({ type: 'generate' }), result: (reply) => fieldOf(reply, 'id') },
      }),
    }),
  },
  broadcast: {
    options: ['topology'],
    define({ topology = 'grid' }) {
      const neighborsOf = neighborsIn(topology);
      return {
        workload: set({ broadcast: true, readPercent: READ_PERCENT }),
        tradeoffs: LATENCY_STATISTICS,
        setup: (nodeIds) => [{ type: 'topology', topology: neighborsOf(nodeIds) }],
        sessions: singleRequests({
          broadcast: { request: (message) => ({ type: 'broadcast', message }) },
          read: { request: () => ({ type: 'read' }), result: (reply) => listIn(reply, 'messages') },
        }),
      };
    },
  },
  'g-set': {
    define: () => ({
      workload: set({ readPercent: READ_PERCENT }),
      tradeoffs: LATENCY_STATISTICS,
      sessions: singleRequests({
        add: { request: (element) => ({ type: 'add', element }) },
        read: { request: () => ({ type: 'read' }), result: (reply) => listIn(reply, 'value') },
      }),
    }),
  },
  'g-counter': { define: () => eventualCounter(false) },
  'pn-counter': { define: () => eventualCounter(true) },
  'lin-kv': { options: KEY_OPTIONS, define: linKv },
  'txn-list-append': { options: TXN_OPTIONS, define: (options) => transactions(listAppend, options) },
  'txn-rw-register': { options: TXN_OPTIONS, define: (options) => transactions(rwRegister, options) },
  kafka: { options: KEY_OPTIONS, define: kafka },
};

/** The options that each of Maelstrom's workloads reads, by its name. */
export const WORKLOAD_OPTIONS: Readonly<Record<string, readonly OptionName[]>> = Object.fromEntries(
  Object.entries(WORKLOADS).map(([name, { options = [] }]) => [name, [...options, ...COMMON_OPTIONS]]),
);

/**
 * One of Maelstrom's workloads. It ignores options that it does not read, as Maelstrom does; see `WORKLOAD_OPTIONS`.
 *
 * @throws UnknownNameError for an unknown workload or topology; IsolationError for an unknown consistency model;
 *   RangeError for a number that is out of range
 */
export function maelstromWorkload(name: string, options: MaelstromOptions = {}): ProgramWorkload {
  if (!Object.hasOwn(WORKLOADS, name)) throw new UnknownNameError('workload', name, Object.keys(WORKLOADS));
  checkRanges(options);
  const definition = WORKLOADS[name]!.define(options);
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

function eventualCounter(decrements: boolean): ProgramWorkloadDefinition {
  return {
    workload: counter({ eventual: true, decrements }),
    sessions: singleRequests({
      add: { request: (delta) => ({ type: 'add', delta }) },
      read: { request: () => ({ type: 'read' }), result: (reply) => integerIn(reply, 'value') },
    }),
  };
}
