import { availableParallelism } from 'node:os';
import {
  checkLinearizability,
  checkLinearizabilityOfColumns,
} from '../checkers/linearizability/check-linearizability.ts';
import type { Spec } from '../checkers/linearizability/spec.ts';
import { specNames, specOf } from '../checkers/linearizability/specs/catalog.ts';
import type { Verdict } from '../checkers/verdict.ts';
import type { History } from '../history/history.ts';
import { FORMATS } from '../history/format.ts';
import { show } from '../history/history-error.ts';
import { FIELDS } from '../history/foreign-records.ts';
import { readColumns, type ReadOptions } from '../history/read.ts';
import { checkInParts } from '../search/check-in-parts.ts';
import { parseCount, parseJson, parseMemory, parseName, parseSteps, UsageError } from './arguments.ts';

/** Options of `capcheck check`. */
export interface CheckOptions {
  readonly spec?: string;
  readonly initial?: string;
  readonly independent?: true;
  readonly only?: readonly string[];
  readonly workers?: string;
  readonly memory?: string;
  readonly steps?: string;
  readonly engine?: string;
  readonly visualize?: string;
  readonly isolation?: string;
  readonly workload?: string;
  readonly sessions?: true;
  readonly maxStaleness?: string;
  readonly assume?: readonly string[];
  readonly negativeBalances?: true;
  readonly dot?: string;
  readonly claim?: string;
  readonly format?: string;
  readonly map?: readonly string[];
  readonly rename?: readonly string[];
  readonly sort?: true;
  readonly renumber?: boolean;
}

/** The verdict on one guarantee, spec, isolation level or workload. */
export interface Finding {
  readonly name: string;
  readonly verdict: Verdict;
}

/** Defines how a file is read, and how its history is judged. */
export interface Check {
  readonly read: ReadOptions;
  /** The spec of a check of linearizability. */
  readonly spec?: Spec;
  /** `keep` gets the files that the check has made. The caller writes them, so that a full disk costs no verdict. */
  readonly judge: (history: History, keep?: (path: string, text: string) => void) => readonly Finding[];
  /** Judges a file without keeping its operations. Undefined if the check needs all of them. */
  readonly judgeFile?: (file: string) => Promise<readonly Finding[]>;
}

const MOST_WORKERS = 256;

/**
 * Chooses the check for the options, and loads only its modules.
 *
 * @throws UsageError for incompatible flags; UnknownNameError and IsolationError for unknown names
 */
export async function chooseCheck(given: CheckOptions): Promise<Check> {
  const options = withOwnNames(given);
  const { spec, isolation, workload, claim } = options;
  const read = chooseReading(options);
  const questions = [spec, isolation ?? workload, claim].filter((question) => question !== undefined);
  if (questions.length === 0)
    throw new UsageError(
      'say what to check: one of --spec NAME, --isolation LEVEL, --workload NAME, or --claim SYSTEM.',
    );
  if (questions.length > 1) throw new UsageError('--spec, --claim and --isolation with --workload exclude each other.');
  if (spec !== undefined) {
    refuseStrayFlags(options, [
      '--initial',
      '--independent',
      '--only',
      '--workers',
      '--memory',
      '--steps',
      '--engine',
      '--visualize',
    ]);
    return againstSpec(spec, options, read);
  }
  if (claim !== undefined) {
    refuseStrayFlags(options, []);
    const [{ judgeForeign }, { systemNamed }] = await Promise.all([
      import('../claims/judge.ts'),
      import('../models/registry.ts'),
    ]);
    const system = systemNamed(claim);
    return { read, judge: (history) => judgeForeign(history, system.claim) };
  }
  const { askWorkload, parseWorkload, workloadFlags } = await import('./ask-workload.ts');
  const name = workload === undefined ? undefined : parseWorkload(workload);
  refuseStrayFlags(options, workloadFlags(name));
  const independent = options.independent === true ? { independent: true } : {};
  const { parseLevel } = await import('../checkers/isolation/level.ts');
  const isClientIrrelevant =
    isolation !== undefined && isolation !== 'external-consistency' && parseLevel(isolation) === 'strict-serializable';
  return askWorkload(name, options, { ...read, ...independent, isClientIrrelevant });
}

/** Translates short forms, and the names of Maelstrom and Knossos for what is a spec or a claim here. */
function withOwnNames(options: CheckOptions): CheckOptions {
  const { workload, ...others } = options;
  if (options.sessions === true) {
    if (workload !== undefined) throw new UsageError('--sessions is a workload already; leave out --workload.');
    return { ...others, workload: 'session-guarantees' };
  }
  if (options.maxStaleness !== undefined && (workload ?? options.spec ?? options.claim) === undefined)
    return { ...others, workload: 'bounded-staleness' };
  if (options.spec === 'unordered-queue')
    return { ...options, spec: 'bag', rename: ['enqueue=add,dequeue=take', ...(options.rename ?? [])] };
  if (workload === 'lin-kv') return { spec: 'cas-register', independent: true, ...others };
  return workload === 'kafka' ? { claim: 'kafka', ...others } : options;
}

function chooseReading({ format, map, rename, sort, renumber }: CheckOptions): ReadOptions {
  const fields = parsePairs('--map', map, 'ts=time');
  for (const field of fields?.values() ?? []) parseName('field of an operation', field, FIELDS);
  const words = parsePairs('--rename', rename, 'put=write');
  return {
    ...(format === undefined ? {} : { format: parseName('format', format, FORMATS) }),
    ...(fields === undefined && words === undefined
      ? {}
      : { names: { ...(fields && { fields }), ...(words && { words }) } }),
    ...(renumber === undefined ? {} : { renumber }),
    ...(sort === undefined ? {} : { sorted: sort }),
  };
}

/** Parses pairs `theirs=ours`, separated by commas. */
function parsePairs(
  flag: string,
  given: readonly string[] | undefined,
  example: string,
): ReadonlyMap<string, string> | undefined {
  const pairs = given?.flatMap((several) => several.split(',')).map((pair) => pair.split('='));
  const wrong = pairs?.find((pair) => pair.length !== 2 || pair.includes(''));
  if (wrong !== undefined)
    throw new UsageError(`${flag} ${wrong.join('=')} says nothing; expected their name and ours, such as ${example}.`);
  return pairs && new Map(pairs as [string, string][]);
}

/** Whether `--spec` names a file, whose code may take any time for a step. */
export function isOwnSpec(given: string): boolean {
  return /[./\\]/.test(given);
}

async function againstSpec(given: string, options: CheckOptions, reading: ReadOptions): Promise<Check> {
  const builtIn = isOwnSpec(given) ? undefined : parseName('spec', given, specNames);
  const spec = builtIn === undefined ? await loadSpec(given) : specOf(builtIn);
  const read = { ...reading, isClientIrrelevant: spec.byProcess !== true };
  const { initial, only, workers, memory, steps } = options;
  const independent = options.independent === true;
  if (options.engine !== undefined) {
    const { askPorcupine } = await import('./ask-porcupine.ts');
    return askPorcupine(spec, options, read);
  }
  if (options.visualize !== undefined) throw new UsageError('--visualize goes with --engine porcupine.');
  const threads = workers === undefined ? availableParallelism() : parseCount('--workers', workers, MOST_WORKERS);
  const settings = {
    spec,
    ...(memory === undefined ? {} : { memoryBytes: parseMemory(memory) }),
    ...(steps === undefined ? {} : { stepBudget: parseSteps(steps) }),
    ...(only === undefined ? {} : { fs: only }),
    ...(initial === undefined ? {} : { initial: parseJson('--initial', initial) }),
  };
  for (const f of only ?? []) parseName(`operation of the spec ${spec.name}`, f, spec.operations);
  const name = `linearizable ${spec.name}`;
  return {
    read,
    spec,
    judge: (history) => [{ name, verdict: checkLinearizability(history, { ...settings, independent }) }],
    judgeFile: async (file) => {
      const columns = await readColumns(file, { ...read, independent });
      // The functions of a spec can't be sent to other threads, only its name.
      if (builtIn === undefined) return [{ name, verdict: checkLinearizabilityOfColumns(columns, settings) }];
      return [{ name, verdict: await checkInParts(columns, { ...settings, spec: builtIn }, threads) }];
    },
  };
}

/** Loads the default export of a file. */
async function loadSpec(path: string): Promise<Spec> {
  const { importFile, requireFields } = await import('../search/own-code.ts');
  const { default: exported } = await importFile(path);
  if (exported === undefined)
    throw new UsageError(
      `${path}: there is no spec; expected as in: export default { name, operations, initial, step };`,
    );
  requireFields(path, 'spec', exported, { name: 'string', operations: 'array', step: 'function' });
  const spec = exported as Spec;
  const step: Spec['step'] = (state, call) => {
    const states = spec.step(state, call);
    // Porcupine's models return a boolean, and this would otherwise become a verdict.
    if (Array.isArray(states)) return states;
    throw new UsageError(
      `${path}: step returned ${show(states)} for ${call.f}; expected a list of next states, empty if the call is impossible.`,
    );
  };
  return { ...spec, step };
}

/** The checks in which each flag can be used. */
const HOMES: Readonly<Record<string, string>> = {
  '--initial': '--spec and --workload bank, rw-register and key-value',
  '--independent':
    '--spec and --workload set-full, total-queue, unique-ids, counter, pn-counter, causal-reverse and g2',
  '--only': '--spec',
  '--workers': '--spec',
  '--memory': '--spec and --workload rw-register',
  '--steps': '--spec and --workload list-append, rw-register and key-value',
  '--engine': '--spec',
  '--visualize': '--spec',
  '--assume': '--workload list-append and --workload rw-register',
  '--max-staleness': '--workload bounded-staleness',
  '--negative-balances': '--workload bank',
  '--dot': '--workload list-append, rw-register and key-value',
};

/** Refuses flags that the chosen check would ignore. */
function refuseStrayFlags(options: CheckOptions, useful: readonly string[]): void {
  const given: readonly (readonly [string, unknown])[] = [
    ['--initial', options.initial],
    ['--independent', options.independent],
    ['--only', options.only],
    ['--workers', options.workers],
    ['--memory', options.memory],
    ['--steps', options.steps],
    ['--engine', options.engine],
    ['--visualize', options.visualize],
    ['--assume', options.assume],
    ['--negative-balances', options.negativeBalances],
    ['--max-staleness', options.maxStaleness],
    ['--dot', options.dot],
  ];
  const [stray] = given.find(([flag, value]) => value !== undefined && !useful.includes(flag)) ?? [];
  if (stray !== undefined) throw new UsageError(`${stray} goes with ${HOMES[stray]} only.`);
}
