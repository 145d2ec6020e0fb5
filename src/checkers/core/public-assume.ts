// Only the package's entry imports this. A user's checker may declare anything; ours only what an option says.
import { assume, type Declared } from '../../history/assumption.ts';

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
export const publicAssume: Pick<typeof assume, 'guessed' | 'unconfirmed'> & { declared: (text: string) => Declared } = {
  declared: (text) => assume.declaredBy({ text }, 'text', text)[0]!,
  guessed: assume.guessed,
  unconfirmed: assume.unconfirmed,
};
