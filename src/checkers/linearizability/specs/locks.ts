import { sameValue } from '../../../history/canonical.ts';
import type { Integer } from '../../core/operations/integer.ts';
import { checkFencedLease, checkOwnerMutex } from '../fast/locks.ts';
import { type Call, needsSecondCall, type Spec, token as tokenShape } from '../spec.ts';
import { replayFencedLease } from './replays.ts';

/** A lock without owners: `acquire` while it is free, `release` while it is held. */
export const mutexSpec: Spec<boolean> = {
  name: 'mutex',
  operations: ['acquire', 'release'],
  takesNothing: ['acquire', 'release'],
  returnsNothing: ['acquire', 'release'],
  minCallsToFail: needsSecondCall('acquire'),
  initial: false,
  initialStates: {
    expected: 'true (held) or false (free)',
    from: (given) => (typeof given === 'boolean' ? given : undefined),
  },
  describeState: (isHeld) => (isHeld ? 'held' : 'free'),
  step: (isHeld: boolean, { f }: Call) => (isHeld === (f === 'release') ? [!isHeld] : []),
};

/**
 * A non-reentrant lock with owners: `acquire owner` while it is free, `release owner` while that owner holds it. A call
 * without an owner belongs to its process. The state is the owner, or `null`.
 */
export const ownerMutexSpec: Spec = {
  name: 'owner-mutex',
  operations: ['acquire', 'release'],
  returnsNothing: ['acquire', 'release'],
  minCallsToFail: needsSecondCall('acquire'),
  initial: null,
  byProcess: true,
  values: {
    fromAnyState: false,
    initialValues: (owner) => (owner === null ? [] : [owner]),
    of: ({ argument }: Call) => [argument],
    without: () => undefined,
  },
  fast: checkOwnerMutex,
  step(owner: unknown, { f, argument }: Call): readonly unknown[] {
    if (f === 'acquire') return owner === null ? [argument] : [];
    return owner !== null && sameValue(owner, argument) ? [null] : [];
  },
};

/**
 * A semaphore: `acquire` takes a permit if one is available, `release` returns one. The state is the number of
 * available permits, initially one.
 */
export const semaphoreSpec: Spec<number> = {
  name: 'semaphore',
  operations: ['acquire', 'release'],
  takesNothing: ['acquire', 'release'],
  returnsNothing: ['acquire', 'release'],
  minCallsToFail: needsSecondCall('acquire', 'release'),
  initial: 1,
  initialStates: {
    expected: 'the number of permits (a non-negative integer)',
    from: (given) => (Number.isSafeInteger(given) && Number(given) >= 0 ? Number(given) : undefined),
  },
  step: (permits: number, { f }: Call) => (f === 'release' ? [permits + 1] : permits > 0 ? [permits - 1] : []),
};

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
export const fencedLeaseSpec: Spec<Tokens> = {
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
