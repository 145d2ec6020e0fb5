import type { CheckJob } from '../../actions/check/check.ts';
import type { LiveInput } from '../../actions/check/live-input.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import type { Spec } from '../../checkers/linearizability/spec.ts';
import type { ProgressGuarantee } from '../../checkers/progress/check-progress.ts';
import type { ProgressOptions } from '../../checkers/progress/fault-windows.ts';
import { progressOf } from '../../checkers/progress/measure-progress.ts';
import { assume, type ReaderGuess } from '../../history/assumption.ts';
import { SAMPLE_RECORDS, unrivalled } from '../../history/input.ts';
import { OutcomeLog } from '../../history/outcome-log.ts';
import { MICROS_PER_MILLI, NANOS_PER_MILLI } from '../../support/units.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import { parseDuration } from '../options/arguments.ts';
import type { LoadCatalogue } from '../options/load-systems.ts';
import type { CheckOptions } from './check-options.ts';
import { chooseCheck } from './choose-check.ts';
import type { InferredCheck } from './infer-check.ts';
import type { FileReadings } from './readings.ts';

/** The flags that take a duration. A value without a unit is 0, or a number of versions. */
const DURATIONS = ['maxStaleness', 'maxRecovery', 'settle', 'clockError', 'tolerance', 'ttl'] as const;

/** What needs a file system or a terminal. The playground prepares its jobs without them. */
interface Environment {
  readonly inferred?: InferredCheck | undefined;
  readonly input?: LiveInput | undefined;
  /** Resolves to undefined if the file can't be read again. */
  readonly readings?: () => Promise<FileReadings | undefined>;
  readonly loadSpec?: (path: string) => Promise<Spec>;
  readonly onEarlyVerdict?: (text: string) => void;
}

/** Translates the flags into the check of one file. */
export async function prepareJob(
  file: string,
  options: CheckOptions,
  load: LoadCatalogue,
  { inferred, input, readings, ...hooks }: Environment = {},
): Promise<CheckJob> {
  const flags = { ...options, ...inferred?.options };
  const guesses = new Map<string, ReaderGuess>();
  const onAssumption = (guess: ReaderGuess): void => void guesses.set(guess.text, guess);
  if (inferred !== undefined) onAssumption(unrivalled(inferred.assumption));
  const hasDuration = DURATIONS.some((flag) => /\D/.test(options[flag] ?? ''));
  if (input !== undefined && hasDuration && options.timeUnit === undefined) input.minHeadLines = SAMPLE_RECORDS;
  const fields = new Set<string>();
  let outcomes = new OutcomeLog();
  const files = new Map<string, string>();
  const chosen = await chooseCheck(flags, async () => inferred?.catalogue ?? load(), {
    measuresTime: hasDuration,
    onAssumption,
    onOtherField: (name) => fields.add(name),
    onIncomplete: (assumption) => onAssumption(unrivalled(assumption)),
    onOutcomes: (read) => (outcomes = read),
    ...outageOption(options),
    onFile: (path, text) => files.set(path, text),
    ...hooks,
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
    assumed() {
      const annotations = flags.claim === undefined ? describeAnnotations(fields, claim.guarantees) : [];
      const hints = assume.declaredBy(options, 'trustHints', "the spec's hints are true");
      return [...hints, ...guesses.values(), ...annotations.map(unrivalled)];
    },
    doubts: () => [...guesses.values()].filter(({ otherwise }) => otherwise.readings.length > 0),
    otherFindings: async (guess) =>
      (await (await readings?.())?.under(flags, guess.otherwise))?.map((one) => one.findings),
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
