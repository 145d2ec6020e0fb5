import { convergence, fieldsOf, type Guarantee, unordered } from 'capcheck/unstable/checkers';

/**
 * The origin's plan for an appliance and the files on that appliance are two replicas of one set. Both leave out base
 * files, which are never evicted; a missing one blocks a release, and so violates `timely-releases`.
 */
export const PLACEMENT_CONVERGENCE: Guarantee = {
  ...convergence({
    operations: false,
    normalize: unordered,
    replicas: {
      observation: 'placement',
      entries: (report) =>
        Object.entries(fieldsOf(report, '{ appliance: [url, …] }')).map(([key, value]) => ({
          key,
          value,
          owners: ['origin', key],
        })),
    },
  }),
  name: 'placement-convergence',
  property: { name: 'convergence', of: 'placed files' },
  promise: 'After recovery, each appliance holds the higher bitrates that are planned for it, and no others.',
};
