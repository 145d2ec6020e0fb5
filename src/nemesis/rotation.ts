// Faults can repair each other: a crash frees the work that a lost reply has stranded. So most runs of services have one
// kind at a time.
import { type FaultKind, isCallFault } from './faults/catalogue.ts';

/** The kinds of faults in one run of services. */
export type Selection =
  /** `thenLosesCalls`: lost calls follow in the last part of the run, where no restart can repair their damage. */
  | { readonly only: FaultKind; readonly thenLosesCalls?: true }
  /** These occur first, in a mix with a random half of the others. */
  | { readonly leading: readonly FaultKind[] };

/**
 * The runs of ten consecutive seeds, from 1. Deployments and failed calls are the most frequent faults in production, so
 * three runs have `both`. The numbered mixes divide the other kinds among them, so that each occurs.
 */
const ROUND = ['mix', 'lost-call', 'both', 0, 'stalled-call', 'both', 1, 'both', 'any', 2] as const;
const NUMBERED_MIXES = 3;

/** Chooses among the possible kinds. A run whose own kind is not among them is a mix. */
export function selectKinds(seed: number, kinds: readonly FaultKind[]): Selection {
  const slot = ROUND.at((seed - 1) % ROUND.length)!;
  const round = Math.floor((seed - 1) / ROUND.length);
  if (kinds.length > 0 && kinds.every(isCallFault)) return { only: kinds.at((seed - 1) % kinds.length)! };
  const others = kinds.filter((kind) => kind !== 'shutdown' && !isCallFault(kind));
  if (typeof slot === 'number') {
    // The layer of calls hides back pressure, so few mixes have it.
    const atCalls = slot === NUMBERED_MIXES - 1 ? kinds.filter(isCallFault) : [];
    return { leading: [...others.filter((_, i) => i % NUMBERED_MIXES === slot), ...atCalls] };
  }
  if (slot === 'both') {
    const [only, second] = (['shutdown', 'lost-call'] as const).filter((kind) => kinds.includes(kind));
    if (only !== undefined) return { only, ...(second && { thenLosesCalls: true }) };
  }
  const only = slot === 'any' ? others.at(round % others.length) : kinds.find((kind) => kind === slot);
  return only === undefined ? { leading: [] } : { only };
}

/** The number of long runs in which every kind occurs. */
export const LONG_ROUND_SEEDS = 4;

/** The kinds of the first long runs: each half of the kinds, and each fault at calls. Undefined for later seeds. */
export function kindsOfLongRun(seed: number, kinds: readonly FaultKind[]): readonly FaultKind[] | undefined {
  const atCalls = kinds.filter(isCallFault);
  const others = kinds.filter((kind) => !isCallFault(kind));
  const runs = [0, 1].flatMap((half) => [others, atCalls].map((some) => some.filter((_, i) => i % 2 === half)));
  return runs.filter(({ length }) => length > 0)[seed - 1];
}
