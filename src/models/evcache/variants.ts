import { JOURNAL_COPIES } from './config.ts';
import type { Entry } from './messages.ts';
import type { Host } from '../../simulation/host.ts';
import type { Variant } from '../system.ts';

/** The mechanisms that the claim depends on. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  readonly doEntriesExpire: boolean;
  /** Whether the latest version wins and a delete leaves a tombstone. Otherwise the last arrival wins. */
  readonly hasVersions: boolean;
  /** Whether a write succeeds with enough answers, even if they are refusals. */
  readonly areRefusalsSuccesses: boolean;
  /** The number of answers for which the policy QUORUM waits. */
  quorumOf(zones: number): number;
  /** Whether a server rejects what is older than the entries that it has evicted. */
  readonly areEvictionsRemembered: boolean;
  /** Whether a server stores entries that others may have missed. */
  readonly hasJournal: boolean;
  /** Whether a reader copies an entry from another zone to its own, under a new version. */
  readonly fillsOwnZone: boolean;
  /** An entry that a restarted server has copied, with the version under which it is stored. */
  stampCopied(entry: Entry, host: Host): Entry;
  /** The same for an entry from another region. */
  stampRelayed(entry: Entry, host: Host): Entry;
  /** Whether a reader gives up when its own zone does not answer. */
  readonly isTimeoutAMiss: boolean;
  /** Whether a restarted server copies the entries of other zones. */
  readonly hasWarmUp: boolean;
  /** Whether readers take the shadow cluster for one more zone. */
  readonly isShadowAFallback: boolean;
}

const CORRECT: Mechanisms = {
  doEntriesExpire: true,
  hasVersions: true,
  areRefusalsSuccesses: false,
  quorumOf: (zones) => Math.max(JOURNAL_COPIES, (zones >> 1) + 1),
  areEvictionsRemembered: true,
  hasJournal: true,
  fillsOwnZone: false,
  stampCopied: (entry) => entry,
  stampRelayed: (entry) => entry,
  isTimeoutAMiss: false,
  hasWarmUp: true,
  isShadowAFallback: false,
};

function asNew(entry: Entry, host: Host): Entry {
  return { ...entry, version: { at: host.now(), writer: host.name } };
}

interface EvcacheVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly EvcacheVariant[] = [
  {
    name: 'as-shipped',
    mistake:
      'EVCache as it is: no versions, no tombstones and no journal, so the last arrival wins; and a write policy that any answers meet.',
    anomaly: 'zones that differ until the entry expires, and a missed delete that the fall-back read undoes',
    guarantee: 'coherent-zones',
    preset: 'split-brain',
    mechanisms: { hasVersions: false, hasJournal: false, areRefusalsSuccesses: true, quorumOf: () => 1 },
  },
  {
    name: 'refusals-count',
    mistake: 'A write is acknowledged when enough zones have answered, even if they have refused it.',
    anomaly: 'an acknowledged write is in one zone, or in none',
    guarantee: 'no-needless-miss',
    preset: 'janitor',
    mechanisms: { areRefusalsSuccesses: true },
  },
  {
    name: 'quorum-of-one',
    mistake:
      'The policy QUORUM computes its majority while the list of zones is still empty, and so waits for one, as in EVCache.',
    anomaly: 'an acknowledged "quorum" write is in one zone only',
    guarantee: 'no-needless-miss',
    preset: 'split-brain',
    mechanisms: { quorumOf: () => 1 },
  },
  {
    name: 'no-journal',
    mistake: 'A write that did not reach every zone is acknowledged and never repeated, as in EVCache itself.',
    anomaly: 'zones that differ until the entry expires',
    guarantee: 'coherent-zones',
    preset: 'split-brain',
    mechanisms: { hasJournal: false },
  },
  {
    name: 'no-expiry',
    mistake: 'Cache entries never expire.',
    anomaly: 'a zone that was cut off serves what was replaced long ago',
    guarantee: 'bounded-staleness',
    preset: 'split-brain',
    mechanisms: { doEntriesExpire: false },
  },
  {
    name: 'fills-own-zone',
    mistake: 'A reader copies a value of another zone into its own as if it had just been written, over a newer one.',
    anomaly: 'stale set: an old value replaces a newer one',
    guarantee: 'coherent-zones',
    preset: 'gameday',
    mechanisms: { fillsOwnZone: true },
  },
  {
    name: 'forgets-evictions',
    mistake: 'A server takes any entry for a key that it has evicted, even an older one.',
    anomaly: 'stale set: a late replay brings back a replaced value',
    guarantee: 'coherent-zones',
    preset: 'gameday',
    mechanisms: { areEvictionsRemembered: false },
  },
  {
    name: 'copies-as-new',
    mistake: 'A restarted server stores what it copies from others as if it were written at that moment.',
    anomaly: 'stale set: a copied value wins against a newer write',
    guarantee: 'coherent-zones',
    preset: 'gameday',
    mechanisms: { stampCopied: asNew },
  },
  {
    name: 'relays-as-new',
    mistake: 'A region stores what it reads from another one as if it were written at that moment, as EVCache does.',
    anomaly: 'stale read: a replaced value from another region is served for longer than an entry may live',
    guarantee: 'bounded-staleness',
    preset: 'split-brain',
    mechanisms: { stampRelayed: asNew },
  },
  {
    name: 'timeout-is-a-miss',
    mistake: 'A reader whose own zone does not answer reports a miss, instead of asking another zone.',
    anomaly: 'miss storm: while one zone is down, all its reads go to the database',
    guarantee: 'no-needless-miss',
    preset: 'chaos-gorilla',
    mechanisms: { isTimeoutAMiss: true },
  },
  {
    name: 'no-warm-up',
    mistake: 'A restarted server begins empty, and waits for new writes.',
    anomaly: 'a cold zone: its hit rate does not recover',
    guarantee: 'no-needless-miss',
    preset: 'chaos-gorilla',
    mechanisms: { hasWarmUp: false },
  },
  {
    name: 'reads-from-shadow',
    mistake: 'The shadow cluster is in the list of zones on which readers fall back.',
    anomaly: 'a cluster on trial serves real users',
    guarantee: 'silent-shadow',
    preset: 'chaos-gorilla',
    mechanisms: { isShadowAFallback: true },
  },
];

export const EVCACHE_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
