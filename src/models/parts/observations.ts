import {
  countOf,
  type Fields,
  found,
  listText,
  type ObservationDeclaration,
  phrase,
  shown,
  stampText,
  type Units,
} from 'capcheck/unstable/checkers';

/**
 * The observation that the replicated log and the fenced lease record when they claim or release a lease: `{ group,
 * ballot, from, until, now?, released? }`.
 */
export const LEASE: ObservationDeclaration = {
  describe({ group, ballot, from, until, released }: Fields) {
    const interval = `from ${stampText(Number(from))} to ${stampText(Number(until))}`;
    const verb = released === true ? 'releases' : 'claims';
    return `${verb} the lease of ${shown(group)} ${interval}, with ballot ${shown(ballot)}`;
  },
};

/** `{ queue, pending }`: the number of items that a server has yet to process. */
export const BACKLOG: ObservationDeclaration = {
  describe: ({ queue, pending }: Fields) => `has ${countOf(Number(pending), 'item')} pending in its ${shown(queue)}`,
};

interface HeldKey {
  readonly owners: readonly string[];
  readonly siblings: readonly unknown[];
}

/** `{ keys: { [key]: { owners, siblings } } }`: what a replica holds at the end of a run. */
export const REPLICA_STATE: ObservationDeclaration = {
  describe({ keys }: { keys: Readonly<Record<string, HeldKey>> }, isCited) {
    const cited = Object.entries(keys).filter(([key]) => isCited(key));
    if (Object.keys(keys).length === 0) return 'holds no keys';
    // A sibling can be a list itself, so commas would be ambiguous.
    const held = cited.map(
      ([key, { owners, siblings }]) =>
        `${siblings.map(found).join(' | ') || 'nothing'} ${phrase`for ${key} (owners: ${owners})`}`,
    );
    return held.length === 0 ? undefined : `holds ${listText(held)}`;
  },
};

/**
 * Units for the time fields that leases and other shared parts report. If your system uses these parts, add this object
 * to its `units`.
 */
export const LEASE_UNITS: Units = {
  now: 'timestamp',
  until: 'timestamp',
  leaseUntil: 'timestamp',
  votedUntil: 'timestamp',
  polled: 'timestamp',
};
