// Faults that only real servers can have. The simulation refuses them before a run, so `begin` is never reached.
import type { FaultDefinition, OnTargets } from '../fault-definition.ts';

function refuse(): never {
  throw new Error('this fault exists only in live runs');
}

export const SYNC_ERROR: FaultDefinition<'sync-error', OnTargets> = {
  kind: 'sync-error',
  nouns: ['sync error', 'sync errors'],
  effect: 'each sync fails with an I/O error (live runs only)',
  end: 'syncs work again',
  frequency: 'outside-fault-model',
  group: 'process',
  isLiveOnly: true,
  fields: { targets: 'targets' },
  draw: ({ targets }) => ({ targets: targets() }),
  begin: refuse,
  describe: ({ who }) => `Each sync on ${who} fails with an I/O error.`,
};
