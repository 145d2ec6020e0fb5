// The dependency relation of the reduction: the pairs of calls whose order can change the outcome.
import { isSamePoint, type DataCall, usesData } from './data-call.ts';

type Tables = readonly string[];

/** The calls of an actor in the two serial orders of a pair. */
export interface Side {
  readonly asFirst: readonly DataCall[];
  readonly asSecond: readonly DataCall[];
}

/** A pair of indexes, one into each side's `callsOf`. */
export type Conflict = readonly [number, number];

/** How one call can interact with the other actor. */
interface Access {
  /** The tables in which a change by the other actor may alter the call's result. */
  readonly observes: Tables;
  /** The tables whose changes become visible with this call. */
  readonly publishes: Tables;
  /** The tables that the call writes or locks, and where it may wait for a lock. A commit covers its transaction. */
  readonly locks: Tables;
  readonly waitsFor: Tables;
  readonly isInTransaction: boolean;
}

const ANY = '*';
const ADVISORY_LOCK = '(lock)';

/** The calls that an actor makes when it runs first, followed by any that it makes only when it runs second. */
export function callsOf({ asFirst, asSecond }: Side): readonly DataCall[] {
  return [...asFirst, ...asSecond.filter((call) => !asFirst.some((one) => isSamePoint(one, call)))];
}

/** Whether one actor writes or locks a table that the other uses. If not, they behave alike in any schedule. */
export function shareData(ones: readonly DataCall[], others: readonly DataCall[]): boolean {
  const affects = (own: readonly DataCall[], rest: readonly DataCall[]): boolean =>
    overlap(own.flatMap(locksOf), [...rest.flatMap(readsOf), ...rest.flatMap(writesOf)]);
  return affects(ones, others) || affects(others, ones);
}

/** Whether an actor reads a table that the other one writes, and then writes that table itself, as in a lost update. */
export function readsThenWrites(own: readonly DataCall[], others: readonly DataCall[]): boolean {
  const written = others.flatMap(({ writes }) => writes);
  return own.some(({ kind, reads, locks }, i) => {
    const later = own.slice(i + 1).flatMap(({ writes, assigns }) => (assigns ? writes : []));
    return kind === 'read' && !locks && reads.some((table) => written.includes(table) && later.includes(table));
  });
}

/**
 * Whether a call that ran after all of the intruder's calls could equally have run before them.
 *
 * @param own all calls that the call's actor made in the race
 * @param undisturbed the same call in a serial run where its actor goes first
 */
export function commutesWith(
  intruder: readonly DataCall[],
  call: DataCall,
  own: readonly DataCall[],
  undisturbed: DataCall,
): boolean {
  // A transaction's snapshot and commit involve all of its tables.
  if (!shareData(transactionOf(call, { asFirst: own, asSecond: [] }), intruder)) return true;
  const { kind, transaction, locks, isCompound, runsCode, reply } = call;
  const isPlainRead = kind === 'read' && transaction === undefined && !locks && !isCompound && !runsCode;
  return (
    isPlainRead &&
    reply?.rows !== undefined &&
    reply.rows === undisturbed.reply?.rows &&
    reply.checksum === undisturbed.reply.checksum
  );
}

/** @param ordered the tables that the two serial orders leave in different states */
export function conflictsOf(sides: readonly [Side, Side], ordered: Tables): readonly Conflict[] {
  const ones = accessesOf(sides[0], sides[1]);
  const others = accessesOf(sides[1], sides[0]);
  const sees = (own: Access, other: Access): boolean => overlap(own.observes, other.publishes);
  // After its first affected call, an actor may write values that appear in no serial order.
  const isDerived = (own: readonly Access[], rest: readonly Access[]): readonly boolean[] => {
    const first = own.findIndex((access) => rest.some((other) => sees(access, other)));
    return own.map((_, i) => first >= 0 && i >= first);
  };
  const derived = [isDerived(ones, others), isDerived(others, ones)] as const;
  const conflicts = (one: Access, other: Access, i: number, j: number): boolean => {
    if (sees(one, other) || sees(other, one)) return true;
    const mayWait = overlap(one.locks, other.waitsFor) || overlap(other.locks, one.waitsFor);
    // Even writes that commute can deadlock, or fail to serialize.
    if (mayWait && (one.isInTransaction || other.isInTransaction)) return true;
    if (!mayWait && !overlap(one.locks, other.locks)) return false;
    return derived[0][i]! || derived[1][j]! || overlap(one.locks, ordered) || overlap(other.locks, ordered);
  };
  return ones.flatMap((one, i) =>
    others.flatMap((other, j): Conflict[] => (conflicts(one, other, i, j) ? [[i, j]] : [])),
  );
}

function accessesOf(side: Side, other: Side): readonly Access[] {
  const calls = callsOf(side);
  const published = callsOf(other).map((call) => publishedBy(call, other));
  const own = calls.map((call) => publishedBy(call, side));
  // Once the other actor sees one of this actor's changes, it may write differently than when it runs first.
  const seen = callsOf(other).flatMap((call) => (isAffected(call, other, own) ? readsOf(call) : []));
  const influence = own.findIndex((tables) => overlap(tables, seen));
  const observed = (call: DataCall): Tables =>
    isAffected(call, side, published) || (influence >= 0 && calls.indexOf(call) > influence) ? readsOf(call) : [];
  return calls.map((call) => {
    const unit = transactionOf(call, side);
    const covered = call.kind === 'commit' ? unit : [call];
    return {
      // A transaction may read all its data from a snapshot that its first statement takes.
      observes: (call === unit[0] ? unit : [call]).flatMap(observed),
      publishes: publishedBy(call, side),
      locks: covered.flatMap(locksOf),
      waitsFor: covered.flatMap((one) => (locksOf(one).length > 0 ? readsOf(one) : [])),
      isInTransaction: call.transaction !== undefined,
    };
  });
}

/** A call is unaffected if it has the same reply before and after the other actor, and no state in between could change that. */
function isAffected(call: DataCall, { asFirst, asSecond }: Side, published: readonly Tables[]): boolean {
  if (!usesData(call)) return false;
  const at = asFirst.findIndex((one) => isSamePoint(one, call));
  const first = asFirst[at]?.reply;
  const second = asSecond.find((one) => isSamePoint(one, call))?.reply;
  // Only SQL replies are known in full, and even they don't show what a subquery or trigger read.
  if (first?.rows === undefined || call.isCompound || call.runsCode) return true;
  if (first.rows !== second?.rows || first.checksum !== second.checksum) return true;
  // Two of the other actor's changes may cancel out, or this actor's own write may have hidden one.
  const reads = readsOf(call);
  return (
    published.filter((tables) => overlap(tables, reads)).length > 1 ||
    overlap(asFirst.slice(0, at).flatMap(writesOf), reads)
  );
}

/** All calls in the same transaction as `call`, from both serial orders. */
function transactionOf(call: DataCall, { asFirst, asSecond }: Side): readonly DataCall[] {
  if (call.transaction === undefined) return [call];
  const twin = asSecond.find((one) => isSamePoint(one, call))?.transaction ?? call.transaction;
  return [...asFirst, ...asSecond].filter(
    ({ transaction }) => transaction === call.transaction || transaction === twin,
  );
}

function publishedBy(call: DataCall, side: Side): Tables {
  if (call.kind === 'commit') return transactionOf(call, side).flatMap(writesOf);
  return call.transaction === undefined ? writesOf(call) : [];
}

function readsOf({ kind, reads, writes, runsCode, locks }: DataCall): Tables {
  if (runsCode || (kind === 'write' && writes.length === 0)) return [ANY];
  return reads.length > 0 || kind !== 'read' ? reads : [locks ? ADVISORY_LOCK : ANY];
}

function writesOf({ kind, writes, runsCode }: DataCall): Tables {
  return runsCode || (kind === 'write' && writes.length === 0) ? [ANY] : writes;
}

function locksOf(call: DataCall): Tables {
  return call.locks ? [...readsOf(call), ...writesOf(call)] : writesOf(call);
}

/** Whether two lists have a table in common. `*` stands for any table. */
export function overlap(ones: Tables, others: Tables): boolean {
  return ones.some((one) => others.some((other) => one === other || one === ANY || other === ANY));
}
