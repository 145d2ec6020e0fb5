import { convergence, fieldsOf, type Guarantee, unordered } from 'capcheck/unstable/checkers';

/**
 * Each appliance's files must converge to the origin's plan. Base (lowest-bitrate) files are excluded, because they are
 * never evicted. A missing base file blocks a release, which `timely-releases` detects.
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
