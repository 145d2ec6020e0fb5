import type { System } from '../definition/systems/system.ts';
import type { Terminal } from '../report/terminal.ts';
import type { LoadCatalogue } from './options/load-systems.ts';
import type { Flags, OptionName, TypedFlags } from './options/table.ts';

/** One use of a command. */
export interface CommandInput<Defaulted extends OptionName = never> {
  readonly args: readonly string[];
  /** The flags that were given, and the command's defaults for the others. */
  readonly flags: Flags & Required<Pick<Flags, Defaulted>>;
  /** The command's `slowDefaults`, and the flags that were given. */
  readonly slowFlags: Flags;
  /** The flags that were given, as they were typed. */
  readonly given: TypedFlags;
  readonly load: LoadCatalogue;
  readonly terminal: Terminal;
}

/** Flags that a command rarely needs, and the sentence that stands for them in its help. */
export interface Unlisted {
  readonly options: readonly OptionName[];
  readonly note: string;
}

/** A command of `capcheck`. */
export interface CommandDefinition<Defaulted extends OptionName = never> {
  readonly description: string;
  /** In the syntax of commander, with its help. Files among `system` arguments are loaded as with `--module`. */
  readonly argument?: readonly [syntax: string, help: string];
  readonly options: readonly OptionName[];
  /** Some of its `options`, which the help only mentions in a sentence. */
  readonly unlisted?: readonly Unlisted[];
  /** Replaces the help of options whose usual help mentions cases that this command doesn't have. */
  readonly help?: Readonly<Partial<Record<OptionName, string>>>;
  /** Values as they would be typed. */
  readonly defaults?: TypedFlags & Readonly<Record<Defaulted, string | true>>;
  /** Smaller `defaults` for runners whose runs take seconds. See `forSystems`. */
  readonly slowDefaults?: TypedFlags;
  /** Flags that are accepted for compatibility, with a note that they have no effect. */
  readonly ignored?: { readonly flags: readonly string[]; readonly reason: string };
  /** Set if the command calls `tuneV8` itself, and only for long work. */
  readonly tunesV8?: true;
  readonly examples: readonly string[];
  /** Returns the exit code. */
  run(input: CommandInput<Defaulted>): Promise<number>;
}

/** The input of a command, with the defaults that suit the systems that it runs. */
export function forSystems<Input extends CommandInput>(
  input: Input,
  systems: readonly System[],
  sufficientSeeds?: number,
): Input {
  const isSlow = systems.some(({ runner }) => runner.capabilities?.isSlow === true);
  const flags = { ...input.flags, ...(isSlow && input.slowFlags) };
  // A command without `slowDefaults` for its seeds, such as `campaign`, is meant to run many.
  const isDefault = input.given.seeds === undefined && input.slowFlags.seeds !== undefined;
  if (sufficientSeeds === undefined || !isDefault) return { ...input, flags };
  return { ...input, flags: { ...flags, seeds: { first: 1, last: sufficientSeeds } } };
}
