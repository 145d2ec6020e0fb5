import { baseOf, type IsolationLevel, respectedOrderOf } from '../../../src/checkers/isolation/level.ts';
import type { History } from '../../../src/history/history.ts';
import type { RespectedOrder } from '../../../src/checkers/isolation/cycle-search.ts';

type Step = readonly unknown[];
type Value = string | number | null;

interface Transaction {
  readonly process: unknown;
  readonly invokedAt: number;
  readonly completedAt: number;
  readonly isAcknowledged: boolean;
  readonly steps: readonly Step[];
}

/** A transaction that took effect: what it left in the keys that it wrote, and which transactions before it (a bit each) it saw. */
interface Placed {
  readonly transaction: Transaction;
  readonly left: ReadonlyMap<string, Value>;
  readonly seen: number;
}

/**
 * Whether a level allows a history of a handful of transactions with deletes, increments, compare-and-set, ranges and predicates. Places the transactions in
 * every order, lets each see every set of earlier ones that the level allows (Cerone, Bernardi and Gotsman, A Framework for Transactional Consistency
 * Models with Atomic Visibility, CONCUR 2015), and runs it on what these left. Under read committed and monotonic atomic view each read may see
 * another one. Knows nothing of versions, sources or dependencies.
 */
export function allowsKeyValues(history: History, level: IsolationLevel, initial: Value = null): boolean {
  const transactions = transactionsOf(history);
  const base = baseOf(level);
  // Repeatable read protects the rows that were read (Adya's PL-2.99), and is no weaker than monotonic atomic view.
  const seesPhantoms = level !== 'repeatable-read';
  if (!seesPhantoms && !allowsKeyValues(history, 'monotonic-atomic-view', initial)) return false;
  const keys = [...new Set(transactions.flatMap(({ steps }) => steps.flatMap(keysOf)))].sort();
  if (base === 'per-key-linearizable')
    return keys.every((key) =>
      place(
        transactions.map((one) => projected(one, key)),
        'serializable',
        'realtime',
      ),
    );
  return place(transactions, base, respectedOrderOf(level));

  function place(left: readonly Transaction[], rule: string, order: RespectedOrder): boolean {
    return search(left, []);

    function search(rest: readonly Transaction[], placed: readonly Placed[]): boolean {
      if (rest.every(({ isAcknowledged }) => !isAcknowledged)) return true;
      return rest.some((next) => {
        if (rest.some((other) => precedes(other, next, order))) return false;
        const others = rest.filter((other) => other !== next);
        return outcomes(next, placed, rule, order).some((one) => search(others, [...placed, one]));
      });
    }
  }

  /** All ways in which a transaction can take effect next. */
  function outcomes(
    next: Transaction,
    placed: readonly Placed[],
    rule: string,
    order: RespectedOrder,
  ): readonly Placed[] {
    if (rule === 'read-committed' || rule === 'monotonic-atomic-view')
      return runLoosely(next, placed, rule === 'monotonic-atomic-view');
    const must = maskOf(placed, ({ transaction }) => precedes(transaction, next, order));
    const all = 2 ** placed.length;
    return Array.from({ length: all }, (_, seen) => seen).flatMap((seen) => {
      if ((seen & must) !== must || !isClosed(seen, placed, rule)) return [];
      const view = new Map(placed.flatMap(({ left }, i) => ((seen & (2 ** i)) === 0 ? [] : [...left])));
      const left = run(next, view);
      if (left === undefined) return [];
      const forbidsConflicts = rule === 'snapshot-isolation' || rule === 'parallel-snapshot-isolation';
      const conflicts = maskOf(placed, (other) => [...left.keys()].some((key) => other.left.has(key)));
      if (forbidsConflicts && (seen & conflicts) !== conflicts) return [];
      return [{ transaction: next, left, seen }];
    });
  }

  function run(
    { steps, isAcknowledged }: Transaction,
    view: ReadonlyMap<string, Value>,
  ): Map<string, Value> | undefined {
    const left = new Map<string, Value>();
    const valueOf = (key: string): Value => {
      if (left.has(key)) return left.get(key)!;
      return view.has(key) ? view.get(key)! : initial;
    };
    for (const step of steps) {
      const covered = seesPhantoms ? keys : [...left.keys()];
      const agrees = demandsOf(step, covered, isAcknowledged).every(([key, accepts]) => accepts(valueOf(key)));
      if (!agrees) return undefined;
      effectOf(step, valueOf, left);
    }
    return left;
  }

  /** Each read sees an own write or what any earlier transaction left; a monotonic view never goes behind what it saw. */
  function runLoosely(
    { steps, isAcknowledged, ...rest }: Transaction,
    placed: readonly Placed[],
    isMonotonic: boolean,
  ): readonly Placed[] {
    const results: Placed[] = [];
    const demands = steps.map((step) => demandsOf(step, keys, isAcknowledged));
    follow(0, 0, new Map(), new Map(), [], []);
    return results;

    function follow(
      at: number,
      demand: number,
      left: ReadonlyMap<string, Value>,
      found: ReadonlyMap<string, Value>,
      sources: readonly number[],
      own: readonly (readonly [string, Value])[],
    ): void {
      if (at === steps.length) {
        const transaction = { steps, isAcknowledged, ...rest };
        results.push({ transaction, left: new Map(left), seen: 0 });
        return;
      }
      const next = demands[at]![demand];
      if (next === undefined) {
        const after = new Map(left);
        effectOf(steps[at]!, (key) => (left.has(key) ? left.get(key)! : found.get(key)!), after);
        const key = String(steps[at]![1]);
        const written = after.has(key) && demandsWrite(steps[at]!) ? [...own, [key, after.get(key)!] as const] : own;
        follow(at + 1, 0, after, new Map(), sources, written);
        return;
      }
      const [key, accepts] = next;
      const isIncrement = steps[at]![0] === 'inc' && left.has(key);
      if (isIncrement ? accepts(left.get(key)!) : own.some(([k, value]) => k === key && accepts(value)))
        follow(at, demand + 1, left, found, sources, own);
      if (isIncrement) return;
      for (let source = -1; source < placed.length; source++) {
        if (source >= 0 && !placed[source]!.left.has(key)) continue;
        const value = source === -1 ? initial : placed[source]!.left.get(key)!;
        if (!accepts(value)) continue;
        if (isMonotonic && sources.some((seen) => seen > source && placed[seen]!.left.has(key))) continue;
        follow(
          at,
          demand + 1,
          left,
          new Map([...found, [key, value]]),
          [...sources, source].filter((s) => s >= 0),
          own,
        );
      }
    }
  }
}

function precedes(a: Transaction, b: Transaction, order: RespectedOrder): boolean {
  return order !== 'none' && a.completedAt < b.invokedAt && (order === 'realtime' || a.process === b.process);
}

function maskOf(placed: readonly Placed[], has: (one: Placed) => boolean): number {
  return placed.reduce((mask, one, i) => (has(one) ? mask | (2 ** i) : mask), 0);
}

/** Whether a transaction may see this set of earlier ones, apart from conflicts. */
function isClosed(seen: number, placed: readonly Placed[], rule: string): boolean {
  if (rule === 'serializable') return seen === 2 ** placed.length - 1;
  if (rule === 'prefix' || rule === 'snapshot-isolation') return (seen & (seen + 1)) === 0;
  if (rule === 'read-atomic') return true;
  return placed.every((one, i) => (seen & (2 ** i)) === 0 || (one.seen & ~seen) === 0);
}

type Demand = readonly [key: string, accepts: (value: Value) => boolean];

/** The conditions that a step puts on `keys` and on the keys that it returned. Without an answer, only those of its effect count. */
function demandsOf([f, key, ...rest]: Step, keys: readonly string[], isAcknowledged: boolean): readonly Demand[] {
  const name = String(key);
  if (f === 'inc') return [[name, (value) => value === null || typeof value === 'number']];
  if (f === 'cas') return [[name, (value) => value === rest[0]]];
  if (f === 'not') return [[name, (value) => value !== rest[0]]];
  if (!isAcknowledged) return [];
  if (f === 'r') return [[name, (value) => value === (rest[0] ?? null)]];
  if (f !== 'range' && f !== 'predicate') return [];
  const rows = new Map(rest.at(-1) as [string, Value][]);
  const covered = [...new Set([...keys, ...rows.keys()])].sort();
  if (f === 'range')
    return covered
      .filter((one) => one >= name && one < String(rest[0]))
      .map((one) => [one, (value) => value === (rows.get(one) ?? null)]);
  const min = (key as { readonly '>=': number })['>='];
  return covered.map((one) => [
    one,
    (value) => (rows.has(one) ? value === rows.get(one) : !(typeof value === 'number' && value >= min)),
  ]);
}

function demandsWrite([f]: Step): boolean {
  return f === 'w' || f === 'delete' || f === 'inc' || f === 'cas';
}

function effectOf([f, key, a, b]: Step, valueOf: (key: string) => Value, left: Map<string, Value>): void {
  const name = String(key);
  if (f === 'w') left.set(name, a as Value);
  else if (f === 'delete') left.set(name, null);
  else if (f === 'cas') left.set(name, b as Value);
  else if (f === 'inc') left.set(name, Number(valueOf(name) ?? 0) + Number(a));
}

function keysOf([f, key, , rows]: Step): readonly string[] {
  if (f === 'predicate') return [];
  return f === 'range' ? ((rows ?? []) as [string, Value][]).map(([one]) => one) : [String(key)];
}

function projected(transaction: Transaction, key: string): Transaction {
  const steps = transaction.steps.flatMap((step): Step[] => {
    if (step[0] === 'range') {
      const [, from, to, rows = []] = step as readonly [string, string, string, (readonly [string, Value][])?];
      if (key < from || key >= to) return [];
      return [['r', key, rows.find(([one]) => one === key)?.[1] ?? null]];
    }
    if (step[0] !== 'predicate') return String(step[1]) === key ? [step] : [];
    const rows = (step[2] ?? []) as readonly [string, Value][];
    return [['predicate', step[1], rows.filter(([one]) => one === key)]];
  });
  return { ...transaction, steps };
}

function transactionsOf({ operations, invocations }: History): readonly Transaction[] {
  return invocations
    .filter(({ outcome }) => outcome !== 'fail')
    .map(({ invoke, completion, outcome }) => ({
      process: invoke.process,
      invokedAt: operations.indexOf(invoke),
      completedAt: outcome === 'ok' ? operations.indexOf(completion!) : Infinity,
      isAcknowledged: outcome === 'ok',
      steps: (outcome === 'ok' ? completion! : invoke).value as readonly Step[],
    }));
}
