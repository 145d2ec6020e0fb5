import type { Integer } from '../../core/operations/integer.ts';
import { checkFencedLease } from '../fast/fenced-lease.ts';
import { type Call, needsSecondCall, type Spec, token as tokenShape } from '../spec.ts';
import { replayFencedLease } from './replays.ts';

interface Tokens {
  /** All issued tokens, in order. */
  readonly granted: readonly Integer[];
  /** The highest token that the guarded resource has seen. */
  readonly seen: Integer;
}

/**
 * A lease whose holders may lose it at any time without notice, and the resource that it guards (fencing, like the
 * sequencers of Burrows, "The Chubby lock service", 2006): `acquire` returns a token, an integer higher than all
 * earlier ones; `use token` is accepted only while the resource has seen no higher one; `release token` releases it.
 */
export const fencedLease: Spec<Tokens> = {
  name: 'fenced-lease',
  operations: ['acquire', 'use', 'release'],
  readOnly: ['release'],
  omittable: ['use'],
  takesNothing: ['acquire'],
  returnsNothing: ['use', 'release'],
  minCallsToFail: needsSecondCall('acquire'),
  shapes: { acquire: { result: tokenShape }, use: { argument: tokenShape }, release: { argument: tokenShape } },
  initial: { granted: [], seen: 0 },
  values: {
    fromAnyState: true,
    of: ({ f, argument, result, known }: Call) => (f !== 'acquire' ? [argument] : known ? [result] : []),
    without: () => undefined,
  },
  describeState: ({ granted, seen }) =>
    `{last token issued: ${granted.at(-1) ?? 'none'}, highest used: ${seen === 0 ? 'none' : seen}}`,
  fast: checkFencedLease,
  replay: replayFencedLease,
  step(state: Tokens, { f, argument, result, known }: Call): readonly Tokens[] {
    const { granted, seen } = state;
    if (f === 'acquire') {
      if (!known) return [state];
      const token = result as Integer;
      return token > (granted.at(-1) ?? 0) ? [{ granted: [...granted, token], seen }] : [];
    }
    const token = argument as Integer;
    if (!granted.includes(token)) return [];
    if (f === 'release') return [state];
    return token >= seen ? [{ granted, seen: token }] : [];
  },
};
