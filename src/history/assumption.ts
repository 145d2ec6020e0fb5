// What a reader or a checker takes for granted. `withAssumptions` decides what that does to a verdict.
import type { MappingChoice } from './history-error.ts';

declare const BY_USER: unique symbol;

/** Follows from an option that the user gave. */
export interface Declared {
  readonly kind: 'declared';
  /** A clause that fits after "assuming that". */
  readonly text: string;
  /** Exists only in the type, so that no object literal is a declaration. */
  readonly [BY_USER]: true;
}

/** Follows from the documented meaning of a workload's operations, such as a result that it does not check. */
export interface Implied {
  readonly kind: 'implied';
  /** A clause that fits after "assuming that". */
  readonly text: string;
}

/** One of two readings of a history, where nothing says which is meant. */
export interface Guessed<Other> {
  readonly kind: 'guessed';
  /** A clause that fits after "assuming that". */
  readonly text: string;
  /** Names the flags that decide it, in sentences without the last full stop. */
  readonly advice: string;
  /** The other reading, or what follows from it. */
  readonly otherwise: Other;
}

/** Acknowledged writes that no read could have shown, so that their loss would have gone unnoticed. */
export interface Unconfirmed {
  readonly kind: 'unconfirmed';
  /** A clause that says which writes, such as "no read followed 2 acknowledged elements". */
  readonly text: string;
  /** Says how to confirm them, in sentences without the last full stop. */
  readonly advice: string;
}

/** All that a reader takes for granted is a guess. It has no readings if the reader knows of no other. */
export type ReaderGuess = Guessed<MappingChoice>;

export const assume = {
  /** Nothing unless the user has given the option. */
  declaredBy<Options>(options: Options, name: keyof Options, ...texts: readonly string[]): readonly Declared[] {
    const given: unknown = options[name];
    return given === undefined || given === false ? [] : texts.map((text) => ({ kind: 'declared', text }) as Declared);
  },
  implied: (text: string): Implied => ({ kind: 'implied', text }),
  guessed: <const Other>(text: string, advice: string, otherwise: Other): Guessed<Other> => ({
    kind: 'guessed',
    text,
    advice,
    otherwise,
  }),
  unconfirmed: (text: string, advice: string): Unconfirmed => ({ kind: 'unconfirmed', text, advice }),
};
