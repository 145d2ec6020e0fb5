import { flagOf } from '../../history/text/plain-text.ts';
import { UsageError } from '../../support/errors.ts';
import { CHECK_OPTIONS } from './check-options.ts';
import { optionNames, type Typed, type ValuesOf } from './option.ts';
import {
  CAMPAIGN_OPTIONS,
  CASE_OPTIONS,
  EXPERIMENT_OPTIONS,
  OUTPUT_OPTIONS,
  PLAN_OPTIONS,
  SAVING_OPTIONS,
  SEARCH_OPTIONS,
  SEED_OPTIONS,
} from './run-options.ts';
import { CODE_OPTIONS, PROGRAM_OPTIONS, TEST_OPTIONS } from './test-options.ts';
import { TOOL_OPTIONS } from './tool-options.ts';

/** All flags of all commands. A command lists those that it accepts, and may give them defaults. */
export const OPTIONS = {
  ...CODE_OPTIONS,
  ...TEST_OPTIONS,
  ...PROGRAM_OPTIONS,
  ...PLAN_OPTIONS,
  ...EXPERIMENT_OPTIONS,
  ...SEED_OPTIONS,
  ...SEARCH_OPTIONS,
  ...CAMPAIGN_OPTIONS,
  ...OUTPUT_OPTIONS,
  ...SAVING_OPTIONS,
  ...CASE_OPTIONS,
  ...CHECK_OPTIONS,
  ...TOOL_OPTIONS,
};

export type OptionName = keyof typeof OPTIONS;

/** The parsed values of the flags that were given, or have a default in the command. */
export type Flags = Partial<ValuesOf<typeof OPTIONS>>;

/** Flags as they were typed. */
export type TypedFlags = { readonly [Name in OptionName]?: Typed };

/** The flags that name, change or define a test. */
export const TEST_NAMES: readonly OptionName[] = [
  ...optionNames(CODE_OPTIONS),
  ...optionNames(TEST_OPTIONS),
  ...optionNames(PROGRAM_OPTIONS),
];

/** The flags of stable commands that may change in a minor version, as docs/reference/stability.md says. */
export const EXPERIMENTAL_NAMES: readonly OptionName[] = [
  'scenario',
  'outsideFaultModel',
  'exhaustive',
  'select',
  'touching',
  'updateBaseline',
  'resumable',
  'resume',
  'shard',
  'canary',
  'queue',
  'inspect',
  'trace',
  'goOverlay',
];

/** @throws UsageError or UnknownNameError for an invalid value */
export function parseFlags(typed: TypedFlags): Flags {
  const entries = Object.entries(typed) as [OptionName, Typed][];
  return Object.fromEntries(entries.map(([name, given]) => [name, OPTIONS[name].parse(given, flagOf(name))]));
}

/**
 * Rejects flags that would otherwise be ignored.
 *
 * @param problem the rest of the message, after the flag
 * @throws UsageError if any of the listed flags was given
 */
export function refuseFlags(given: TypedFlags, names: readonly OptionName[], problem: string): void {
  const found = names.find((name) => given[name] !== undefined);
  if (found !== undefined) throw new UsageError(`${flagOf(found)} ${problem}.`);
}
