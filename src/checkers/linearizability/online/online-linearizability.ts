import { sameValue, ValueTable } from '../../../history/canonical.ts';
import { errorLabels } from '../../../history/error-names.ts';
import { History, type Invocation } from '../../../history/history.ts';
import { splitPair } from '../../../history/operation.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import type { IncrementalCheck, OnlineCheck, OpenCall } from '../../core/online/incremental-check.ts';
import { findInvalidValue, hasUncheckedResult, requireUniformKeys } from '../../core/operations/signatures.ts';
import { neverSucceeded, noOutcomes } from '../../core/operations/outcomes-by-kind.ts';
import { type Exercised, type Verdict, type Violated, withoutCertificate } from '../../core/verdict.ts';
import { budgetsOf } from '../budgets.ts';
import { checkLinearizability, isBlind, showsEffect, verdictOn } from '../check-linearizability.ts';
import type { Call } from '../spec.ts';
import { noteOtherError, rejectedName, rejectionFinder } from '../rejections.ts';
import { isExtraOperation, swappingWrite } from '../specs/extra-operations.ts';
import { isDefaultInitial } from '../states.ts';
import { RecentCalls } from './call-window.ts';
import { checkSuffix } from './check-suffix.ts';
import { afterLoneCall, ObjectMonitor, type QuietObject } from './object-monitor.ts';
import { type ObjectRules, objectRules, type OnlineOptions } from './object-rules.ts';
import type { TrackedCall } from './tracked-call.ts';

const HINT_ON_UNKNOWN = '; checking the saved history may produce a verdict';

/** Linearizability as an online check (see `ObjectMonitor`). */
export function onlineLinearizability(options: OnlineOptions): OnlineCheck {
  return {
    keeps: `the state of ${options.independent === true ? 'each key' : 'the object'}, the open and timed-out operations, and a window of recent ones`,
    start: () => new LinearizabilityCheck(objectRules(options)),
  };
}

class LinearizabilityCheck implements IncrementalCheck {
  warning: string | undefined;
  readonly #rules: ObjectRules;
  readonly #findRejection: ReturnType<typeof rejectionFinder>;
  readonly #keys = new ValueTable();
  /** Indexed by key number. */
  readonly #objects: (ObjectMonitor | QuietObject)[] = [];
  /** The only open call on each quiet object, by key number. */
  readonly #alone: (TrackedCall | undefined)[] = [];
  /** Whether each key has a call that did not fail, or that failed with a checked error. */
  readonly #isUsed: boolean[] = [];
  readonly #start: QuietObject;
  readonly #recent = new RecentCalls();
  /**
   * Per key, the number of completed calls and the number needed for a violation to be possible. Cleared once
   * `#canBreak` is set.
   */
  readonly #evidence = new Map<number, { completed: number; needed: number }>();
  /** The objects whose backlog has changed since the last thorough check. */
  readonly #unchecked = new Set<ObjectMonitor>();
  readonly #counts = { operations: 0, ok: 0, fail: 0, keys: 0, reads: 0, concurrentPairs: 0, unknownWrites: 0 };
  readonly #leftOut = new Set<string>();
  /** The number of checked rejections by their error. */
  readonly #rejected = new Map<string, number>();
  readonly #otherErrors = new Set<string>();
  readonly #uncheckedResults = new Set<string>();
  /** All calls, until the first `forget`. The offline check can decide more about them. */
  #early: Invocation[] | undefined = [];
  /** What only the offline check can decide: sizes, swaps, and results that may be previous values. */
  #unmonitored: string | undefined;
  readonly #write: string | undefined;
  #firstResult: { readonly value: unknown } | undefined;
  readonly #requireUniformKeys = requireUniformKeys();
  readonly #kinds = noOutcomes();
  #canBreak = false;
  #hasEffect = false;
  /** For each object, until some result could show an update. */
  readonly #unshown = new Map<number, { firstWrite: number; lastResult: number }>();
  #hasWrite = false;
  #violation: Violated | undefined;

  constructor(rules: ObjectRules) {
    this.#rules = rules;
    this.#write = rules.options.ignoreResults === true ? undefined : swappingWrite(rules.spec);
    this.#start = { index: -1, state: rules.initial, unknownWrites: 0 };
    this.#findRejection = rejectionFinder(rules.spec, rules.rejections);
  }

  invoke(invocation: Invocation): (() => void) | undefined {
    this.#early?.push(invocation);
    return this.#track(invocation);
  }

  #track(invocation: Invocation): (() => void) | undefined {
    const { invoke } = invocation;
    const { spec, options, trustsHints } = this.#rules;
    const { f } = invoke;
    if (options.fs?.includes(spec.repeating?.[f] ?? f) === false) return void this.#leftOut.add(f);
    if (isExtraOperation(spec, f)) return this.#invokeExtra(invocation);
    const pair = this.#pairOf(invoke);
    const value = pair === undefined ? invoke.value : pair[1];
    const id = this.#keys.idOf(pair === undefined ? invoke['key'] : pair[0]);
    const isRead = spec.readOnly?.includes(f) === true;
    const call: TrackedCall = {
      invocation,
      object: id,
      status: 'open',
      f,
      argument: spec.byProcess === true ? (value ?? `process ${invoke.process}`) : value,
      result: undefined,
      known: false,
      isRead,
      mayUpdate: !isRead || !trustsHints,
      isOverwriting: trustsHints && spec.overwriting?.includes(f) === true,
      until: Infinity,
      since: undefined,
    };
    if (!spec.operations.includes(f) && !Object.hasOwn(spec.repeating ?? {}, f)) this.#validate(call);
    if (id === this.#objects.length) {
      this.#objects.push(this.#start);
      this.#alone.push(undefined);
      this.#isUsed.push(false);
    }
    if (this.#alone[id] === undefined && !(this.#objects[id] instanceof ObjectMonitor)) this.#alone[id] = call;
    else this.#monitorOf(id).invoke(call);
    this.#counts.operations++;
    return () => this.#complete(call);
  }

  /** Leaves out a `size`, and checks a `swap` as a write, so that the other results are still monitored. */
  #invokeExtra(invocation: Invocation): (() => void) | undefined {
    const { invoke } = invocation;
    this.#unmonitored ??= `the results of ${invoke.f} can't be checked online`;
    const f = invoke.f === 'swap' ? swappingWrite(this.#rules.spec) : undefined;
    if (f === undefined) return undefined;
    const write: OpenCall['call'] = { invoke: { ...invoke, f }, completion: undefined, outcome: 'info' };
    const complete = this.#track(write);
    return () => {
      write.outcome = invocation.outcome;
      write.completion = invocation.completion && { ...invocation.completion, f };
      complete?.();
    };
  }

  violation(isThorough: boolean): Violated | undefined {
    if (isThorough)
      for (const object of this.#unchecked) {
        if (this.#violation !== undefined) break;
        this.#unchecked.delete(object);
        object.check();
        this.#violation = object.violation;
      }
    return this.#violation && { ...this.#violation, exercised: this.#exercised() };
  }

  forget(): void {
    this.#early = undefined;
    this.#recent.forget();
  }

  end(): Verdict {
    const undecided: string[] = [];
    let steps = budgetsOf({ length: 2 * this.#counts.operations }, this.#rules.options).stepBudget;
    for (const call of this.#alone) if (call !== undefined) this.#complete(call);
    const objects = this.#objects.filter((object) => object instanceof ObjectMonitor);
    for (const object of objects) for (const call of object.openCalls()) this.#complete(call);
    // Small objects come first, so that a hard one cannot use up the budget before an easy violation is found.
    for (const object of objects.sort((a, b) => a.backlog - b.backlog)) {
      if (this.#violation !== undefined) break;
      const verdict = object.end(steps);
      steps = Math.max(0, steps - (verdict?.exercised['searchSteps'] ?? 0));
      if (verdict?.verdict === 'violated') this.#violation = verdict;
      else if (verdict?.verdict === 'unknown') undecided.push(`${verdict.reason}${HINT_ON_UNKNOWN}`);
    }
    if (this.#unmonitored !== undefined) undecided.push(`${this.#unmonitored}${HINT_ON_UNKNOWN}`);
    return this.violation(false) ?? this.#decideOffline() ?? this.#verdictWithout(undecided);
  }

  /** Decides a short history with results that weren't monitored, or whose every `cas` may have been rightly refused. */
  #decideOffline(): Verdict | undefined {
    if (this.#early === undefined) return undefined;
    if (this.#unmonitored === undefined && !neverSucceeded([this.#kinds]).includes('cas')) return undefined;
    const entries = this.#early.flatMap(({ invoke, completion }) => (completion ? [invoke, completion] : [invoke]));
    const history = new History(
      entries.sort((a, b) => a.index - b.index),
      { approximateTime: true },
    );
    const verdict = checkLinearizability(history, this.#rules.options);
    return withoutCertificate({ ...verdict, exercised: this.#exercised() });
  }

  /** The verdict when there is no violation. It omits the linearization, which would be as long as the history. */
  #verdictWithout(undecided: readonly string[]): Verdict {
    const evidence = { canBreak: this.#canBreak, hasEffect: this.#hasEffect, kinds: [this.#kinds] };
    const names = {
      leftOut: [...this.#leftOut],
      rejected: [...this.#rejected.keys()],
      otherErrors: [...this.#otherErrors],
      unchecked: [...this.#uncheckedResults],
    };
    const none = { orders: [], violations: [], hints: [], fallbacks: new Set<string>() };
    const verdict = verdictOn(
      { exercised: this.#exercised(), undecided, ...evidence, ...names, ...none },
      this.#rules.options,
    );
    return withoutCertificate(verdict);
  }

  #exercised(): Exercised {
    const { operations, ok, fail, ...others } = this.#counts;
    const rejections = [...this.#rejected.values()].reduce((sum, count) => sum + count, 0);
    return { operations, ok, fail, info: operations - ok - fail, ...others, ...(rejections > 0 && { rejections }) };
  }

  #pairOf(entry: Operation): ReturnType<typeof splitPair> {
    return this.#rules.options.independent === true ? splitPair(entry) : undefined;
  }

  #monitorOf(id: number): ObjectMonitor {
    const object = this.#objects[id]!;
    if (object instanceof ObjectMonitor) return object;
    const shared = { rules: this.#rules, recent: this.#recent, counts: this.#counts };
    const monitor = new ObjectMonitor(shared, this.#keys.values[id], object);
    const alone = this.#alone[id];
    if (alone !== undefined) monitor.invoke(alone);
    this.#alone[id] = undefined;
    return (this.#objects[id] = monitor);
  }

  #complete(call: TrackedCall): void {
    const id = call.object;
    this.#resolve(call);
    if (call.status !== 'failed' && !this.#isUsed[id]) {
      this.#isUsed[id] = true;
      this.#counts.keys++;
    }
    if (this.#completeAlone(call)) return;
    const monitor = this.#monitorOf(id);
    monitor.complete(call);
    this.#violation ??= monitor.violation;
    this.warning ??= monitor.whyGrowing();
    this.#objects[id] = monitor.quiet() ?? monitor;
    if (monitor.backlog > 0) this.#unchecked.add(monitor);
    else this.#unchecked.delete(monitor);
  }

  #completeAlone(call: TrackedCall): boolean {
    const before = this.#objects[call.object]!;
    if (before instanceof ObjectMonitor) return false;
    const after = afterLoneCall(this.#rules, before, call);
    if (after === undefined) return false;
    this.#alone[call.object] = undefined;
    this.#objects[call.object] = after;
    this.#recent.add(call, before);
    // Like `exerciseOf`, this counts an update of unknown outcome as concurrent with all later calls.
    const isPaired = call.isRead || (this.#rules.spec.readOnly?.length ?? 0) === 0;
    if (isPaired && call.invocation.outcome !== 'fail') this.#counts.concurrentPairs += before.unknownWrites;
    return true;
  }

  /** Sets the status and the result of a call from its outcome. */
  #resolve(call: TrackedCall): void {
    const { outcome } = call.invocation;
    if (outcome === 'fail') this.#fail(call);
    const { f } = call.invocation.invoke;
    if (outcome !== 'info')
      this.#kinds[call.status === 'failed' ? 'fail' : 'ok'].add(this.#rules.spec.repeating?.[f] ?? f);
    if (outcome === 'fail') return;
    if (outcome === 'ok') this.#succeed(call);
    else {
      call.status = 'crashed';
      if (!call.isRead) this.#counts.unknownWrites++;
    }
    const { spec } = this.#rules;
    const { invoke } = call.invocation;
    if (this.#rules.options.independent !== true) this.#requireUniformKeys(invoke['key'], invoke.index);
    if (findInvalidValue(spec, call.f, call.argument, call.result) !== undefined) this.#validate(call);
    if (hasUncheckedResult(spec, call.f, call.argument, call.result)) this.#uncheckedResults.add(call.f);
    if (outcome === 'ok' && call.f === this.#write) this.#noteResult(call);
    if (outcome === 'ok' && !(this.#canBreak && this.#hasEffect)) this.#noteEvidence(call);
  }

  /** An acknowledgement repeats its argument, or is always the same. */
  #noteResult({ f, argument, result }: TrackedCall): void {
    if (sameValue(argument, result)) return;
    this.#firstResult ??= { value: result };
    if (!sameValue(this.#firstResult.value, result))
      this.#unmonitored ??= `the results of ${f} may be previous values, which can't be checked online. If they are not, add --ignore-results (\`ignoreResults\`)`;
  }

  #succeed(call: TrackedCall): void {
    const completion = call.invocation.completion!;
    const pair = this.#pairOf(completion);
    const value = pair === undefined ? completion.value : pair[1];
    const shape = this.#rules.spec.shapes?.[call.f]?.result;
    call.status = 'known';
    call.known = true;
    call.result = shape?.isList === true ? (value ?? []) : value;
    // Fully validate the first write, to detect a history that records versions when the spec doesn't expect them.
    const isFirstWrite = call.isOverwriting && !this.#hasWrite;
    const isOtherKey = pair !== undefined && !sameValue(pair[0], this.#keys.values[call.object]);
    if (isFirstWrite || isOtherKey) this.#validate(call);
    this.#hasWrite ||= isFirstWrite;
    this.#counts.ok++;
    if (call.isRead) this.#counts.reads++;
  }

  #fail(call: TrackedCall): void {
    this.#counts.fail++;
    call.status = 'failed';
    const { error } = call.invocation.completion!;
    if (error === undefined) return;
    const labels = errorLabels(error);
    const checked = this.#findRejection(call.f, call.argument, labels);
    if (checked === undefined) return noteOtherError(this.#otherErrors, call.f, labels);
    this.#rejected.set(checked, (this.#rejected.get(checked) ?? 0) + 1);
    const rejection = {
      f: rejectedName(call.f),
      result: checked,
      known: true,
      isRead: true,
      mayUpdate: false,
      isOverwriting: false,
    };
    Object.assign(call, { status: 'known', ...rejection });
  }

  /** See `evidenceIn`. */
  #noteEvidence(call: TrackedCall): void {
    const { spec, initial } = this.#rules;
    const repeated = spec.repeating?.[call.f];
    const single = repeated === undefined ? call : { ...call, f: repeated, result: [call.result].flat()[0] ?? null };
    if (!this.#hasEffect) this.#noteEffect(call, single);
    if (this.#canBreak) return;
    const before = { completed: isDefaultInitial(spec, initial) ? 0 : 1, needed: Infinity };
    const evidence = this.#evidence.get(call.object) ?? before;
    evidence.needed = Math.min(evidence.needed, spec.minCallsToFail?.(single) ?? 1);
    this.#canBreak = evidence.needed <= ++evidence.completed;
    if (this.#canBreak) this.#evidence.clear();
    else this.#evidence.set(call.object, evidence);
  }

  /** See `hasVisibleEffect`. */
  #noteEffect({ object, invocation }: TrackedCall, call: Call): void {
    const { spec, initial } = this.#rules;
    const seen = this.#unshown.getOrInsert(object, { firstWrite: Infinity, lastResult: -Infinity });
    const isEffective = showsEffect(spec, initial, call);
    if (!isBlind(spec, call)) seen.lastResult = isEffective ? Infinity : invocation.completion!.index;
    else if (isEffective) seen.firstWrite = Math.min(seen.firstWrite, invocation.invoke.index);
    this.#hasEffect = seen.lastResult === Infinity || seen.lastResult > seen.firstWrite;
    if (this.#hasEffect) this.#unshown.clear();
  }

  /**
   * Runs the offline checker on a single call, so that an invalid call gets the same error message online and offline.
   */
  #validate(call: TrackedCall): void {
    checkSuffix(this.#rules, undefined, this.#start, [call], 0);
  }
}
