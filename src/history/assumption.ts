// What a reader or a checker takes for granted. `withAssumptions` decides what that does to a verdict.
import type { History } from './history.ts';

/** Follows from what the user has stated: an option, a field of the history, or the choice of a workload. */
export interface Declared {
  readonly kind: 'declared';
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

/** Builds the history that a file holds if a guess is wrong. Undefined if that can't be known, as for an unread column. */
export type OtherReading = ((asRead: History) => History) | undefined;

/** What a reader took for granted about a file. */
export type ReaderAssumption = Declared | Guessed<OtherReading>;

/**
 * Builds the assumptions that `withAssumptions` takes.
 *
 * @example
 * ```ts
 * import { assume, verdictOf, withAssumptions } from 'capcheck';
 *
 * const verdict = withAssumptions(verdictOf([], { deposits: 3 }), [
 *   assume.declared('the account was empty at first'),
 *   assume.guessed('amounts are in cents', 'Record the unit of each amount', 'holds'),
 *   assume.unconfirmed('no read followed the last deposit', 'End the test with a read'),
 * ]);
 * console.log(verdict.verdict); // vacuous
 * ```
 */
export const assume = {
  declared: (text: string): Declared => ({ kind: 'declared', text }),
  guessed: <const Other>(text: string, advice: string, otherwise: Other): Guessed<Other> => ({
    kind: 'guessed',
    text,
    advice,
    otherwise,
  }),
  unconfirmed: (text: string, advice: string): Unconfirmed => ({ kind: 'unconfirmed', text, advice }),
};
