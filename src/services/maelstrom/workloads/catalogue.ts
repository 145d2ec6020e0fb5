import { vacuousIf } from '../../../checkers/core/untested.ts';
import { parseLevel } from '../../../checkers/isolation/level.ts';
import { ATOMIC_TRANSACTIONS } from '../../../checkers/log/atomic-transactions.ts';
import { sameValue } from '../../../history/canonical.ts';
import type { History } from '../../../history/history.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { parseName, UnknownNameError } from '../../../support/unknown-name-error.ts';
import { CATALOGUE, workloadNamed } from '../../../workloads/catalogue/catalogue.ts';
import { MAELSTROM_WORKLOADS } from '../../../workloads/catalogue/maelstrom-names.ts';
import type { OperationMessages } from '../../definition/tests/test-definition.ts';
import type { NodeConnection, Perform } from '../protocol/client.ts';
import type { Body } from '../protocol/envelope.ts';
import { fieldOf, integerIn, listIn, malformed, RequestFailure } from '../protocol/replies.ts';
import { kafkaSessions } from './kafka.ts';
import { PAYMENT_MESSAGES } from './payments.ts';
import {
  LATENCY_STATISTICS,
  programWorkload,
  type ProgramWorkload,
  type ProgramWorkloadDefinition,
  singleRequests,
} from './program-workload.ts';

/** Options of Maelstrom's workloads, named after their flags. Plain data. */
export interface MaelstromOptions {
  /** The neighbors that `broadcast` offers to nodes. Default: `grid`. */
  readonly topology?: string;
  /** The isolation levels that transactions must satisfy. Default: `strict-serializable`. */
  readonly consistencyModels?: readonly string[];
  /** The number of keys in use at a time. Default: 3. */
  readonly keyCount?: number;
  /** The maximum number of steps in a transaction. Default: 4. */
  readonly maxTxnLength?: number;
  /** The maximum number of writes to one key. Default: 16. */
  readonly maxWritesPerKey?: number;
  /** The fraction of requests that must be answered, from 0 to 1. Default: 1 for `echo`, otherwise no limit. */
  readonly availability?: number;
  /** The mean latency of the network, on which the timeout of `lin-kv` depends. Default: 0. */
  readonly latencyMicros?: number;
}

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

type Messages = Readonly<Record<string, OperationMessages>>;

/** The messages that a workload has by default even if a test builds it, in order to set its options. */
export const STANDARD_MESSAGES: Readonly<Record<string, Messages>> = {
  payments: PAYMENT_MESSAGES,
  'list-append': transactionMessages(true),
  'rw-register': transactionMessages(false),
};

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
  payments: {
    define: (name) => ({
      workload: workloadNamed(name, { provider: true }),
      sessions: singleRequests(PAYMENT_MESSAGES),
    }),
  },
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
  if (name === undefined || !(name in PROTOCOLS))
    throw new UnknownNameError('workload', given, [...MAELSTROM_WORKLOADS, 'payments']);
  return { ...PROTOCOLS[name]!, name };
}

/** The options that one of Maelstrom's workloads reads. */
export function optionsReadBy(workload: string): readonly string[] {
  return [...(findProtocol(workload).options ?? []), ...COMMON_OPTIONS];
}

/**
 * Builds a catalogue workload that speaks Maelstrom's protocol. As in Maelstrom, options that don't apply to the
 * workload are ignored (see `optionsReadBy`).
 * @throws UnknownNameError for an unknown workload or topology, or IsolationError for an unknown consistency model
 */
export function maelstromWorkload(name: string, options: MaelstromOptions = {}): ProgramWorkload {
  const protocol = findProtocol(name);
  const definition = protocol.define(protocol.name, options);
  return programWorkload({
    ...definition,
    workload: { ...definition.workload, name },
    availability: options.availability ?? definition.availability,
  });
}

/**
 * Applies the defaults for the key options. Three uniformly chosen keys collide as often as Maelstrom's ten
 * exponentially distributed keys.
 */
function keyOptions({ keyCount = 3, maxWritesPerKey = 16 }: MaelstromOptions) {
  return { keyCount, maxWritesPerKey };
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

/** A client of registers. A read of a key that does not exist returns `null`. */
function linKvSession(connection: NodeConnection): Perform {
  return function* ({ f, value }) {
    const [key, argument] = value as readonly [number, unknown];
    if (f === 'write') yield* connection.call({ type: 'write', key, value: argument });
    else if (f === 'cas') {
      const [from, to] = argument as readonly unknown[];
      yield* connection.call({ type: 'cas', key, from, to });
    } else
      try {
        return { type: 'ok', value: [key, fieldOf(yield* connection.call({ type: 'read', key }), 'value')] };
      } catch (error) {
        if (!(error instanceof RequestFailure) || error.code !== 'key-does-not-exist') throw error;
        return { type: 'ok', value: [key, null] };
      }
    return { type: 'ok', value };
  };
}

type Step = readonly [f: string, key: number, value: unknown];

/**
 * `list-append` or `rw-register`, with one guarantee for each consistency model.
 *
 * @throws IsolationError for an unknown or unsupported model
 */
function transactions(name: string, options: MaelstromOptions): ProgramWorkloadDefinition {
  const { consistencyModels = ['strict-serializable'], maxTxnLength = 4 } = options;
  const workloads = consistencyModels.map((model) =>
    // Maelstrom's transactions promise only their level, and its seq-kv may stay stale forever.
    workloadNamed(name, {
      isolation: parseLevel(model),
      allowStaleFinalReads: true,
      maxTxnLength,
      ...keyOptions(options),
    }),
  );
  const [workload] = workloads;
  if (workload === undefined) throw new RangeError('--consistency-models needs at least one model');
  const byName = new Map(workloads.flatMap(({ guarantees }) => guarantees.map((one) => [one.name, one] as const)));
  return {
    workload: { ...workload, guarantees: [...byName.values()].map((one) => vacuousIf(one, whyIsolated)) },
    sessions: singleRequests(STANDARD_MESSAGES[name]!),
  };
}

function transactionMessages(readsLists: boolean): Messages {
  return {
    txn: {
      request: (txn) => ({ type: 'txn', txn }),
      result: (reply, txn) => completedSteps(reply, txn as readonly Step[], readsLists),
    },
  };
}

/**
 * Returns a reason to call the run vacuous if no transaction read another's write. Weak isolation levels allow every
 * read to return the initial state, so a node that stores nothing would otherwise pass.
 */
function whyIsolated({ invocations }: History): string | undefined {
  const readsOthers = (steps: readonly Step[]): boolean => {
    const own = steps.flatMap(([f, , value]) => (f === 'r' ? [] : [value]));
    return steps.some(([f, , value]) => f === 'r' && [value ?? []].flat().some((item) => !own.includes(item)));
  };
  return invocations.some(({ outcome, completion }) => outcome === 'ok' && readsOthers(completion!.value as Step[]))
    ? undefined
    : "no transaction read another transaction's write";
}

/**
 * Checks that a reply repeats the requested steps with the read results filled in, and returns those steps. The writes
 * must match too, because checkers take them from the completion.
 */
function completedSteps(reply: Body, requested: readonly Step[], readsLists: boolean): readonly unknown[] {
  const steps = listIn(reply, 'txn');
  if (steps.length !== requested.length) throw malformed(reply, `as many steps as in ${stringifyJson(requested)}`);
  return requested.map(([f, key, value], i) => {
    const step = steps[i];
    const result: unknown = f === 'r' && Array.isArray(step) ? step[2] : value;
    const expected = f === 'r' ? `["r",${key},${readsLists ? 'LIST' : 'VALUE'}]` : stringifyJson(requested[i]);
    const isValidResult = f !== 'r' || !readsLists || result === null || Array.isArray(result);
    if (!isValidResult || !sameValue(step, [f, key, result])) throw malformed(reply, `${expected} as step ${i + 1}`);
    return step;
  });
}

/** The neighbors of node `i` of `count`, by index. Indices that do not exist are dropped. */
type Layout = (i: number, count: number) => readonly number[];

function tree(branches: number): Layout {
  return (i) => [Math.floor((i - 1) / branches), ...Array.from({ length: branches }, (_, k) => i * branches + k + 1)];
}

const LAYOUTS: Readonly<Record<string, Layout>> = {
  grid(i, count) {
    const side = Math.ceil(Math.sqrt(count));
    return [i + side, i - side, (i + 1) % side === 0 ? -1 : i + 1, i % side === 0 ? -1 : i - 1];
  },
  line: (i) => [i - 1, i + 1],
  total: (i, count) => Array.from({ length: count }, (_, other) => (other === i ? -1 : other)),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

/**
 * Returns the function that computes the field `topology` of Maelstrom's message: each node's neighbors, in Maelstrom's order.
 *
 * @throws UnknownNameError
 */
function neighborsIn(topology: string): (nodes: readonly string[]) => Record<string, readonly string[]> {
  const layout = LAYOUTS[parseName('topology', topology, Object.keys(LAYOUTS))]!;
  return (nodes) =>
    Object.fromEntries(nodes.map((node, i) => [node, layout(i, nodes.length).flatMap((other) => nodes[other] ?? [])]));
}
