import { identityOf } from '../../history/canonical.ts';
import { History, type Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, type Sentence, sentence, sentenceOf } from '../../history/text/sentence.ts';
import { withAssumptions, withSuspected } from './assumptions.ts';
import { addCounts } from './counts.ts';
import type { Guarantee } from './guarantee.ts';
import { ifViolated, type IncrementalCheck } from './online/incremental-check.ts';
import { hasFinalMarks, startsFinalPhase } from './operations/final-reads.ts';
import { type Anomaly, type Assumption, overallVerdict, type Unknown, type Verdict, type Violated } from './verdict.ts';

interface KeyResult {
  readonly key: unknown;
  readonly verdict: Verdict;
}

/**
 * Checks the guarantee separately for each `key` of a history, like Jepsen's independent keys. A history without keys is
 * one object.
 */
export function forEachKey(guarantee: Guarantee): Guarantee {
  const { online } = guarantee;
  return {
    ...guarantee,
    check: (history) => checkEachKey(history, guarantee.check),
    ...(online && { online: { ...online, start: () => new KeyedCheck(online.start) } }),
  };
}

interface KeyCheck {
  readonly key: unknown;
  readonly check: IncrementalCheck;
}

/** Passes each call to the check of its key. */
class KeyedCheck implements IncrementalCheck {
  readonly #start: () => IncrementalCheck;
  readonly #checks = new Map<unknown, KeyCheck>();
  /** The keys with a completion since the last thorough check, and in the last two periods of `forget`. */
  readonly #unchecked = new Set<KeyCheck>();
  #active = new Set<KeyCheck>();
  #activeBefore = new Set<KeyCheck>();
  #latest: KeyCheck | undefined;
  #isMarked = false;
  #finalPhase: Operation | undefined;

  constructor(start: () => IncrementalCheck) {
    this.#start = start;
  }

  invoke(call: Invocation): () => void {
    const { key } = call.invoke;
    const keyed = this.#checks.getOrInsertComputed(identityOf(key), () => ({ key, check: this.#start() }));
    this.#isMarked ||= hasFinalMarks([call]);
    const complete = keyed.check.invoke(call);
    return () => {
      complete?.();
      this.#isMarked ||= hasFinalMarks([call]);
      this.#latest = keyed;
      this.#unchecked.add(keyed);
      this.#active.add(keyed);
    };
  }

  observe(entry: Operation): void {
    if (startsFinalPhase(entry)) this.#finalPhase ??= entry;
  }

  violation(isThorough: boolean): Violated | undefined {
    const changed = isThorough ? [...this.#unchecked] : this.#latest === undefined ? [] : [this.#latest];
    if (isThorough) this.#unchecked.clear();
    this.#latest = undefined;
    for (const { key, check } of changed) {
      const verdict = check.violation(isThorough);
      if (verdict !== undefined) return ifViolated(merge([{ key, verdict }]));
    }
    return undefined;
  }

  forget(before: number): void {
    for (const { check } of new Set([...this.#activeBefore, ...this.#active])) check.forget?.(before);
    this.#activeBefore = this.#active;
    this.#active = new Set();
  }

  get warning(): string | undefined {
    return [...this.#active].find(({ check }) => check.warning !== undefined)?.check.warning;
  }

  end(): Verdict {
    if (this.#checks.size === 0) return this.#start().end();
    for (const { check } of this.#checks.values()) if (this.#finalPhase) check.observe?.(this.#finalPhase);
    return merge([...this.#checks.values()].map(({ key, check }) => ({ key, verdict: check.end(this.#isMarked) })));
  }
}

function checkEachKey(history: History, check: Guarantee['check']): Verdict {
  if (history.invocations.every(({ invoke }) => invoke['key'] === undefined)) return check(history);
  const results = groupByKey(history).map(({ key, operations }): KeyResult => ({
    key,
    verdict: check(new History(operations, { approximateTime: true, hasRealTime: history.hasRealTime })),
  }));
  return merge(results);
}

function merge(results: readonly KeyResult[]): Verdict {
  if (results.length === 1 && results[0]!.key === undefined) return results[0]!.verdict;
  return withAssumptions(mergeFindings(results), assumptionsOf(results));
}

function mergeFindings(results: readonly KeyResult[]): Verdict {
  const untestedKeys = results.filter(({ verdict }) => verdict.verdict === 'vacuous').length;
  const keys = { keys: results.length, ...(untestedKeys > 0 && { untestedKeys }) };
  const exercised = addCounts<string>([keys, ...results.map(({ verdict }) => verdict.exercised)]);
  const kind = overallVerdict(results.map(({ verdict }) => verdict.verdict));
  if (kind === 'unknown' || kind === 'vacuous') return { verdict: kind, exercised, ...reasonFor(kind, results) };
  const warnings = results.flatMap(({ key, verdict }) =>
    'reason' in verdict ? [] : (verdict.warnings ?? []).map((warning) => onKey(key, warning)),
  );
  const common = { exercised, ...(warnings.length > 0 && { warnings }) };
  if (kind === 'holds') return { verdict: kind, ...common };
  const all = results.flatMap(({ key, verdict }) =>
    verdict.verdict === 'violated' ? verdict.anomalies.map((one): Anomaly => ({ ...one, ...onKey(key, one) })) : [],
  );
  const hints = [
    ...new Set(results.flatMap(({ verdict }) => (verdict.verdict === 'violated' ? (verdict.hints ?? []) : []))),
  ];
  const totals = new Map([...new Set(all.map((anomaly) => anomaly.kind))].map((one) => [one, total(results, one)]));
  const [first, ...rest] = all.map((anomaly) => ({ ...anomaly, ...totals.get(anomaly.kind) }));
  return { verdict: kind, ...common, anomalies: [first!, ...rest], ...(hints.length > 0 ? { hints } : {}) };
}

function onKey(key: unknown, { parts, operations }: Sentence): Sentence {
  return sentence`Key ${cite.key(key)}: ${sentenceOf(parts, operations)}`;
}

const MAX_LISTED = 5;

function citeKeys(results: readonly KeyResult[]): string {
  const keys = cite.list(
    results.map(({ key }) => cite.key(key)),
    MAX_LISTED,
  );
  return `${results.length === 1 ? 'key' : 'keys'} ${keys.message}`;
}

function reasonFor(kind: 'unknown' | 'vacuous', results: readonly KeyResult[]): Pick<Unknown, 'reason' | 'suspected'> {
  const first = results.find(({ verdict }) => verdict.verdict === kind)!;
  const { reason, suspected } = withSuspected(first.verdict as Unknown, (one) => ({
    ...one,
    ...onKey(first.key, one),
  }));
  return suspected === undefined ? { reason: `${citeKeys([first])}: ${reason}` } : { reason, suspected };
}

/** Lists each assumption once, with the keys that it applies to. A key's verdict has settled its guesses already. */
function assumptionsOf(results: readonly KeyResult[]): readonly Assumption[] {
  const all = results.flatMap((result) => {
    const assumed: readonly Assumption[] = 'assumed' in result.verdict ? result.verdict.assumed : [];
    return assumed.filter(({ kind }) => kind !== 'guessed').map((assumption) => ({ ...result, assumption }));
  });
  return [...Map.groupBy(all, ({ assumption }) => assumption.text)].map(([text, alike]) => ({
    ...alike[0]!.assumption,
    text: `${citeKeys(alike)}: ${text}`,
  }));
}

/** The anomalies of one kind on all keys. Within a key, each `count` is already the total. */
function total(results: readonly KeyResult[], kind: string): Pick<Anomaly, 'count' | 'occurrences'> {
  const byKey = results.map(({ verdict }) =>
    verdict.verdict === 'violated' ? verdict.anomalies.filter((anomaly) => anomaly.kind === kind) : [],
  );
  const occurrences = byKey.flat().flatMap((one) => one.occurrences ?? [Math.max(...one.operations)]);
  return {
    count: byKey.reduce((sum, alike) => sum + (alike[0]?.count ?? alike.length), 0),
    occurrences: [...new Set(occurrences)].sort((a, b) => a - b),
  };
}

interface KeyOperations {
  readonly key: unknown;
  readonly operations: Operation[];
}

/** Groups client operations by their invocation's key, since an `info` completion may have no key. */
function groupByKey({ operations, pairs, invocations }: History): readonly KeyOperations[] {
  const groups = new Map<unknown, KeyOperations>();
  // Check marks across all keys, or a key with no final read would look like an unmarked history.
  const isMarked = hasFinalMarks(invocations);
  operations.forEach((entry, position) => {
    if (startsFinalPhase(entry)) for (const group of groups.values()) group.operations.push(entry);
    if (typeof entry.process === 'string') return;
    const operation = isMarked && entry.type === 'invoke' ? { 'final?': false, ...entry } : entry;
    const { key } = operation.type === 'invoke' ? operation : operations[pairs[position]!]!;
    groups.getOrInsertComputed(identityOf(key), () => ({ key, operations: [] })).operations.push(operation);
  });
  return [...groups.values()];
}
