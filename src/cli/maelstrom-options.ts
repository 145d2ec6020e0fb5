import { readFileSync } from 'node:fs';
import { Command, CommanderError } from 'commander';
import { flagOf, type ProgramOptions, readOptions } from '../program/options.ts';
import { addOptions, type OptionEntry, parseCount, UsageError } from './arguments.ts';

const MAX_NODES = 1_000;

/** The flags that define the test of a program. `readOptions` has their defaults. */
export const TEST_OPTIONS: readonly OptionEntry[] = [
  {
    flags: '-w, --workload <name>',
    help:
      'echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, txn-list-append, txn-rw-register or kafka ' +
      '(default: lin-kv)',
  },
  { flags: '--node-count <n>', help: 'number of nodes, named n0, n1, … (default: five nodes, n1 to n5)' },
  { flags: '-n, --node <id>', help: 'id of a node (repeatable)', isRepeated: true },
  { flags: '--nodes <ids>', help: 'ids of the nodes, separated by commas' },
  { flags: '--nodes-file <file>', help: 'file with the id of one node on each line' },
  { flags: '--concurrency <n>', help: 'number of clients; 3n is three for each node (default: 2n)' },
  { flags: '--time-limit <seconds>', help: 'duration of operations and faults, in virtual time (default: 60)' },
  { flags: '--rate <n>', help: 'operations per second, of all clients together (default: 5)' },
  { flags: '--latency <ms>', help: 'mean latency of messages, except those of clients (default: 0)' },
  { flags: '--latency-dist <name>', help: 'constant, uniform or exponential (default: constant)' },
  {
    flags: '--nemesis <faults>',
    help:
      'faults, separated by commas: partition, kill, pause, loss, duplication, reordering, delay, power-loss, ' +
      'clock, network, a shape of partition such as one-way, and more (default: none)',
  },
  {
    flags: '--nemesis-interval <seconds>',
    help: 'mean duration of a fault, and of the time until the next (default: 10, at most half the time limit)',
  },
  { flags: '--recovery <seconds>', help: 'time between the end of the faults and the final reads (default: 10)' },
  {
    flags: '--burst <ms>',
    help: 'maximum time for which a request waits, to reach its node together with other input (default: 20)',
  },
  { flags: '--topology <name>', help: 'for broadcast: grid, line, total, tree, tree2, tree3 or tree4 (default: grid)' },
  {
    flags: '--consistency-models <names>',
    help: 'for transactions: the isolation levels to check (default: strict-serializable)',
  },
  { flags: '--availability <fraction>', help: 'fraction of operations that must succeed: 0 to 1, or total' },
  {
    flags: '--key-count <n>',
    help: 'for lin-kv, transactions and kafka: number of keys in use at a time (default: 3)',
  },
  { flags: '--max-txn-length <n>', help: 'for transactions: maximum number of steps (default: 4)' },
  {
    flags: '--max-writes-per-key <n>',
    help: 'for lin-kv, transactions and kafka: writes after which a key is retired (default: 16)',
  },
  { flags: '--engine <name>', help: 'wasi, supervisor or real-time (default: the first that can run the program)' },
];

/** The test that a command line defines. */
export interface TestFlags {
  readonly options: ProgramOptions;
  /** The flags that were given, in a form that `parseTestFlags` reads. */
  readonly text: string;
}

/**
 * Reads the flags of `TEST_OPTIONS` from a parsed command.
 *
 * @throws UsageError, ModuleError or UnknownNameError for invalid values
 */
export function readTestFlags(command: Command): TestFlags {
  const entries = command.options
    .filter(({ flags }) => TEST_OPTIONS.some((known) => known.flags === flags))
    .map((option) => [option.attributeName(), command.getOptionValue(option.attributeName()) as unknown] as const)
    .filter(([, value]) => value !== undefined);
  const { node, nodes, nodesFile, nodeCount, ...others } = Object.fromEntries(entries) as Record<string, string>;
  if ([node, nodes, nodesFile, nodeCount].filter((value) => value !== undefined).length > 1)
    throw new UsageError('--node, --nodes, --nodes-file and --node-count are mutually exclusive.');
  const counted = (count: string) =>
    Array.from({ length: parseCount('--node-count', count, MAX_NODES) }, (_, i) => `n${i}`);
  const listed = nodesFile === undefined ? (node ?? nodes) : readFileSync(nodesFile, 'utf8');
  const options = readOptions({ ...others, nodes: nodeCount === undefined ? listed : counted(nodeCount) }, flagOf);
  const given = { workload: options.workload, ...others, nodeCount, nodes: listed && options.nodes };
  return { options, text: flagsText(given) };
}

/** Options as flags. No value has a space. */
export function flagsText(options: Readonly<Record<string, string | number | readonly string[] | undefined>>): string {
  return Object.entries(options)
    .filter(([, value]) => value !== undefined && String(value) !== '')
    .map(
      ([option, value]) =>
        `${flagOf(option)} ${String(value)
          .trim()
          .replaceAll(/[\s,]+/g, ',')}`,
    )
    .join(' ');
}

/** Reads the value of `--maelstrom`. @throws as `readTestFlags` */
export function parseTestFlags(text: string): TestFlags {
  const command = addOptions(new Command(), TEST_OPTIONS).helpOption(false).exitOverride();
  try {
    command.configureOutput({ outputError: () => undefined }).parse(text.match(/\S+/g) ?? [], { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    throw new UsageError(`invalid --maelstrom: ${error.message.replace(/^error: |\.$/g, '').replace('\n', ' ')}.`);
  }
  return readTestFlags(command);
}
