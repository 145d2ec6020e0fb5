import { MAX_OPERATIONS } from '../../definition/plan.ts';
import { ModuleError } from '../../support/errors.ts';
import { parseName, UnknownNameError } from '../../support/unknown-name-error.ts';
import { allHosts, type Test } from '../definition/tests/test.ts';
import type { MaelstromSettings } from '../definition/tests/test-definition.ts';
import type { EngineName } from '../hosts/engine.ts';
import { isClientId } from './protocol/wire.ts';
import { SERVICE_IDS } from './services.ts';

const ENGINES: readonly EngineName[] = ['node', 'wasi', 'supervisor', 'real-time'];
const DISTRIBUTIONS = ['constant', 'uniform', 'exponential'] as const;

const MAX_NODES = 1_000;
const MAX_SECONDS = 86_400;
const MAX_MILLIS = 3_600_000;
/** No fault begins sooner than this after the start of a run. */
const MIN_INTERVAL_SECONDS = 0.2;

type Defaulted = 'rate' | 'latency' | 'latencyDist' | 'nemesisInterval' | 'burst';

/** The options of a program's test, with Maelstrom's names and units. */
export interface ProgramOptions
  extends Omit<MaelstromSettings, Defaulted>, Required<Pick<MaelstromSettings, Defaulted>> {
  readonly workload: string;
  /** The ids of the nodes. */
  readonly nodes: readonly string[];
  /** Seconds of operations and faults. */
  readonly timeLimit: number;
}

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
    return name === undefined ? undefined : parseName(this.#label(option), name, known);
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
 * Validates the settings of a test of programs, and applies the defaults.
 *
 * @param label the name of a setting in error messages
 * @throws ModuleError for an invalid value; UnknownNameError for an unknown setting or name
 */
export function readOptions(test: Test, label: (option: string) => string): ProgramOptions {
  const { workload, maelstrom: given = {}, timeLimitMillis = 60_000 } = test;
  const read = new Reader({ ...given }, label);
  const timeLimit = timeLimitMillis / 1000;
  if (timeLimit < 2 * MIN_INTERVAL_SECONDS || timeLimit > MAX_SECONDS)
    throw new ModuleError(
      `invalid time limit of ${timeLimit} s: expected ${2 * MIN_INTERVAL_SECONDS} to ${MAX_SECONDS} s.`,
    );
  if (test.operations !== undefined && given.rate !== undefined)
    throw new ModuleError(`"operations" and ${label('rate')} are mutually exclusive.`);
  const options = {
    rate: read.number('rate', 0, MAX_OPERATIONS) ?? 5,
    latency: read.number('latency', 0, MAX_MILLIS) ?? 0,
    latencyDist: read.name('latencyDist', DISTRIBUTIONS) ?? 'constant',
    nemesisInterval: read.number('nemesisInterval', MIN_INTERVAL_SECONDS, MAX_SECONDS) ?? Math.min(10, timeLimit / 2),
    burst: read.number('burst', 0, 500) ?? 20,
    engine: read.name('engine', ENGINES),
    topology: read.text('topology'),
    consistencyModels: read.list('consistencyModels'),
    availability: String(given.availability) === 'total' ? 1 : read.number('availability', 0, 1),
    keyCount: read.count('keyCount', MAX_OPERATIONS),
    maxTxnLength: read.count('maxTxnLength', 1_000),
    maxWritesPerKey: read.count('maxWritesPerKey', MAX_OPERATIONS),
  };
  const unknown = Object.keys(given).find((option) => !(option in options));
  if (unknown !== undefined) throw new UnknownNameError('option', label(unknown), Object.keys(options).map(label));
  if (options.nemesisInterval > timeLimit)
    throw read.invalid('nemesisInterval', `at most the time limit of ${timeLimit} seconds, or a run may have no fault`);
  if (options.rate * timeLimit > MAX_OPERATIONS)
    throw new ModuleError(
      `${label('rate')} ${options.rate} for ${timeLimit} seconds is more than ${MAX_OPERATIONS} operations; use more seeds instead.`,
    );
  const common = {
    workload: typeof workload === 'string' ? workload : workload.name,
    nodes: readNodes(test),
    timeLimit,
  };
  const defined = Object.entries({ ...common, ...options }).filter(([, value]) => value !== undefined);
  return Object.fromEntries(defined) as unknown as ProgramOptions;
}

function readNodes(test: Test): readonly string[] {
  const nodes = allHosts(test);
  const reserved: readonly string[] = [...SERVICE_IDS, 'nemesis', 'network'];
  const invalid = nodes.find((id) => !/^\w[\w.-]*$/.test(id) || isClientId(id) || reserved.includes(id));
  if (nodes.length > MAX_NODES)
    throw new ModuleError(`${nodes.length} nodes are too many; the maximum is ${MAX_NODES}.`);
  if (invalid === undefined) return nodes;
  throw new ModuleError(
    `invalid node id "${invalid}": expected letters, digits, dots and hyphens, other than ${reserved.join(', ')}; only clients start with "c".`,
  );
}
