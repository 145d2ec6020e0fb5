import type { Check } from '../../actions/check/check.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import type { Exercised } from '../../checkers/core/verdict.ts';
import { inferredIsolation } from '../../checkers/isolation/infer-kind.ts';
import { TRANSACTION_CHECK_OPTIONS } from '../../checkers/isolation/transaction-guarantee.ts';
import { linearizable, LINEARIZABLE_OPTIONS } from '../../checkers/linearizability/linearizable.ts';
import { rejectionsOf } from '../../checkers/linearizability/rejections.ts';
import type { Spec } from '../../checkers/linearizability/spec.ts';
import { specNames } from '../../checkers/linearizability/specs/catalogue.ts';
import type { ReadOptions } from '../../history/input.ts';
import { UsageError } from '../../support/errors.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import { catalogueEntry, workloadNamed, type WorkloadOptions } from '../../workloads/catalogue/catalogue.ts';
import type { LoadCatalogue } from '../options/load-systems.ts';
import { type CheckOptions, MissingBoundError, parseReadOptions, parseWorkloadOptions } from './check-options.ts';

interface Context extends Pick<
  ReadOptions,
  'measuresTime' | 'onAssumption' | 'onOtherField' | 'onIncomplete' | 'onOutcomes' | 'outageNanos' | 'live'
> {
  /** Receives the verdict on a large history while its explanation and the other levels are still being computed. */
  readonly onEarlyVerdict?: (text: string) => void;
  /** Receives the files that the check produces. The caller writes them, so that a full disk cannot lose the verdict. */
  readonly onFile?: (path: string, text: string) => void;
  /** Loads the file that `--spec` names. Without it, only built-in specs are accepted, and no code is loaded. */
  readonly loadSpec?: (path: string) => Promise<Spec>;
}

/** A workload, a guarantee or a claim that the flags select. */
interface Subject {
  /** The name used in error messages. */
  readonly name: string;
  readonly options: readonly (keyof WorkloadOptions)[];
  readonly create: (options: WorkloadOptions) => Check['claim'];
  readonly read?: ReadOptions;
}

/** With fewer reads and writes, the full result arrives so quickly that no early verdict is needed. */
const MIN_OPERATIONS_FOR_EARLY_VERDICT = 5_000;

/**
 * Translates flags into guarantees, and loads only their modules.
 *
 * @throws UsageError for incompatible flags; UnknownNameError and IsolationError for unknown names
 */
export async function chooseCheck(
  given: CheckOptions,
  load: LoadCatalogue,
  { onEarlyVerdict, onFile, loadSpec, ...listeners }: Context = {},
): Promise<Check> {
  const flags = expandAliases(given);
  const read = { ...parseReadOptions(flags), ...listeners };
  const subject = await chooseSubject(flags, load, loadSpec);
  const options = parseWorkloadOptions(flags, subject.name, subject.options);
  const checksTransactions = subject.options.includes('onDecided');
  if (flags.dot !== undefined && !checksTransactions)
    throw new UsageError(`--dot does not apply to ${subject.name}, which reports no cycles.`);
  const onDecided = (verdict: string, { reads = 0, writes = 0 }: Exercised): void => {
    const rest = verdict === 'violated' ? 'collecting anomalies' : 'checking stronger levels';
    if (reads + writes >= MIN_OPERATIONS_FOR_EARLY_VERDICT)
      onEarlyVerdict?.(`${claim.guarantees[0]!.name}: ${verdict}; ${rest}`);
  };
  const whole = subject.create(checksTransactions ? { ...options, onDecided } : options);
  const all = whole.guarantees.map(({ name }) => name);
  const named = flags.guarantee?.map((name) => parseName('guarantee', name, all)) ?? all;
  const claim = { ...whole, guarantees: whole.guarantees.filter(({ name }) => named.includes(name)) };
  // With --claim, always run `check` on the whole history. A system may have overridden a built-in guarantee's `check`
  // without updating its streaming variants.
  const needsHistory = flags.claim !== undefined;
  const sole = needsHistory || claim.guarantees.length > 1 ? undefined : claim.guarantees[0];
  const [onlyOperation, ...otherOperations] = Object.keys(claim.operations ?? {});
  const check = {
    read: {
      ...(onlyOperation !== undefined && otherOperations.length === 0 && { onlyOperation }),
      ...read,
      ...subject.read,
      ...sole?.reading,
    },
    claim,
    needsHistory,
    isNarrowed: flags.claim !== undefined && flags.guarantee === undefined,
    leftOut: all.filter((name) => !named.includes(name)),
    rejections: [],
  };
  if (flags.visualize !== undefined && flags.checker === undefined)
    throw new UsageError('--visualize requires --checker porcupine.');
  if (sole?.linearizability === undefined) {
    const stray = (['workers', 'checker'] as const).find((flag) => flags[flag] !== undefined);
    if (stray === undefined) return check;
    throw new UsageError(`--${stray} does not apply to ${subject.name}, only to linearizability checks.`);
  }
  const { spec } = sole.linearizability;
  return {
    ...check,
    claim: { ...claim, guarantees: [await chooseChecker(sole, flags, onFile)] },
    spec,
    rejections: Object.keys(rejectionsOf(spec, spec.initial, sole.linearizability).conditions),
  };
}

/** Expands the short forms of `bounded-staleness` and `leased-lock`, and Knossos's name for a bag. */
function expandAliases(flags: CheckOptions): CheckOptions {
  if (flags.maxStaleness !== undefined && (flags.workload ?? flags.spec ?? flags.claim) === undefined)
    return { ...flags, workload: 'bounded-staleness' };
  if (flags.ttl !== undefined && (flags.workload === 'lock' || flags.workload === 'lease'))
    return { ...flags, workload: 'leased-lock' };
  if (flags.spec === 'unordered-queue')
    return { ...flags, spec: 'bag', rename: ['enqueue=add,dequeue=take', ...(flags.rename ?? [])] };
  return flags;
}

async function chooseSubject(
  flags: CheckOptions,
  load: LoadCatalogue,
  loadSpec: Context['loadSpec'],
): Promise<Subject> {
  const { spec, isolation, workload, claim } = flags;
  if ([spec, isolation ?? workload, claim].filter((selector) => selector !== undefined).length > 1)
    throw new UsageError('--spec, --claim and --isolation (with or without --workload) are mutually exclusive.');
  if (workload !== undefined) return chooseWorkload(workload, flags);
  if (spec !== undefined) {
    const chosen = loadSpec && isCustomSpec(spec) ? await loadSpec(spec) : parseName('spec', spec, specNames);
    return {
      name: '--spec',
      options: [
        ...LINEARIZABLE_OPTIONS,
        'independent',
        ...(typeof chosen === 'string' ? [] : (['trustHints'] as const)),
      ],
      create: (options) => ({ guarantees: [linearizable({ ...options, spec: chosen })], operations: {} }),
    };
  }
  if (isolation !== undefined) {
    return {
      name: '--isolation',
      options: TRANSACTION_CHECK_OPTIONS,
      create: (options) => ({ guarantees: [inferredIsolation(options)], operations: {} }),
    };
  }
  if (claim !== undefined) {
    const { systemNamed } = await import('../../definition/systems/look-up.ts');
    const { systems } = await load();
    return { name: '--claim', options: [], create: () => systemNamed(systems, claim).claim };
  }
  if ((flags.progress ?? flags.requireSuccess ?? flags.maxRecovery) !== undefined)
    return { name: 'a progress-only check', options: ['fs'], create: () => ({ guarantees: [], operations: {} }) };
  throw new UsageError(
    'missing check: expected one of --spec NAME, --isolation LEVEL, --workload NAME or --claim SYSTEM.',
  );
}

async function chooseWorkload(name: string, flags: CheckOptions): Promise<Subject> {
  const { options, hasKeys } = catalogueEntry(name);
  if (options.includes('maxStaleness') && flags.maxStaleness === undefined)
    throw new MissingBoundError(name, 'maxStaleness', 'a duration such as 500ms, or a number of versions');
  if (options.includes('ttlMillis') && flags.ttl === undefined)
    throw new MissingBoundError(name, 'ttl', 'the duration of a lease, such as 10s');
  if (hasKeys === undefined) return { name: `workload ${name}`, options, create: (own) => workloadNamed(name, own) };
  // The reader handles --independent here, by moving the key of each `[key, value]` pair into the `key` field.
  return {
    name: `workload ${name}`,
    options: [...options, 'independent'],
    read: { independent: flags.independent === true },
    create({ independent: _, ...own }) {
      try {
        return workloadNamed(name, own);
      } catch (error) {
        // A workload throws a TypeError for options that contradict each other.
        throw error instanceof TypeError ? new UsageError(error.message) : error;
      }
    },
  };
}

/** Whether `--spec` names a file. */
export function isCustomSpec(given: string): boolean {
  return /[./\\]/.test(given);
}

async function chooseChecker(
  guarantee: Guarantee,
  { checker, memory, workers, visualize }: CheckOptions,
  onFile: Context['onFile'],
): Promise<Guarantee> {
  if (checker === undefined) return guarantee;
  parseName('checker', checker, ['porcupine']);
  if ((memory ?? workers) !== undefined)
    throw new UsageError(
      '--checker porcupine is single-threaded and limited only by --steps; remove --memory and --workers.',
    );
  const { decidedByPorcupine } = await import('./porcupine.ts');
  return decidedByPorcupine(guarantee, (render) => {
    if (visualize !== undefined) onFile?.(visualize, render());
  });
}
