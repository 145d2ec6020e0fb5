import { CORRECT_LOCK_RULES, type LockRules } from '../parts/lock-table.ts';
import { CORRECT_LOG, type LogMechanisms } from '../parts/replicated-log/messages.ts';
import type { IntervalClock, TimeInterval } from '../parts/true-time.ts';
import type { Variant } from '../system.ts';
import type { Host } from '../../simulation/host.ts';
import type { Task } from '../../simulation/task.ts';

/** The mechanisms that the claim depends on. Each variant replaces one by a wrong version. */
export interface Mechanisms {
  /** Whether a commit timestamp is at least that of every prepare. */
  readonly arePreparesHeeded: boolean;
  readonly log: LogMechanisms;
  readonly locks: LockRules;
  /** Whether a read of a read-write transaction takes a shared lock. */
  readonly areReadsLocked: boolean;
  /** Whether a read lock is valid only in the lock table that granted it. */
  readonly isLockTableChecked: boolean;
  /** Whether a tablet recognises a split that it has already executed. */
  readonly isSplitRecognized: boolean;
  /** The lowest commit timestamp that is valid at the current time. */
  leastCommitTimestamp(now: TimeInterval): number;
  /** Commit wait: returns once the timestamp has certainly passed. */
  commitWait(host: Host, clock: IntervalClock, timestamp: number): Task<void>;
  /** Whether a replica has all commits up to a timestamp. */
  isSafe(timestamp: number, safeTime: number): boolean;
  /** Whether the decision to commit is logged before it is announced. */
  readonly isDecisionLogged: boolean;
  readonly leapSecond: 'step' | 'smear';
}

/** The correct mechanisms (Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012). */
const CORRECT: Mechanisms = {
  arePreparesHeeded: true,
  log: CORRECT_LOG,
  locks: CORRECT_LOCK_RULES,
  areReadsLocked: true,
  isLockTableChecked: true,
  isSplitRecognized: true,
  leastCommitTimestamp: (now) => now.latest,
  *commitWait(host, clock, timestamp) {
    while (clock.now().earliest <= timestamp) yield* host.sleep(Math.max(100, timestamp - clock.now().earliest));
  },
  isSafe: (timestamp, safeTime) => timestamp <= safeTime,
  isDecisionLogged: true,
  leapSecond: 'smear',
};

interface SpannerVariant extends Variant {
  readonly mechanisms: Partial<Mechanisms>;
}

const VARIANTS: readonly SpannerVariant[] = [
  {
    name: 'no-commit-wait',
    mistake: 'A commit is acknowledged without waiting until its timestamp is in the past on every clock.',
    anomaly: 'stale-order: a transaction that starts later gets an earlier timestamp',
    guarantee: 'external-consistency',
    preset: 'everything',
    mechanisms: { *commitWait() {} },
  },
  {
    name: 'commit-at-earliest',
    mistake: 'A commit gets the earliest time that its TrueTime interval allows, instead of the latest.',
    anomaly: 'stale-order: a transaction that starts later gets an earlier timestamp',
    guarantee: 'external-consistency',
    preset: 'everything',
    mechanisms: { leastCommitTimestamp: (now) => now.earliest },
  },
  {
    name: 'ignores-accepted',
    mistake: 'A new leader proposes its own commands where a majority may have accepted others.',
    anomaly: 'lost-commit',
    guarantee: 'no-lost-commit',
    preset: 'power-flicker',
    mechanisms: { log: { ...CORRECT_LOG, commandToPropose: () => null } },
  },
  {
    name: 'unsynced-promise',
    mistake: 'A Paxos acceptor sends its promise before the promise is on disk.',
    anomaly:
      'overlapping leases: the voter that forgot follows the old leader again, beside the new one; commits of one may be lost',
    guarantee: 'lease-disjointness',
    preset: 'swizzle',
    mechanisms: { log: { ...CORRECT_LOG, isPromiseSynced: false } },
  },
  {
    name: 'forgets-accepted',
    mistake: 'A restarted acceptor remembers what it promised but not what it accepted.',
    anomaly: 'lost-commit',
    guarantee: 'no-lost-commit',
    preset: 'power-flicker',
    mechanisms: {
      log: { ...CORRECT_LOG, recoverAccepted: (records) => records.filter(({ type }) => type === 'promise') },
    },
  },
  {
    name: 'leads-without-snapshot',
    mistake:
      'A replica becomes leader although it lacks commands that the others have already truncated, and treats them as if there had been none.',
    anomaly: 'lost-commit',
    guarantee: 'no-lost-commit',
    preset: 'loose-cables',
    mechanisms: { log: { ...CORRECT_LOG, isBehind: () => false } },
  },
  {
    name: 'forgets-voters',
    mistake:
      'A restarted replica counts majorities among the servers that its group began with, although replicas have moved since.',
    anomaly: 'overlapping leases: two majorities without a common server each elect a leader',
    guarantee: 'lease-disjointness',
    preset: 'loose-cables',
    mechanisms: { log: { ...CORRECT_LOG, isConfigurationRecovered: false } },
  },
  {
    name: 'locks-alike',
    mistake: 'A transaction may write a key on which it has only a shared lock.',
    anomaly: 'lost update: two transactions that read the same value both write',
    guarantee: 'strict-serializability',
    preset: 'none',
    mechanisms: { locks: { ...CORRECT_LOCK_RULES, suffices: () => true } },
  },
  {
    name: 'no-read-locks',
    mistake: 'Reads of a read-write transaction take no lock.',
    anomaly: 'write skew',
    guarantee: 'strict-serializability',
    preset: 'none',
    mechanisms: { areReadsLocked: false },
  },
  {
    name: 'lock-regained',
    mistake: 'A transaction that has lost a read lock gets it back when a late duplicate of its read arrives.',
    anomaly: 'missing-commit: the transaction misses a write that came between the two locks',
    guarantee: 'external-consistency',
    preset: 'retry-storm',
    mechanisms: { isLockTableChecked: false, locks: { ...CORRECT_LOCK_RULES, isReleaseFinal: false } },
  },
  {
    name: 'split-repeated',
    mistake: 'A late duplicate of the request to split a tablet is executed again, after the tablets were merged.',
    anomaly: 'not-recovered: no group owns the keys any more',
    guarantee: 'liveness',
    preset: 'retry-storm',
    mechanisms: { isSplitRecognized: false },
  },
  {
    name: 'unsafe-snapshot',
    mistake: 'A replica answers a snapshot read without waiting until it knows all commits up to the timestamp.',
    anomaly: 'missing-commit: a snapshot lacks a commit below its timestamp',
    guarantee: 'external-consistency',
    preset: 'everything',
    mechanisms: { isSafe: () => true },
  },
  {
    name: 'hasty-lease',
    mistake: 'A new leader begins before the lease of the old one has ended.',
    anomaly: 'overlapping leases',
    guarantee: 'lease-disjointness',
    preset: 'swizzle',
    mechanisms: { log: { ...CORRECT_LOG, isVoteOver: () => true } },
  },
  {
    name: 'decision-not-logged',
    mistake: 'The coordinator announces a commit before its decision is in the log.',
    anomaly: 'half-committed: one shard has the transaction, the other never will',
    guarantee: 'no-lost-commit',
    preset: 'power-flicker',
    mechanisms: { isDecisionLogged: false },
  },
  {
    name: 'stepped-leap-second',
    mistake: 'Time masters step over a leap second rather than smear it.',
    anomaly: 'stale-order: timestamps of one second are given twice',
    guarantee: 'external-consistency',
    preset: 'leap-second',
    mechanisms: { leapSecond: 'step' },
  },
  {
    name: 'prepare-timestamps-ignored',
    mistake: 'The coordinator chooses the commit timestamp by its own clock alone.',
    anomaly: 'commit-below-prepare: a participant takes a timestamp for safe at which the commit is still missing',
    guarantee: 'external-consistency',
    preset: 'everything',
    mechanisms: { arePreparesHeeded: false },
  },
];

/** The variants as data, without their mechanisms. */
export const SPANNER_VARIANTS: readonly Variant[] = VARIANTS.map(({ mechanisms: _, ...variant }) => variant);

/** The mechanisms of a variant, or of the correct system for null. */
export function mechanismsOf(variant: string | null): Mechanisms {
  return { ...CORRECT, ...VARIANTS.find(({ name }) => name === variant)?.mechanisms };
}
