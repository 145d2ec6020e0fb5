/*
 * Decides isolation levels from their definitions, by trying every execution. It imports nothing, and knows no
 * dependency graphs, version orders or anomalies. Exponential: meant for up to six transactions.
 *
 * An execution chooses which transactions of unknown outcome committed, and a total order of the committed ones (the
 * arbitration order).
 *
 * - From read atomic up, it also chooses the earlier transactions that are visible to each one. Reads return the writes
 *   of these, then the reader's own (INT and EXT), and each level adds axioms: Cerone, Bernardi and Gotsman, A Framework
 *   for Transactional Consistency Models with Atomic Visibility, CONCUR 2015, figure 1.
 * - Monotonic atomic view is the axiom Read Committed of Biswas and Enea, On the Complexity of Checking Transactional
 *   Consistency, OOPSLA 2019, figure 2.
 * - Read committed and read uncommitted are PL-2 and PL-1 of Adya's thesis (1999), section 3.2. A graph is acyclic
 *   exactly if a total order contains it.
 *
 * As in Adya's model, a key has a single order of versions, so every list is a prefix of all appends in arbitration
 * order. A list shows every transaction that appended one of its elements.
 */

type Micro = readonly [f: string, key: unknown, value: unknown];

/** An operation of a history whose values are unique for each key. */
interface Recorded {
  readonly process: unknown;
  readonly type: string;
  readonly value?: unknown;
}

interface Transaction {
  readonly process: unknown;
  readonly outcome: string;
  readonly invokedAt: number;
  /** Infinity unless the transaction was acknowledged. */
  readonly completedAt: number;
  /** Reads are included only if it was acknowledged. */
  readonly micros: readonly Micro[];
}

/** A transaction in the arbitration order. Bit i of `visible` stands for the i-th transaction of that order. */
interface Committed {
  readonly transaction: Transaction;
  readonly micros: readonly Micro[];
  readonly visible: number;
}

type Axiom = 'PL-1' | 'PL-2' | 'MONOTONIC' | 'EXT' | 'TRANSVIS' | 'PREFIX' | 'NOCONFLICT' | 'TOTALVIS';

interface Definition {
  readonly level: string;
  /** The order that arbitration must respect; with EXT, visibility must include it as well. */
  readonly order: 'none' | 'session' | 'realtime';
  readonly axioms: readonly Axiom[];
}

function define(axioms: readonly Axiom[], none: string, session?: string, realtime?: string): readonly Definition[] {
  const definitions: Definition[] = [{ level: none, order: 'none', axioms }];
  if (session !== undefined) definitions.push({ level: session, order: 'session', axioms });
  if (realtime !== undefined) definitions.push({ level: realtime, order: 'realtime', axioms });
  return definitions;
}

const SERIALIZABLE = define(['EXT', 'TOTALVIS'], 'serializable', 'strong-session-serializable', 'strict-serializable');

const DEFINITIONS: readonly Definition[] = [
  ...SERIALIZABLE,
  // Without predicates, PL-2.99 is PL-3.
  ...define(['EXT', 'TOTALVIS'], 'repeatable-read'),
  ...define(
    ['EXT', 'PREFIX', 'NOCONFLICT'],
    'snapshot-isolation',
    'strong-session-snapshot-isolation',
    'strong-snapshot-isolation',
  ),
  ...define(['EXT', 'PREFIX'], 'prefix', 'strong-session-prefix'),
  ...define(
    ['EXT', 'TRANSVIS', 'NOCONFLICT'],
    'parallel-snapshot-isolation',
    'strong-session-parallel-snapshot-isolation',
  ),
  ...define(['EXT', 'TRANSVIS'], 'causal-cerone', 'causal'),
  ...define(['EXT'], 'read-atomic', 'strong-session-read-atomic'),
  ...define(['PL-2', 'MONOTONIC'], 'monotonic-atomic-view'),
  ...define(['PL-2'], 'read-committed', 'strong-session-read-committed', 'strong-read-committed'),
  ...define(['PL-1'], 'read-uncommitted', 'strong-session-read-uncommitted', 'strong-read-uncommitted'),
];

/**
 * Whether each level allows a history of registers or lists. If two lists of a key are not prefixes of each other, the
 * key has no order of versions and PL-1 is not defined: the forms of read uncommitted are then missing.
 */
export function decideByDefinition(operations: readonly Recorded[]): ReadonlyMap<string, boolean> {
  const transactions = transactionsOf(operations);
  const isDefined = listsAgree(transactions);
  const definitions = DEFINITIONS.filter(({ axioms }) => isDefined || !axioms.includes('PL-1'));
  const allowed = findExecutions(transactions, definitions);
  const keys = new Set(transactions.flatMap(({ micros }) => micros.map(([, key]) => key)));
  const isLinearizable = (key: unknown): boolean => {
    const ofKey = transactions
      .map((one) => ({ ...one, micros: one.micros.filter(([, k]) => k === key) }))
      .filter(({ micros }) => micros.length > 0);
    return findExecutions(ofKey, SERIALIZABLE.slice(-1)).size > 0;
  };
  return new Map([
    ...definitions.map(({ level }) => [level, allowed.has(level)] as const),
    ['per-key-linearizable', [...keys].every(isLinearizable)],
  ]);
}

/** The levels for which some execution exists. Extends the arbitration order while an open level still allows it. */
function findExecutions(all: readonly Transaction[], definitions: readonly Definition[]): ReadonlySet<string> {
  const found = new Set<string>();
  extend(
    [],
    all.filter(({ outcome }) => outcome !== 'fail'),
    definitions,
  );
  return found;

  function extend(before: readonly Committed[], rest: readonly Transaction[], open: readonly Definition[]): void {
    if (rest.every(({ outcome }) => outcome === 'info'))
      for (const { level, axioms } of open) if (!axioms.includes('PL-1') || isPL1(before, all)) found.add(level);
    for (const next of rest) {
      const others = rest.filter((other) => other !== next);
      const isCommittedRead = AXIOMS['PL-2']({ transaction: next, micros: next.micros, visible: 0 }, before);
      // Every level but PL-1 includes PL-2.
      let left = open.filter(
        ({ level, order, axioms }) =>
          !found.has(level) &&
          (isCommittedRead || axioms.includes('PL-1')) &&
          !others.some((other) => precedes(other, next, order)),
      );
      // The sets that satisfy a level are closed under intersection, and the least one constrains later transactions
      // least. So each level continues only with the first set that satisfies it.
      for (let visible = 0; visible < 1 << before.length && left.length > 0; visible++) {
        const committed = { transaction: next, micros: next.micros, visible };
        const known: Partial<Record<Axiom, boolean>> = { 'PL-2': isCommittedRead };
        const holds = (axiom: Axiom): boolean => (known[axiom] ??= AXIOMS[axiom](committed, before));
        const satisfied = left.filter(
          ({ order, axioms }) =>
            axioms.every(holds) && (!axioms.includes('EXT') || seesPredecessors(committed, before, order)),
        );
        if (satisfied.length > 0) extend([...before, committed], others, satisfied);
        left = left.filter((definition) => !satisfied.includes(definition));
      }
    }
  }
}

/** Each axiom as a condition on one transaction and those before it in the arbitration order. */
const AXIOMS: Readonly<Record<Axiom, (t: Committed, before: readonly Committed[]) => boolean>> = {
  // Dirty reads may show later transactions, so `isPL1` checks the complete order.
  'PL-1': () => true,
  'PL-2': (t, before) => everyRead(t, (read, own) => versionsOf(read, before, own).some(isResultOf(read))),
  MONOTONIC: (t, before) =>
    everyRead(t, (read, own) => {
      const seen = before.findLastIndex(
        (other) => writesOf(other.micros, read[1]).length > 0 && own.some((earlier) => shows(earlier, other)),
      );
      // Version i is the one that the first i transactions leave.
      return versionsOf(read, before, own)
        .slice(seen + 1)
        .some(isResultOf(read));
    }),
  EXT: (t, before) =>
    everyRead(t, (read, own) => {
      const visible = before.filter((_, i) => sees(t, i)).flatMap(({ micros }) => micros);
      return isResultOf(read)(writesOf([...visible, ...own], read[1]));
    }),
  TRANSVIS: (t, before) => before.every((other, i) => !sees(t, i) || (other.visible & ~t.visible) === 0),
  PREFIX: (t, before) => before.every((_, i) => sees(t, i) || !sees(t, i + 1)),
  NOCONFLICT: (t, before) =>
    before.every(
      (other, i) => sees(t, i) || !t.micros.some(([f, key]) => f !== 'r' && writesOf(other.micros, key).length > 0),
    ),
  TOTALVIS: (t, before) => before.every((_, i) => sees(t, i)),
};

/** Reads return only what was written, each element once, and committed appends in the arbitration order. */
function isPL1(order: readonly Committed[], all: readonly Transaction[]): boolean {
  const [committed, written] = [order.flatMap(({ micros }) => micros), all.flatMap(({ micros }) => micros)];
  return order.every((t) =>
    everyRead(t, ([, key, value]) => {
      const values = elementsOf(value);
      const [committedValues, writtenValues] = [committed, written].map((micros) =>
        writesOf(micros, key).map(([, , one]) => one),
      );
      if (new Set(values).size < values.length || !values.every((one) => writtenValues!.includes(one))) return false;
      const kept = values.filter((one) => committedValues!.includes(one));
      return !Array.isArray(value) || kept.every((one, i) => one === committedValues![i]);
    }),
  );
}

/**
 * The committed versions of a key, oldest first, then those of the reader's own writes. A version is the sequence of
 * writes that led to it.
 */
function versionsOf([, key]: Micro, before: readonly Committed[], own: readonly Micro[]): (readonly Micro[])[] {
  const versions: (readonly Micro[])[] = [[]];
  for (const { micros } of before) versions.push([...versions.at(-1)!, ...writesOf(micros, key)]);
  for (const write of writesOf(own, key)) versions.push([...versions.at(-1)!, write]);
  return versions;
}

/** Whether a read returned what a sequence of writes leaves. */
function isResultOf([, , value]: Micro): (writes: readonly Micro[]) => boolean {
  const returned = elementsOf(value);
  return (writes) => {
    const left = writes[0]?.[0] === 'append' ? writes : writes.slice(-1);
    return left.length === returned.length && left.every(([, , one], i) => one === returned[i]);
  };
}

function shows([f, key, value]: Micro, writer: Committed): boolean {
  return f === 'r' && writesOf(writer.micros, key).some(([, , one]) => elementsOf(value).includes(one));
}

/** Tests each read, together with the micro-operations before it. */
function everyRead({ micros }: Committed, test: (read: Micro, own: readonly Micro[]) => boolean): boolean {
  return micros.every((micro, i) => micro[0] !== 'r' || test(micro, micros.slice(0, i)));
}

function sees({ visible }: Committed, position: number): boolean {
  return (visible & (1 << position)) !== 0;
}

function seesPredecessors(t: Committed, before: readonly Committed[], order: Definition['order']): boolean {
  return before.every((other, i) => sees(t, i) || !precedes(other.transaction, t.transaction, order));
}

function precedes(a: Transaction, b: Transaction, order: Definition['order']): boolean {
  return order !== 'none' && a.completedAt < b.invokedAt && (order === 'realtime' || a.process === b.process);
}

function writesOf(micros: readonly Micro[], key: unknown): readonly Micro[] {
  return micros.filter(([f, k]) => f !== 'r' && k === key);
}

function elementsOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  return value === null ? [] : [value];
}

function listsAgree(transactions: readonly Transaction[]): boolean {
  const reads = transactions.flatMap(({ micros }) =>
    micros.filter(([f, , value]) => f === 'r' && Array.isArray(value)),
  );
  return reads.every(([, key, a]) =>
    reads.every(
      ([, k, b]) => k !== key || elementsOf(a).every((one, i) => i >= elementsOf(b).length || one === elementsOf(b)[i]),
    ),
  );
}

function transactionsOf(operations: readonly Recorded[]): readonly Transaction[] {
  return operations.flatMap(({ process, type, value }, invokedAt): Transaction[] => {
    if (type !== 'invoke') return [];
    const completedAt = operations.findIndex((later, at) => at > invokedAt && later.process === process);
    const { type: outcome = 'info', value: result } = operations[completedAt] ?? {};
    if (outcome === 'ok') return [{ process, outcome, invokedAt, completedAt, micros: result as readonly Micro[] }];
    const micros = (value as readonly Micro[]).filter(([f]) => f !== 'r');
    return [{ process, outcome, invokedAt, completedAt: Infinity, micros }];
  });
}
