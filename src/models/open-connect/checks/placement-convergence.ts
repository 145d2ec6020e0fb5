import {
  cite,
  convergence,
  type Copy,
  fieldsOf,
  type Guarantee,
  type Sentence,
  sentence,
  sourceOf,
  unordered,
} from 'capcheck/unstable/checkers';

/**
 * Each appliance's files must converge to the origin's plan. Base (lowest-bitrate) files are excluded, because they are
 * never evicted. A missing base file blocks a release, which `timely-releases` detects.
 */
export const PLACEMENT_CONVERGENCE: Guarantee = {
  ...convergence({
    operations: false,
    normalize: unordered,
    describe,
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
  anomalies: { 'diverged-replicas': 'An appliance still differed from its plan after recovery.' },
};

/** Names only the files in which an appliance differs from the origin's plan. */
function describe(first: Copy, other: Copy): Sentence {
  const [held, planned] = reporterOf(first) === first.key ? [first, other] : [other, first];
  const silent = [held, planned].find(({ value }) => value === undefined);
  if (silent !== undefined)
    return sentence`${sourceOf(silent)} did not list the files of appliance ${cite.key(held.key)}.`;
  const [missing, extra] = [filesOnlyIn(planned, held), filesOnlyIn(held, planned)];
  const differences = [
    ...(missing.length > 0 ? [sentence`lacks ${cite.list(missing.map(cite.value))}`] : []),
    ...(extra.length > 0 ? [sentence`should not have ${cite.list(extra.map(cite.value))}`] : []),
  ];
  return sentence`Appliance ${sourceOf(held)} ${cite.join(differences, ', and ')}, according to the plan at ${sourceOf(planned)}.`;
}

function reporterOf({ source }: Copy): unknown {
  return typeof source === 'object' && 'process' in source ? source.process : source;
}

function filesOnlyIn(one: Copy, other: Copy): readonly string[] {
  return (one.value as readonly string[]).filter((url) => !(other.value as readonly string[]).includes(url)).sort();
}
