// Restores lost writes until only the losses that the failure needs remain. A file or folder always keeps a prefix of
// its unsynced changes, as if it had been synced at that point, so every attempt leaves a valid disk state.
import type { Plan } from '../../definition/plan.ts';
import type { LostChanges, SavedChanges } from '../../history/lost-changes.ts';
import { type Best, dropInChunks, type Pass, type Proposal } from './pass.ts';

/** Runs reserved for these passes: enough to bisect dozens of files, and hundreds of writes to one file. */
export const LOST_WRITE_RUNS = 20;

function withSaved(plan: Plan, saved: SavedChanges): Plan {
  return { ...plan, savedChanges: { ...plan.savedChanges, ...saved } };
}

/**
 * Returns a plan in which a file's changes up to and including `position` survive the power loss. By default, only the
 * first lost change is restored.
 */
export function savingUpTo(plan: Plan, { id, positions: [first, last] }: LostChanges, position: number = first): Plan {
  return withSaved(plan, { [id]: position < last ? position + 1 : 'all' });
}

/**
 * Bisects each file's lost changes, restoring as many as possible while the plan still fails.
 * @param enough a position at which restoring is already known to make the failure disappear
 */
function bisect(best: Best, index: number, enough = Infinity): Proposal | undefined {
  const lost = best.lostChanges[index];
  if (lost === undefined) return undefined;
  const [first, last] = lost.positions;
  const middle = Math.max(first, (first + Math.min(last, enough)) >> 1);
  return {
    candidate: savingUpTo(best.plan, lost, middle),
    onSuccess: (smaller) => bisect(smaller, index, smaller.lostChanges[index]?.id === lost.id ? enough : Infinity),
    onFailure: () => (middle === first ? bisect(best, index + 1) : bisect(best, index, middle)),
  };
}

export const LOST_WRITE_PASSES: readonly Pass[] = [
  {
    name: 'files with lost writes',
    begin: dropInChunks({
      itemsOf: ({ lostChanges }) => lostChanges.map(({ id }) => id),
      without: ({ plan }, ids) => withSaved(plan, Object.fromEntries([...ids].map((id) => [id, 'all']))),
    }),
  },
  { name: 'lost writes', begin: (best) => bisect(best, 0) },
];
