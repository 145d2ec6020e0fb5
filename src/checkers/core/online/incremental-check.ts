import type { History, Invocation } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import type { Verdict, Violated } from '../verdict.ts';

/** A version of a check that consumes a history one entry at a time. */
export interface OnlineCheck {
  /** The data that the check keeps in memory, as a noun phrase. */
  readonly keeps: string;
  readonly start: () => IncrementalCheck;
  /** Set if `foldEntries` produces the same result as `check`, so that files need not be loaded into memory. */
  readonly isExact?: boolean;
}

/** The state of a check of one history. */
export interface IncrementalCheck {
  /**
   * Processes the next invocation. While the call is pending, `completion` may be undefined and `outcome` may be
   * `info`.
   * @returns a callback to run when the call completes, if the check needs one
   */
  invoke(call: Invocation): (() => void) | undefined;
  /** Processes the next entry from a server or the nemesis. */
  observe?(entry: Operation): void;
  /**
   * Returns a violation only if it will stand no matter how the history continues.
   * @param isThorough whether to check everything seen so far. If false, expensive work may be postponed.
   */
  violation(isThorough: boolean): Violated | undefined;
  /**
   * Returns the verdict once the history is complete.
   * @param hasFinalMarks whether any read of another key was marked `final?`
   */
  end(hasFinalMarks?: boolean): Verdict;
  /** Releases entries before an index, if they were kept only for explanations. */
  forget?(before: number): void;
  /** Set if the check is keeping more in memory than usual. Explains why. */
  readonly warning?: string | undefined;
}

const BATCH_ENTRIES = 256;

/** A pending call, with the completion callback that `IncrementalCheck.invoke` returned. */
export interface OpenCall {
  readonly call: { -readonly [Field in keyof Invocation]: Invocation[Field] };
  complete: (() => void) | undefined;
}

/** The part of a check that {@link foldEntries} uses. */
interface Folded<Result> extends Pick<IncrementalCheck, 'invoke' | 'observe'> {
  end(): Result;
}

/** Several checks of the same entries. */
export function together(checks: readonly IncrementalCheck[]): Folded<readonly Verdict[]> {
  return {
    invoke(call) {
      const callbacks = checks.map((check) => check.invoke(call));
      return () => callbacks.forEach((complete) => complete?.());
    },
    observe: (entry) => checks.forEach((check) => check.observe?.(entry)),
    end: () => checks.map((check) => check.end()),
  };
}

/**
 * Runs an incremental check over a valid history. Entries are buffered until all earlier calls have completed, so the
 * check knows each outcome at invocation time, and finds every anomaly instead of only the first.
 */
export function foldEntries<Result>(check: Folded<Result>): { add(entry: Operation): void; end(): Result } {
  const calls = new Map<unknown, OpenCall>();
  const waiting: { readonly entry: Operation; readonly open: OpenCall | undefined }[] = [];
  const passWaiting = (isEnd: boolean): void => {
    let passed = 0;
    for (const { entry, open } of waiting) {
      if (open === undefined) check.observe?.(entry);
      else if (entry.type !== 'invoke') {
        open.complete?.();
        open.complete = undefined;
      } else if (isEnd || open.call.completion !== undefined) open.complete = check.invoke(open.call);
      else break;
      passed++;
    }
    if (passed > 0) waiting.splice(0, passed);
  };
  return {
    add(entry) {
      const { process, type } = entry;
      if (typeof process === 'number' && type === 'invoke')
        calls.set(process, { call: { invoke: entry, completion: undefined, outcome: 'info' }, complete: undefined });
      const open = calls.get(process);
      if (open !== undefined && type !== 'invoke') [open.call.completion, open.call.outcome] = [entry, type];
      if (waiting.push({ entry, open }) % BATCH_ENTRIES === 0) passWaiting(false);
    },
    end() {
      passWaiting(true);
      return check.end();
    },
  };
}

/** Derives a guarantee's `check` and `online` from an incremental check. */
export function checkedOnline(
  keeps: string,
  start: () => IncrementalCheck,
): { readonly online: OnlineCheck; readonly check: (history: History) => Verdict } {
  const check = ({ operations }: History): Verdict => {
    const fold = foldEntries(start());
    for (const entry of operations) fold.add(entry);
    return fold.end();
  };
  return { online: { keeps, start, isExact: true }, check };
}

/** Wraps a check, replacing some methods. `annotate` is applied to the verdicts of the other methods. */
export function overriding(
  check: IncrementalCheck,
  methods: Pick<IncrementalCheck, 'invoke'> & Partial<IncrementalCheck>,
  annotate = (verdict: Verdict): Verdict => verdict,
): IncrementalCheck {
  return {
    observe: (entry) => check.observe?.(entry),
    violation(isThorough) {
      const verdict = check.violation(isThorough);
      return verdict && ifViolated(annotate(verdict));
    },
    end: (hasFinalMarks) => annotate(check.end(hasFinalMarks)),
    forget: (before) => check.forget?.(before),
    get warning() {
      return check.warning;
    },
    ...methods,
  };
}

/** The verdict if it is a violation. */
export function ifViolated(verdict: Verdict): Violated | undefined {
  return verdict.verdict === 'violated' ? verdict : undefined;
}
