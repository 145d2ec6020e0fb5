import type { GetReply, Refusal } from './messages.ts';
import type { Session } from './client.ts';
import {
  compareVersions,
  type DotSet,
  identityOf,
  mergeSiblings,
  NO_DOTS,
  type Siblings,
} from '../parts/dotted-versions.ts';
import type { RingHash } from '../parts/hash-ring.ts';
import type { Journal } from '../parts/hint-store.ts';
import type { Variant } from '../system.ts';
import { hashText } from '../../simulation/hash.ts';
import type { Host } from '../../simulation/host.ts';
import type { Task } from '../../simulation/task.ts';

/** The mechanisms that the claim depends on. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  /** The hash by which a server places nodes and keys on the ring. */
  ringHash(host: Host): RingHash;
  /** The name under which a starting server counts versions. It must be new, since the counts are not on disk. */
  actorOf(host: Host): string;
  /** How long tombstones are kept: longer than any replica is away. */
  readonly graceMicros: number;
  /** Merges incoming versions into the stored ones. */
  merge(stored: Siblings<unknown>, incoming: Siblings<unknown>): Siblings<unknown>;
  /** The versions that read repair writes to stale replicas. */
  repairWith(answers: readonly Siblings<unknown>[], merged: Siblings<unknown>): Siblings<unknown>;
  /** Applies a read repair to the stored versions. */
  applyRepair(stored: Siblings<unknown>, repair: Siblings<unknown>): Siblings<unknown>;
  /** The log for hints. */
  hintJournal(host: Host): Journal;
  /** Whether replicas compare their trees. */
  readonly hasAntiEntropy: boolean;
  /** Sloppy quorum: stand-ins count, and fewer than R or W servers suffice. */
  readonly isSloppy: boolean;
  /** The causal context of a put; `known` returns that of the coordinator. */
  contextOfPut(context: DotSet | null, known: () => DotSet): DotSet;
  /** The read before a read-modify-write. */
  readForWrite(session: Session, key: string): Task<WriteBasis | Refusal>;
}

/** The values that a write modifies, with their causal context. */
interface WriteBasis {
  readonly values: readonly unknown[];
  readonly context: DotSet | null;
}

/** Cassandra's default for `gc_grace_seconds`. */
const TEN_DAYS_MICROS = 864_000_000_000;
const ACTORS = 2 ** 30;

const CORRECT: Mechanisms = {
  ringHash: () => hashText,
  actorOf: (host) => `${host.name}-${host.randomBelow(ACTORS).toString(36)}`,
  graceMicros: TEN_DAYS_MICROS,
  merge: mergeSiblings,
  repairWith: (_answers, merged) => merged,
  applyRepair: mergeSiblings,
  hintJournal: (host) => host,
  hasAntiEntropy: true,
  isSloppy: true,
  contextOfPut: (context) => context ?? NO_DOTS,
  readForWrite: (session, key): Task<GetReply | Refusal> => session.get(key),
};

interface DynamoVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

/** Maximum number of copies of one version, so that runs of this variant end. */
const MOST_COPIES = 24;
const VARIANTS: readonly DynamoVariant[] = [
  {
    name: 'last-writer-wins',
    mistake: 'Of two concurrent versions, a replica keeps the one with the later wall-clock time and drops the other.',
    anomaly: 'lost addition',
    guarantee: 'no-lost-addition',
    preset: 'everything',
    mechanisms: { merge: keepLatest, applyRepair: keepLatest },
  },
  {
    name: 'blind-put',
    mistake:
      'After a read that timed out, a client writes without saying which version it has seen, and the write replaces them all.',
    anomaly: 'lost addition',
    guarantee: 'no-lost-addition',
    preset: 'chaos-monkey',
    mechanisms: {
      readForWrite: readOnceOrNothing,
      contextOfPut: (context, known) => context ?? known(),
    },
  },
  {
    name: 'equal-clocks-concurrent',
    mistake: 'Comparing two equal version vectors gives "concurrent", so a version becomes its own sibling.',
    anomaly: 'sibling explosion',
    guarantee: 'bounded-siblings',
    preset: 'everything',
    mechanisms: { merge: keepEqualOnes, applyRepair: keepEqualOnes },
  },
  {
    name: 'hash-per-process',
    mistake:
      'Each process places keys on the ring by a hash with a random seed of its own, as the standard hashes of many languages have.',
    anomaly: 'nodes disagree on who owns a key',
    guarantee: 'replica-agreement',
    preset: 'none',
    mechanisms: {
      ringHash: (host) => (text) => hashText(`${host.name}/${host.restarts}/${text}`),
    },
  },
  {
    name: 'hints-in-memory',
    mistake: 'A hint, the copy kept for a server that is away, is only in memory, but counts as a written copy.',
    anomaly: 'lost addition',
    guarantee: 'no-lost-addition',
    preset: 'gameday',
    mechanisms: { hintJournal: () => ({ append: () => undefined, read: () => [] }) },
  },
  {
    name: 'no-anti-entropy',
    mistake: 'Replicas never compare their data (no anti-entropy).',
    anomaly: 'replicas that differ for good',
    guarantee: 'convergence',
    preset: 'everything',
    mechanisms: { hasAntiEntropy: false },
  },
  {
    name: 'strict-quorum',
    mistake: 'A request is refused when too few owners of its key can be reached, instead of asking other servers.',
    anomaly: 'refused although a live server was reached',
    guarantee: 'total-availability',
    preset: 'flapping',
    mechanisms: { isSloppy: false },
  },
  {
    name: 'repair-writes-older',
    mistake: 'Read repair compares the wrong way round and overwrites the newer replicas with the older version.',
    anomaly: 'lost addition',
    guarantee: 'no-lost-addition',
    preset: 'everything',
    mechanisms: { repairWith: oldestAnswer, applyRepair: (_stored, repair) => repair },
  },
  {
    name: 'actor-reused',
    mistake:
      'A restarted server counts versions from one again under its old name, so replicas take new writes for old ones.',
    anomaly: 'lost addition',
    guarantee: 'no-lost-addition',
    preset: 'chaos-monkey',
    mechanisms: { actorOf: (host) => host.name },
  },
  {
    name: 'tombstones-collected-early',
    mistake: 'The record of a deletion is dropped after half a second, before a replica that was away has seen it.',
    anomaly: 'a deleted value comes back',
    guarantee: 'bounded-siblings',
    preset: 'split-brain',
    mechanisms: { graceMicros: 500_000 },
  },
];

export const DYNAMO_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}

function keepLatest(stored: Siblings<unknown>, incoming: Siblings<unknown>): Siblings<unknown> {
  const [held] = stored;
  const [news] = incoming;
  if (held === undefined || news === undefined) return held === undefined ? incoming : stored;
  if (held.writtenMicros !== news.writtenMicros) return news.writtenMicros > held.writtenMicros ? incoming : stored;
  return identityOf(incoming) > identityOf(stored) ? incoming : stored;
}

function* readOnceOrNothing(session: Session, key: string): Task<WriteBasis | Refusal> {
  const reply = yield* session.getOnce(key);
  return 'refused' in reply ? { values: [], context: null } : reply;
}

function keepEqualOnes(stored: Siblings<unknown>, incoming: Siblings<unknown>): Siblings<unknown> {
  if (stored.length >= MOST_COPIES) return CORRECT.merge(stored, incoming);
  return mergeSiblings(stored, incoming, (a, b) => {
    const causality = compareVersions(a, b);
    return causality === 'equal' ? 'concurrent' : causality;
  });
}

/** An outdated answer, if there is one. */
function oldestAnswer(answers: readonly Siblings<unknown>[], merged: Siblings<unknown>): Siblings<unknown> {
  const older = answers.find((answer) => answer.length > 0 && identityOf(answer) !== identityOf(merged));
  return older ?? merged;
}
