import {
  type Anomaly,
  cite,
  finalInvocations,
  type Guarantee,
  type History,
  type Invocation,
  isAcknowledgedBefore,
  type Sentence,
  sentence,
  type Tradeoff,
  type Verdict,
  verdictOf,
  withEvidence,
} from 'capcheck/unstable/checkers';
import { readReplicaStates, type ReplicaState } from 'capcheck/unstable/parts';
import {
  type CartItem,
  type CartView,
  isDueAtEnd,
  mayBeReplaced,
  type Put,
  readCartItems,
  readCartViews,
  readPuts,
  readSiblings,
  restedOnLostDisk,
  type SiblingsRead,
  soleHolder,
} from './updates.ts';

export const NO_LOST_ADDITION: Guarantee = {
  name: 'no-lost-addition',
  property: { name: 'converged-values', of: 'replicas' },
  promise:
    'An acknowledged addition or write is never lost, unless a client removed or replaced it or the only disk that held it was lost.',
  evidence: 'white-box',
  anomalies: {
    'lost-addition': 'An acknowledged addition was missing at the end of the run.',
    'lost-write': 'An acknowledged write was missing at the end of the run.',
    'lost-read': 'A final read did not return a stored value.',
  },
  check: checkNoLostAddition,
};

type Loss = Anomaly & Sentence;

/** The result of looking for acknowledged additions in final reads and replicas. */
interface Search {
  readonly additions: number;
  readonly finalReads: number;
  readonly replicas: number;
  readonly anomalies: readonly Loss[];
}

/**
 * Checks that no acknowledged addition is lost. This covers cart items that were never removed, and register values
 * that were never replaced. They must appear in every final read, and cart items must also be stored on every owner. An
 * update is exempt if the store reported it to be on a single disk and that disk was lost.
 * A generic set checker would miss an owner that lacks an item, because reads merge the answers of several owners.
 * O(operations × final reads of the same object).
 */
export function checkNoLostAddition(history: History): Verdict {
  const isPromised = isDueAtEnd(history);
  const items = findLostItems(history, isPromised);
  const puts = findLostPuts(history, isPromised);
  const exercised = {
    additions: items.additions,
    puts: puts.additions,
    finalReads: items.finalReads + puts.finalReads,
    replicas: items.replicas + puts.replicas,
  };
  return verdictOf(
    [...items.anomalies, ...puts.anomalies],
    exercised,
    exercised.additions + exercised.puts === 0 ? 'no permanent addition or write was read at the end' : undefined,
  );
}

/** The cost of accepting every write, even if only one server is reachable. */
export const LOST_SINGLE_COPIES: Tradeoff = {
  name: 'lost-single-copies',
  meaning:
    'updates lost with the only disk that held them, out of all updates that were on a single server when acknowledged',
  measure(history) {
    const isOnLostDisk = restedOnLostDisk(history);
    const lost = [...findLostItems(history, isOnLostDisk).anomalies, ...findLostPuts(history, isOnLostDisk).anomalies];
    const single = history.of('add', 'put').filter((update) => soleHolder(update) !== undefined);
    return { observed: lost.length, of: single.length, example: lost[0] };
  },
};

/** Whether an acknowledged update must survive. */
type IsPromised = (update: Invocation) => boolean;

/** Finds acknowledged items that are missing from the final carts, although no client could have removed them. */
function findLostItems(history: History, isPromised: IsPromised): Search {
  const views = Map.groupBy(readCartViews(finalInvocations(history, 'cart')), ({ cart }) => cart);
  const states = Map.groupBy(
    readReplicaStates(history, 'replica-state').filter(({ owners, source }) => owners.includes(String(source.process))),
    ({ key }) => key,
  );
  const anomalies: Loss[] = [];
  const readsUsed = new Set<CartView>();
  const replicasUsed = new Set<ReplicaState>();
  let additions = 0;
  for (const added of readCartItems(history).values()) {
    if (added.add.outcome !== 'ok' || added.removes.length > 0 || !isPromised(added.add)) continue;
    const reads = (views.get(added.cart) ?? []).filter(({ read }) => isAcknowledgedBefore(added.add, read));
    const replicas = states.get(added.cart) ?? [];
    if (reads.length + replicas.length === 0) continue;
    additions++;
    for (const read of reads) readsUsed.add(read);
    for (const replica of replicas) replicasUsed.add(replica);
    const missingIn = reads.filter(({ items }) => !items.includes(added.item));
    const missingOn = replicas.filter(({ siblings }) => !siblings.some((sibling) => holds(sibling, added.item)));
    if (missingIn.length + missingOn.length > 0)
      anomalies.push(describeLostItem(added, missingIn, missingOn, reads.length, replicas.length));
  }
  return { additions, finalReads: readsUsed.size, replicas: replicasUsed.size, anomalies };
}

/** Whether a sibling of a cart contains an item. */
function holds(sibling: unknown, item: string | number): boolean {
  return Array.isArray(sibling) && sibling.includes(item);
}

function describeLostItem(
  { add }: CartItem,
  missingIn: readonly CartView[],
  missingOn: readonly ReplicaState[],
  reads: number,
  replicas: number,
): Loss {
  const owners = cite.list(missingOn.map(({ source }) => cite.node(source.process)));
  const where = [
    ...(missingIn.length > 0 ? [sentence`from ${missingIn.length} of ${cite.count(reads, 'final read')}`] : []),
    ...(missingOn.length > 0
      ? [sentence`from ${missingOn.length} of ${cite.count(replicas, 'owner')} (${owners})`]
      : []),
  ];
  return {
    kind: 'lost-addition',
    ...withEvidence(
      sentence`${add} was acknowledged and no removal can have undone it, but the item is missing ${cite.list(where)}.`,
      add,
      ...missingIn.map(({ read }) => read),
      ...missingOn.map(({ source }) => source),
    ),
  };
}

/** Finds acknowledged puts that are missing from the final reads, although no other put could have replaced them. */
function findLostPuts(history: History, isPromised: IsPromised): Search {
  const reads = Map.groupBy(readSiblings(finalInvocations(history, 'get')), ({ key }) => key);
  const anomalies: Loss[] = [];
  const used = new Set<SiblingsRead>();
  let additions = 0;
  for (const [key, puts] of readPuts(history)) {
    for (const put of puts.filter(({ isDeletion }) => !isDeletion)) {
      if (put.operation.outcome !== 'ok' || mayBeReplaced(put, puts) || !isPromised(put.operation)) continue;
      const later = (reads.get(key) ?? []).filter(({ operation }) => isAcknowledgedBefore(put.operation, operation));
      if (later.length === 0) continue;
      additions++;
      for (const read of later) used.add(read);
      const missing = later.filter(({ siblings }) => !siblings.includes(put.value));
      if (missing.length > 0) anomalies.push(describeLostPut(put, missing, later.length));
    }
  }
  return { additions, finalReads: used.size, replicas: 0, anomalies };
}

function describeLostPut({ operation }: Put, missing: readonly SiblingsRead[], reads: number): Loss {
  const isGone = missing.length === reads;
  return {
    kind: isGone ? 'lost-write' : 'lost-read',
    ...withEvidence(
      sentence`${operation} was acknowledged and cannot have been overwritten, but its value is missing from ${missing.length} of ${cite.count(reads, 'final read')}.`,
      operation,
      ...missing.map((read) => read.operation),
    ),
  };
}
