import { ModuleError } from '../search/user-code.ts';
import { MAX_OPERATIONS } from '../search/setting.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import type { EngineName } from './engines/engine.ts';
import { NEMESIS_NAMES } from './faults.ts';
import { isClientId } from './protocol/wire.ts';
import { SERVICE_IDS } from './services/services.ts';

const ENGINES: readonly EngineName[] = ['wasi', 'supervisor', 'real-time'];
const DISTRIBUTIONS = ['constant', 'uniform', 'exponential'] as const;

const MAX_NODES = 1_000;
const MAX_CLIENTS = 10_000;
const MAX_SECONDS = 86_400;
const MAX_MILLIS = 3_600_000;
/** No fault begins earlier. */
const MIN_INTERVAL_SECONDS = 0.2;

/** The options of a program's test. Names and units are those of the flags of `capcheck maelstrom`. */
export type ProgramOptions = {
  readonly workload: string;
  /** The ids of the nodes. */
  readonly nodes: readonly string[];
  /** The number of clients. Default: two for each node. */
  readonly concurrency: number;
  /** Seconds of operations and faults. Default: 60. */
  readonly timeLimit: number;
  /** Operations per second, of all clients together. Default: 5. */
  readonly rate: number;
  /** Mean latency between nodes, in milliseconds. Default: 0. */
  readonly latency: number;
  /** Default: `constant`. */
  readonly latencyDist: (typeof DISTRIBUTIONS)[number];
  /** Names of faults, of partition shapes, or of groups of faults. Default: none. */
  readonly nemesis: readonly string[];
  /** Mean seconds for which a fault lasts, and between two faults of one kind. Default: 10, at most half of `timeLimit`. */
  readonly nemesisInterval: number;
  /** Seconds between the end of the faults and the final reads. Default: 10. */
  readonly recovery: number;
  /** Maximum milliseconds for which a request waits, to reach its node together with other input. Default: 20. */
  readonly burst: number;
  /** Default: the first that can run the program here. */
  readonly engine?: EngineName;
  /** For `broadcast`: the neighbors that are suggested to each node. */
  readonly topology?: string;
  /** For transactions: the isolation levels to check. */
  readonly consistencyModels?: readonly string[];
  /** The fraction of operations that must succeed, from 0 to 1. */
  readonly availability?: number;
  readonly keyCount?: number;
  readonly maxTxnLength?: number;
  readonly maxWritesPerKey?: number;
};

/** Reads one option. Numbers and lists may be given as on the command line. */
class Reader {
  readonly #given: Readonly<Record<string, unknown>>;
  readonly #label: (option: string) => string;

  constructor(given: Readonly<Record<string, unknown>>, label: (option: string) => string) {
    this.#given = given;
    this.#label = label;
  }

  invalid(option: string, expected: string): ModuleError {
    return new ModuleError(`invalid ${this.#label(option)} "${String(this.#given[option])}": expected ${expected}.`);
  }

  number(option: string, min: number, max: number): number | undefined {
    const value = this.#given[option];
    if (value === undefined) return undefined;
    const number = typeof value === 'string' && /^\d*\.?\d+$/.test(value) ? Number(value) : value;
    if (typeof number === 'number' && number >= min && number <= max) return number;
    throw this.invalid(option, `a number from ${min} to ${max}`);
  }

  count(option: string, max: number): number | undefined {
    const number = this.number(option, 1, max);
    if (number === undefined || Number.isInteger(number)) return number;
    throw this.invalid(option, 'an integer');
  }

  text(option: string): string | undefined {
    const value = this.#given[option];
    if (value === undefined || typeof value === 'string') return value;
    throw this.invalid(option, 'a name');
  }

  name<Name extends string>(option: string, known: readonly Name[]): Name | undefined {
    const name = this.text(option);
    if (name === undefined || known.includes(name as Name)) return name as Name | undefined;
    throw new UnknownNameError(this.#label(option), name, known);
  }

  list(option: string): readonly string[] | undefined {
    const value = this.#given[option];
    if (value === undefined) return undefined;
    if (typeof value === 'string') return value.split(/[\s,]+/).filter((item) => item !== '');
    if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value;
    throw this.invalid(option, 'a list of names');
  }
}

/**
 * Validates the options of a command line, a test file or a case file, and applies the defaults.
 *
 * @param label the name of an option in error messages
 * @throws ModuleError for an invalid value; UnknownNameError for an unknown option or name
 */
export function readOptions(
  given: Readonly<Record<string, unknown>>,
  label: (option: string) => string,
): ProgramOptions {
  const read = new Reader(given, label);
  const nodes = readNodes(read);
  const timeLimit = read.number('timeLimit', 2 * MIN_INTERVAL_SECONDS, MAX_SECONDS) ?? 60;
  const { concurrency = '2n' } = given;
  const [, perNode] = (typeof concurrency === 'string' && /^([1-9]\d{0,2})n$/.exec(concurrency)) || [];
  if (perNode === undefined && !/^\d+$/.test(String(concurrency)))
    throw read.invalid('concurrency', 'a number of clients, or a number for each node such as 2n');
  const options = {
    workload: read.text('workload') ?? 'lin-kv',
    nodes,
    concurrency: perNode === undefined ? read.count('concurrency', MAX_CLIENTS) : Number(perNode) * nodes.length,
    timeLimit,
    rate: read.number('rate', 0, MAX_OPERATIONS) ?? 5,
    latency: read.number('latency', 0, MAX_MILLIS) ?? 0,
    latencyDist: read.name('latencyDist', DISTRIBUTIONS) ?? 'constant',
    nemesis: [...new Set(read.list('nemesis'))].filter((name) => name !== 'none'),
    nemesisInterval: read.number('nemesisInterval', MIN_INTERVAL_SECONDS, MAX_SECONDS) ?? Math.min(10, timeLimit / 2),
    recovery: read.number('recovery', 0, MAX_SECONDS) ?? 10,
    burst: read.number('burst', 0, 500) ?? 20,
    engine: read.name('engine', ENGINES),
    topology: read.text('topology'),
    consistencyModels: read.list('consistencyModels'),
    availability: given['availability'] === 'total' ? 1 : read.number('availability', 0, 1),
    keyCount: read.count('keyCount', MAX_OPERATIONS),
    maxTxnLength: read.count('maxTxnLength', 1_000),
    maxWritesPerKey: read.count('maxWritesPerKey', MAX_OPERATIONS),
  };
  const unknown = Object.keys(given).find((option) => !(option in options));
  if (unknown !== undefined) throw new UnknownNameError('option', label(unknown), Object.keys(options).map(label));
  const unknownFault = options.nemesis.find((name) => !NEMESIS_NAMES.includes(name));
  if (unknownFault !== undefined) throw new UnknownNameError('fault', unknownFault, NEMESIS_NAMES);
  if (options.nemesisInterval > timeLimit)
    throw read.invalid('nemesisInterval', `at most the time limit of ${timeLimit} seconds, or a run may have no fault`);
  if (options.rate * timeLimit > MAX_OPERATIONS)
    throw new ModuleError(
      `${label('rate')} ${options.rate} for ${timeLimit} seconds is more than ${MAX_OPERATIONS} operations; use more seeds instead.`,
    );
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as ProgramOptions;
}

function readNodes(read: Reader): readonly string[] {
  const nodes = read.list('nodes') ?? ['n1', 'n2', 'n3', 'n4', 'n5'];
  const reserved: readonly string[] = [...SERVICE_IDS, 'nemesis', 'network'];
  const isInvalid = (id: string): boolean => !/^\w[\w.-]*$/.test(id) || isClientId(id) || reserved.includes(id);
  if (nodes.length === 0 || nodes.length > MAX_NODES) throw read.invalid('nodes', `1 to ${MAX_NODES} ids`);
  if (nodes.some(isInvalid) || new Set(nodes).size < nodes.length)
    throw read.invalid(
      'nodes',
      `distinct ids of letters, digits, dots and hyphens, other than ${reserved.join(', ')}; only clients start with "c"`,
    );
  return nodes;
}

/** The flag of an option: `--time-limit` for `timeLimit`. */
export function flagOf(option: string): string {
  return `--${option.replaceAll(/[A-Z]/g, '-$&').toLowerCase()}`;
}
