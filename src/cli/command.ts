import type { System } from '../definition/systems/system.ts';
import type { LoadCatalog } from './options/load-systems.ts';
import type { Flags, OptionName, TypedFlags } from './options/table.ts';
import type { Terminal } from './output/terminal.ts';

/** One use of a command. */
export interface CommandInput<Defaulted extends OptionName = never> {
  readonly args: readonly string[];
  /** The flags that were given, and the command's defaults for the others. */
  readonly flags: Flags & Required<Pick<Flags, Defaulted>>;
  /** The command's `supervisedDefaults`, and the flags that were given. */
  readonly supervisedFlags: Flags;
  /** The flags that were given, as they were typed. */
  readonly given: TypedFlags;
  readonly load: LoadCatalog;
  /** The module that exports the reference systems. */
  readonly bundled: URL;
  readonly terminal: Terminal;
}

/** A command of `capcheck`. */
export interface CommandDefinition<Defaulted extends OptionName = never> {
  readonly description: string;
  /** In the syntax of commander, with its help. Files among `system` arguments are loaded as with `--module`. */
  readonly argument?: readonly [syntax: string, help: string];
  readonly options: readonly OptionName[];
  /** Values as they would be typed. */
  readonly defaults?: TypedFlags & Readonly<Record<Defaulted, string | true>>;
  /** Smaller `defaults` for supervised processes, whose runs take seconds. See `forSystems`. */
  readonly supervisedDefaults?: TypedFlags;
  /** Flags that are accepted for compatibility, with a note that they have no effect. */
  readonly ignored?: { readonly flags: readonly string[]; readonly reason: string };
  readonly examples: readonly string[];
  /** Returns the exit code. */
  run(input: CommandInput<Defaulted>): Promise<number>;
}

/** The input of a command, with the defaults that suit the systems that it runs. */
export function forSystems<Input extends CommandInput>(input: Input, systems: readonly System[]): Input {
  const isSupervised = systems.some(({ runner }) => runner?.isSupervised === true);
  return isSupervised ? { ...input, flags: { ...input.flags, ...input.supervisedFlags } } : input;
}

/** The directory of results without `--out`. */
export const DEFAULT_DIRECTORY = 'reports';

/** The folder in it for runs that are saved when they happen. */
export const RUNS_FOLDER = 'runs';

/** The folder in it for the attempts of `replay` and `shrink`, which are not part of a report. */
export const ATTEMPTS_FOLDER = 'attempts';
