import { partitionPoint } from '../../../support/binary-search.ts';
import { groupBy } from '../../../support/group-by.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { type Dependencies, INITIAL } from '../dependencies.ts';
import { type ByKey, sortByKey } from '../sort-by-key.ts';
import { membersOf } from '../transactions.ts';
import { NO_KEY, writes, type EmitOrder, type Observations } from './views.ts';

const CLOCK_ENTRIES_PER_STEP = 16;
const MAX_RANK = 0x7fffffff;

/**
 * Emits the orders that causal consistency with sessions forces (AWDIT, PLDI 2025). Computes vector clocks over
 * sessions, in an order that respects sessions and reads. Every read must see, for each session, the last visible
 * writer of its key or a later one. O(n k log n) for k sessions. Stops when the budget is spent, and emits nothing if
 * sessions and reads are cyclic.
 *
 * Works key by key, so that the writers that each read looks through stay in the CPU's caches.
 */
export function emitCausalOrders(
  observations: Observations,
  sessions: Sessions,
  budget: StepBudget,
  emit: EmitOrder,
): void {
  const order = visibilityOrder(observations, sessions);
  if (order === undefined) return;
  const { readStart, readKey, readWriter, writeStart, writeKey, dependencies } = observations;
  budget.stepsLeft -= Math.floor(((readKey.length + order.length) * sessions.count) / CLOCK_ENTRIES_PER_STEP);
  if (budget.stepsLeft <= 0) return;
  const clocks = computeClocks(observations, sessions, order);
  const keyCount = dependencies.transactions.keys.length;
  const { rank, byRank, count: width } = sessions;
  const writers = sortByKey(byRank, writeStart, writeKey, keyCount, (t) => rank[t]!);
  const ranks = writers.values;
  const readers = sortByKey(order, readStart, readKey, keyCount, (t) => t);
  const sources = sortByKey(order, readStart, readKey, keyCount, (_, read) => readWriter[read]!);
  for (let key = 0; key < keyCount; key++) {
    const runs = splitBySession(writers, key, sessions);
    for (let r = readers.start[key]!; r < readers.start[key + 1]!; r++) {
      budget.stepsLeft -= runs.length;
      if (budget.stepsLeft <= 0) return;
      const reader = readers.values[r]!;
      const source = sources.values[r]!;
      const readerClock = rank[reader]! * width;
      const sourceClock = source === INITIAL ? -1 : rank[source]! * width;
      for (let i = 0; i < runs.length; i++) {
        const run = runs[i]!;
        const visible = clocks[readerClock + run.session]!;
        if (visible > run.upcoming) seek(run, ranks, visible);
        // A writer that the source has seen already precedes it, and so do all earlier ones.
        const ordered = source === INITIAL ? 0 : clocks[sourceClock + run.session]!;
        if (run.last < ordered || visible <= ordered) continue;
        if (visible <= run.last) seek(run, ranks, visible);
        if (run.last < ordered) continue;
        const seen = byRank[run.last]!;
        if (seen === source || (seen === run.seen && source === run.before)) continue;
        run.seen = seen;
        run.before = source;
        if (!emit(seen, source, reader, key)) return;
      }
    }
  }
}

/** The memory that `emitCausalOrders` needs for its vector clocks. */
export function clockBytes({ byRank, count }: Sessions): number {
  return Int32Array.BYTES_PER_ELEMENT * byRank.length * count;
}

interface Sessions {
  readonly count: number;
  /** The transactions that took effect, session by session. A transaction's rank is its position here. */
  readonly byRank: Int32Array;
  readonly rank: Int32Array;
  /** The session of each rank. */
  readonly sessionAt: Int32Array;
}

export function numberSessions({ transactions, present }: Dependencies): Sessions {
  const members = membersOf(transactions, (t) => present[t] === 1);
  const sessions = [...groupBy(members, (t) => transactions.process[t]).values()];
  const byRank = new Int32Array(members.length);
  const rank = new Int32Array(transactions.count);
  const sessionAt = new Int32Array(members.length);
  let next = 0;
  for (const [session, own] of sessions.entries())
    for (const t of own) {
      byRank[next] = t;
      sessionAt[next] = session;
      rank[t] = next++;
    }
  return { count: sessions.length, byRank, rank, sessionAt };
}

const WAITING = 1;
const ORDERED = 2;

/** Orders the transactions by their sessions and reads, depth first; undefined if these are cyclic. */
function visibilityOrder({ readStart, readWriter }: Observations, sessions: Sessions): Int32Array | undefined {
  const { byRank, rank, sessionAt } = sessions;
  const order = new Int32Array(byRank.length);
  const state = new Uint8Array(rank.length);
  const isSettled = (t: number): boolean => t === INITIAL || state[t] === ORDERED;
  const nextRead = readStart.slice();
  const path: number[] = [];
  for (let size = 0, root = 0; size < order.length;) {
    const t = path.pop() ?? byRank[root++]!;
    if (isSettled(t)) continue;
    const own = rank[t]!;
    let cause = own > 0 && sessionAt[own - 1] === sessionAt[own] ? byRank[own - 1]! : INITIAL;
    while (isSettled(cause) && nextRead[t]! < readStart[t + 1]!) cause = readWriter[nextRead[t]!++]!;
    state[t] = isSettled(cause) ? ORDERED : WAITING;
    if (state[t] === ORDERED) order[size++] = t;
    else if (state[cause] === WAITING) return undefined;
    else path.push(t, cause);
  }
  return order;
}

/**
 * Vector clocks, with a row for each rank and a column for each session. A transaction sees the members of a session
 * whose ranks are below the entry.
 */
function computeClocks({ readStart, readWriter }: Observations, sessions: Sessions, order: Int32Array): Int32Array {
  const { count: width, rank, sessionAt } = sessions;
  const clocks = new Int32Array(order.length * width);
  for (let i = 0; i < order.length; i++) {
    const t = order[i]!;
    const own = rank[t]!;
    const row = own * width;
    if (own > 0 && sessionAt[own - 1] === sessionAt[own]) {
      clocks.copyWithin(row, row - width, row);
      clocks[row + sessionAt[own]!] = own;
    }
    for (let r = readStart[t]!; r < readStart[t + 1]!; r++) {
      if (readWriter[r] === INITIAL) continue;
      const writer = rank[readWriter[r]!]!;
      if (writer < clocks[row + sessionAt[writer]!]!) continue;
      for (let to = row, from = writer * width; to < row + width; to++, from++)
        if (clocks[from]! > clocks[to]!) clocks[to] = clocks[from]!;
      clocks[row + sessionAt[writer]!] = writer + 1;
    }
  }
  return clocks;
}

/** The writers of one key in one session: the entries `start .. end - 1` of the sorted writers. */
interface WriterRun {
  readonly session: number;
  readonly start: number;
  end: number;
  /** The adjacent ranks that the last search found. Successive readers mostly see the same writers. */
  last: number;
  upcoming: number;
  /** The order that was emitted last. Further readers of the same version would repeat it. */
  seen: number;
  before: number;
}

function splitBySession({ start, values: ranks }: ByKey, key: number, { sessionAt }: Sessions): WriterRun[] {
  const runs: WriterRun[] = [];
  let run: WriterRun | undefined;
  for (let w = start[key]!; w < start[key + 1]!; w++) {
    const session = sessionAt[ranks[w]!]!;
    if (run?.session !== session)
      runs.push((run = { session, start: w, end: w, last: -1, upcoming: ranks[w]!, seen: -1, before: -1 }));
    run.end++;
  }
  return runs;
}

/** Finds the last rank below `limit`, and the one after it. */
function seek(run: WriterRun, ranks: Int32Array, limit: number): void {
  const next = partitionPoint(run.start, run.end, (writer) => ranks[writer]! < limit);
  run.last = next === run.start ? -1 : ranks[next - 1]!;
  run.upcoming = next === run.end ? MAX_RANK : ranks[next]!;
}

/**
 * Emits the orders that causal consistency without sessions forces. A transaction sees everything that it read from,
 * transitively. Stops when the budget is spent.
 */
export function emitCausalOrdersWithoutSessions(observations: Observations, budget: StepBudget, emit: EmitOrder): void {
  const { readStart, readKey, readWriter, dependencies } = observations;
  const { count } = dependencies.transactions;
  const visited = new Int32Array(count).fill(-1);
  for (let t = 0; t < count; t++) {
    const seen: number[] = [t];
    visited[t] = t;
    for (let i = 0; i < seen.length && budget.stepsLeft > 0; i++) {
      for (let r = readStart[seen[i]!]!; r < readStart[seen[i]! + 1]!; r++) {
        const writer = readWriter[r]!;
        budget.stepsLeft--;
        if (writer < 0 || visited[writer] === t) continue;
        visited[writer] = t;
        seen.push(writer);
      }
    }
    for (let r = readStart[t]!; r < readStart[t + 1]!; r++) {
      if (readKey[r] === NO_KEY) continue;
      for (let i = 1; i < seen.length && budget.stepsLeft > 0; i++) {
        budget.stepsLeft--;
        const other = seen[i]!;
        if (
          other !== readWriter[r] &&
          writes(observations, other, readKey[r]!) &&
          !emit(other, readWriter[r]!, t, readKey[r]!)
        )
          return;
      }
    }
  }
}
