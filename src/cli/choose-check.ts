import {
  checkLinearizability,
  checkLinearizabilityOfColumns,
} from '../checkers/linearizability/check-linearizability.ts';
import { linearizable } from '../checkers/linearizability/linearizable.ts';
import type { Spec } from '../checkers/linearizability/spec.ts';
import { specNames, specOf } from '../checkers/linearizability/specs/catalog.ts';
import { TIME_UNITS } from '../history/clock.ts';
import { FORMATS } from '../history/format.ts';
import { FIELDS } from '../history/foreign-records.ts';
import type { ReadOptions } from '../history/input.ts';
import { parseCount, parseJson, parseMemory, parseName, parseSteps, UsageError } from './arguments.ts';
import type { LoadCatalog } from '../search/catalog.ts';
import type { Check, CheckOptions, HistoryFile } from './check-types.ts';
import { rejectionsOf } from '../checkers/linearizability/rejections.ts';

const MAX_WORKERS = 256;

interface Context extends Pick<
  ReadOptions,
  'onAssumedTimeUnit' | 'onOtherField' | 'onOutcomes' | 'outageNanos' | 'live'
> {
  readonly onEarlyVerdict?: (text: string) => void;
  /** Loads the file that `--spec` names. Without it, only built-in specs are accepted, and no code is loaded. */
  readonly loadSpec?: (path: string) => Promise<Spec>;
}

/**
 * Chooses the check for the options, and loads only its modules.
 *
 * @throws UsageError for incompatible flags; UnknownNameError and IsolationError for unknown names
 */
export async function chooseCheck(
  given: CheckOptions,
  load: LoadCatalog,
  { onEarlyVerdict, loadSpec, ...listeners }: Context = {},
): Promise<Check> {
  const options = expandAliases(given);
  const { spec, isolation, workload, claim } = options;
  const read = { ...chooseReading(options), ...listeners };
  const selectors = [spec, isolation ?? workload, claim].filter((selector) => selector !== undefined);
  if (selectors.length === 0 && (options.progress ?? options.requireSuccess ?? options.maxRecovery) !== undefined) {
    rejectStrayFlags(options, 'a check of progress alone', ['only']);
    const checkFile = (file: HistoryFile) => file.operations(read, () => undefined).then(() => []);
    return { read, claim: { guarantees: [], operations: {} }, evaluate: () => [], checkFile };
  }
  if (selectors.length === 0)
    throw new UsageError(
      'missing check: expected one of --spec NAME, --isolation LEVEL, --workload NAME or --claim SYSTEM.',
    );
  if (selectors.length > 1)
    throw new UsageError('--spec, --claim and --isolation (with or without --workload) are mutually exclusive.');
  if (spec !== undefined) {
    rejectStrayFlags(options, '--spec', SPEC_FLAGS);
    const isLoaded = loadSpec !== undefined && isCustomSpec(spec);
    return againstSpec(isLoaded ? await loadSpec(spec) : spec, options, read);
  }
  if (claim !== undefined) {
    rejectStrayFlags(options, '--claim', []);
    const { checkGuarantees } = await import('../claims/check-claim.ts');
    const { systemNamed } = await import('../system/look-up.ts');
    const system = systemNamed((await load()).systems, claim);
    return { read, claim: system.claim, evaluate: (history) => checkGuarantees(history, system.claim) };
  }
  const { catalogueEntry } = await import('../workloads/catalogue/catalogue.ts');
  const entry = workload === undefined ? undefined : catalogueEntry(workload);
  const subject = workload === undefined ? '--isolation' : `workload ${workload}`;
  if (entry?.spec !== undefined) {
    rejectStrayFlags(options, subject, SPEC_FLAGS);
    const keyed: CheckOptions = entry.pairs === 'always' ? { ...options, independent: true } : options;
    return againstSpec(entry.spec, keyed, read, entry.maelstromErrors);
  }
  if (entry === undefined || entry.transactions !== undefined) {
    const { ISOLATION_FLAGS, isolationCheck } = await import('./isolation-check.ts');
    rejectStrayFlags(options, subject, ISOLATION_FLAGS[entry?.transactions ?? 'rw-register']);
    return isolationCheck(entry, { ...options, onEarlyVerdict }, read);
  }
  const { workloadCheck, workloadFlags } = await import('./workload-check.ts');
  rejectStrayFlags(options, subject, workloadFlags(entry));
  return workloadCheck(entry, options, read);
}

/** Expands short forms and Knossos's name for a bag. */
function expandAliases(options: CheckOptions): CheckOptions {
  const { workload, ...others } = options;
  if (options.sessions === true) {
    if (workload !== undefined) throw new UsageError('--sessions implies a workload; remove --workload.');
    return { ...others, workload: 'session-guarantees' };
  }
  if (options.maxStaleness !== undefined && (workload ?? options.spec ?? options.claim) === undefined)
    return { ...others, workload: 'bounded-staleness' };
  if (options.spec === 'unordered-queue')
    return { ...options, spec: 'bag', rename: ['enqueue=add,dequeue=take', ...(options.rename ?? [])] };
  return options;
}

function chooseReading({ format, map, rename, timeUnit, sort, renumber }: CheckOptions): ReadOptions {
  if (renumber === false && (map ?? rename ?? timeUnit ?? sort) !== undefined)
    throw new UsageError(
      '--no-renumber reads the file unchanged and cannot be used with --map, --rename, --time-unit or --sort.',
    );
  const fields = parsePairs('--map', map, 'ts=time');
  for (const field of fields?.values() ?? []) parseName('operation field', field, FIELDS);
  const words = parsePairs('--rename', rename, 'put=write');
  return {
    ...(format === undefined ? {} : { format: parseName('format', format, FORMATS) }),
    ...(fields === undefined && words === undefined
      ? {}
      : { names: { ...(fields && { fields }), ...(words && { words }) } }),
    ...(renumber === undefined ? {} : { renumber }),
    ...(timeUnit === undefined ? {} : { timeUnit: parseName('time unit', timeUnit, TIME_UNITS) }),
    ...(sort === undefined ? {} : { sorted: sort }),
  };
}

/** Parses comma-separated `FROM=TO` pairs. */
function parsePairs(
  flag: string,
  given: readonly string[] | undefined,
  example: string,
): ReadonlyMap<string, string> | undefined {
  const pairs = given?.flatMap((several) => several.split(',')).map((pair) => pair.split('='));
  const wrong = pairs?.find((pair) => pair.length !== 2 || pair.includes(''));
  if (wrong !== undefined)
    throw new UsageError(`invalid ${flag} ${wrong.join('=')}: expected FROM=TO, such as ${example}.`);
  return pairs && new Map(pairs as [string, string][]);
}

/** Whether `--spec` names a file. Steps of a custom spec may be arbitrarily slow. */
export function isCustomSpec(given: string): boolean {
  return /[./\\]/.test(given);
}

async function againstSpec(
  given: string | Spec,
  options: CheckOptions,
  reading: ReadOptions,
  maelstromErrors = false,
): Promise<Check> {
  const builtIn = typeof given === 'string' ? parseName('spec', given, specNames) : undefined;
  const spec = builtIn === undefined ? (given as Spec) : specOf(builtIn);
  const rejections = chooseRejections(options, spec);
  const errors = { rejections, maelstromErrors };
  const answers = Object.keys(
    rejectionsOf(spec, spec.initial, { maelstromErrors, rejections: rejections || {} }).conditions,
  );
  const definiteErrors = Object.keys(rejections || {});
  const read = { ...reading, isClientIrrelevant: spec.byProcess !== true, definiteErrors };
  const { initial, only, workers, memory, steps } = options;
  const independent = options.independent === true;
  const name = `linearizable ${spec.name}`;
  const claim = { guarantees: [{ ...linearizable({ spec, independent }), name }], operations: {} };
  if (options.engine !== undefined) {
    const { selectPorcupine } = await import('./select-porcupine.ts');
    return { ...selectPorcupine(spec, options, read, errors), claim, rejections: answers };
  }
  if (options.visualize !== undefined) throw new UsageError('--visualize requires --engine porcupine.');
  const threads = workers === undefined ? undefined : parseCount('--workers', workers, MAX_WORKERS);
  const settings = {
    spec,
    ...errors,
    ...(memory === undefined ? {} : { memoryBytes: parseMemory(memory) }),
    ...(steps === undefined ? {} : { stepBudget: parseSteps(steps) }),
    ...(only === undefined ? {} : { fs: only }),
    ...(initial === undefined ? {} : { initial: parseJson('--initial', initial) }),
  };
  for (const f of only ?? []) parseName(`${spec.name} operation`, f, spec.operations);
  return {
    read,
    claim,
    spec,
    rejections: answers,
    online: { guarantees: [{ ...linearizable({ ...settings, independent }), name }] },
    evaluate: (history) => [{ name, verdict: checkLinearizability(history, { ...settings, independent }) }],
    checkFile: async (file) => {
      const columns = await file.columns({ ...read, independent });
      // Functions cannot be sent to other threads, so only the spec's name is.
      if (builtIn === undefined) return [{ name, verdict: checkLinearizabilityOfColumns(columns, settings) }];
      return [{ name, verdict: await file.checkInParts(columns, { ...settings, spec: builtIn }, threads) }];
    },
  };
}

function chooseRejections({ rejection, ignoreErrors }: CheckOptions, spec: Spec): Record<string, string> | false {
  const pairs = parsePairs('--rejection', rejection, 'not-found=absent');
  if (pairs === undefined) return ignoreErrors === true ? false : {};
  if (ignoreErrors === true) throw new UsageError('--rejection and --ignore-errors are mutually exclusive.');
  const conditions = Object.keys(spec.conditions ?? {});
  if (conditions.length === 0)
    throw new UsageError(`--rejection does not apply to the spec ${spec.name}, which defines no conditions.`);
  for (const condition of pairs.values()) parseName(`${spec.name} condition`, condition, conditions);
  return Object.fromEntries(pairs);
}

type Flag = keyof CheckOptions;

const SPEC_FLAGS: readonly Flag[] = [
  'initial',
  'independent',
  'rejection',
  'ignoreErrors',
  'only',
  'workers',
  'memory',
  'steps',
  'engine',
  'visualize',
];

/** The options that only some checks use. */
const SPECIFIC_FLAGS: readonly Flag[] = [
  ...SPEC_FLAGS,
  'isolation',
  'assume',
  'dot',
  'cache',
  'maxStaleness',
  'negativeBalances',
  'atLeastOnce',
  'unordered',
  'settle',
];

/** Rejects flags that the chosen check would ignore. */
function rejectStrayFlags(options: CheckOptions, subject: string, accepted: readonly Flag[]): void {
  const stray = SPECIFIC_FLAGS.find((flag) => options[flag] !== undefined && !accepted.includes(flag));
  if (stray === undefined) return;
  const spelled = (flag: Flag): string => `--${flag.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  const others = accepted.length === 0 ? '' : `, which accepts ${accepted.map(spelled).join(', ')}`;
  throw new UsageError(`${spelled(stray)} does not apply to ${subject}${others}.`);
}
