// Only the package's entry imports this. A user's checker may declare anything; ours only what an option says.
import { assume, type Declared, type Guessed, type Unconfirmed } from '../../history/assumption.ts';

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
export const publicAssume = {
  declared: (text: string): Declared => assume.declaredBy({ text }, 'text', text)[0]!,
  guessed: <const Other>(text: string, advice: string, otherwise: Other): Guessed<Other> =>
    assume.guessed(text, advice, otherwise),
  unconfirmed: (text: string, advice: string): Unconfirmed => assume.unconfirmed(text, advice),
};
