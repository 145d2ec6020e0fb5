import type { CheckJob } from '../../actions/check/check-files.ts';
import type { LiveInput } from '../../actions/check/live-input.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import type { Spec } from '../../checkers/linearizability/spec.ts';
import { convertingErrors } from '../../checkers/linearizability/spec-hints/by-key.ts';
import type { ProgressGuarantee } from '../../checkers/progress/check-progress.ts';
import type { ProgressOptions } from '../../checkers/progress/fault-windows.ts';
import { progressOf } from '../../checkers/progress/measure-progress.ts';
import type { AssumedTimeUnit, TimeUnit } from '../../history/clock.ts';
import { SAMPLE_RECORDS } from '../../history/input.ts';
import { OutcomeLog } from '../../history/outcome-log.ts';
import { flagOf } from '../../history/text/plain-text.ts';
import type { Terminal } from '../../report/terminal.ts';
import { requireFields, UsageError } from '../../support/errors.ts';
import { MICROS_PER_MILLI, NANOS_PER_MILLI } from '../../support/units.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import { parseDuration } from '../options/arguments.ts';
import type { LoadCatalog } from '../options/load-systems.ts';
import type { CheckOptions } from './check-options.ts';
import { chooseCheck } from './choose-check.ts';
import { inferCheck } from './infer-check.ts';

const UNIT_NAMES: Readonly<Record<TimeUnit, string>> = {
  ns: 'nanoseconds',
  us: 'microseconds',
  ms: 'milliseconds',
  s: 'seconds',
};

/** The flags that take a duration. A value without a unit is 0, or a number of versions. */
const DURATIONS = ['maxStaleness', 'maxRecovery', 'settle', 'clockError', 'tolerance', 'ttl'] as const;

/** Translates the flags into the check of one file. */
export async function prepareJob(
  file: string,
  options: CheckOptions,
  load: LoadCatalog,
  terminal: Terminal,
  input?: LiveInput,
): Promise<CheckJob> {
  const inferred = await inferCheck(file, options, { load, terminal });
  const flags = { ...options, ...inferred?.options };
  const assumed = new Set(inferred === undefined ? [] : [inferred.assumption]);
  if (options.trustHints === true) assumed.add("the spec's hints are true");
  const duration = DURATIONS.find((flag) => /\D/.test(options[flag] ?? ''));
  const dependsOnUnit = duration !== undefined;
  if (input !== undefined && dependsOnUnit && options.timeUnit === undefined) input.minHeadLines = SAMPLE_RECORDS;
  const onAssumedTimeUnit = ({ unit, isConventional, isPlausible }: AssumedTimeUnit): void => {
    // Nanoseconds are only the last resort. If that guess were wrong, no duration would ever appear to be exceeded.
    const isDoubtful = duration === 'ttl' ? unit === 'ns' && !isConventional : !isPlausible;
    if (isDoubtful && duration !== undefined)
      throw new UsageError(
        `${file}: cannot infer the time unit, which ${flagOf(duration)} depends on; set --time-unit.`,
      );
    if (dependsOnUnit || !isConventional) assumed.add(`times are in ${UNIT_NAMES[unit]}; if not, set --time-unit`);
  };
  const fields = new Set<string>();
  let outcomes = new OutcomeLog();
  const files = new Map<string, string>();
  const chosen = await chooseCheck(flags, async () => inferred?.catalog ?? load(), {
    onAssumedTimeUnit,
    onOtherField: (name) => fields.add(name),
    onIncomplete: (assumption) => assumed.add(assumption),
    onOutcomes: (read) => (outcomes = read),
    ...outageOption(options),
    onEarlyVerdict: (text) => terminal.err(`${file}: ${text}\n`),
    onFile: (path, text) => files.set(path, text),
    loadSpec,
    ...(input && { live: () => input.take() }),
  });
  const { claim, rejections } = chosen;
  const counted = {
    ...(options.only && { fs: options.only }),
    expectedErrors: [...rejections, ...(options.expectedError ?? [])],
    operations: claim.operations,
  };
  return {
    ...chosen,
    file,
    files,
    // With --claim, don't list unread fields, since a system's own guarantees may read any field.
    assumed: () => [...assumed, ...(flags.claim === undefined ? describeAnnotations(fields, claim.guarantees) : [])],
    progress: () => progressOf(outcomes, counted),
    outcomes: () => outcomes,
    progressGuarantees: await progressGuarantees(options, counted, claim.guarantees.length === 0),
  };
}

/** Lists the operation fields that no guarantee reads, so that a misspelt `final?` does not go unnoticed. */
function describeAnnotations(fields: ReadonlySet<string>, guarantees: readonly Guarantee[]): readonly string[] {
  const unread = [...fields].filter((name) => !guarantees.some((one) => one.fields?.includes(name) === true));
  if (unread.length === 0 || guarantees.length === 0) return [];
  const names = unread.map((name) => (name === 'error' ? '"error" of an ok' : JSON.stringify(name))).join(', ');
  return [`these fields are annotations, which the check does not read: ${names}`];
}

/** Loads the spec that is the default export of a file. */
async function loadSpec(path: string): Promise<Spec> {
  const { importFile } = await import('../../support/user-code.ts');
  const { placeInUserCode } = await import('../../support/stack-frames.ts');
  const { default: exported } = await importFile(path);
  if (exported === undefined)
    throw new UsageError(
      `${path}: no spec found; expected a default export, as in: export default { name, operations, initial, step };`,
    );
  requireFields(path, 'spec', exported, { name: 'string', operations: 'array', step: 'function' });
  // Convert the spec's TypeErrors, which `checkGuarantees` would otherwise report as an invalid history.
  return convertingErrors(exported as Spec, (error) =>
    error instanceof TypeError ? new UsageError(error.message + placeInUserCode(error)) : error,
  );
}

/**
 * The guarantees about progress that the options require.
 *
 * @param isAlone whether nothing else is checked; `--progress` then needs a verdict of its own
 */
async function progressGuarantees(
  { requireSuccess, maxRecovery }: CheckOptions,
  options: ProgressOptions,
  isAlone: boolean,
): Promise<readonly ProgressGuarantee[]> {
  const scope = requireSuccess ?? (isAlone && maxRecovery === undefined ? 'overall' : undefined);
  if (scope === undefined && maxRecovery === undefined) return [];
  const { operationsSucceed, SUCCESS_SCOPES } = await import('../../checkers/progress/check-progress.ts');
  const { timelyRecovery } = await import('../../checkers/recovery/timely-recovery.ts');
  const guarantees: ProgressGuarantee[] = [];
  if (scope !== undefined)
    guarantees.push(
      operationsSucceed({ ...options, scope: parseName('scope of --require-success', scope, SUCCESS_SCOPES) }),
    );
  if (maxRecovery !== undefined) {
    const maxRecoveryMicros = parseDuration('--max-recovery', maxRecovery) * MICROS_PER_MILLI;
    guarantees.push(timelyRecovery({ ...options, maxRecoveryMicros }));
  }
  return guarantees;
}

/** The option with which a history must be read for `--max-recovery`. */
function outageOption({ maxRecovery }: CheckOptions): { readonly outageNanos?: number } {
  return maxRecovery === undefined
    ? {}
    : { outageNanos: parseDuration('--max-recovery', maxRecovery) * NANOS_PER_MILLI };
}
