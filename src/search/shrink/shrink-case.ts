import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import type { Plan } from '../../definition/plan.ts';
import { isExact } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { deadlineIn, hasPassed } from '../../support/deadline.ts';
import { isOwnFile, keepCopy, writeOwnFile } from '../../support/own-files.ts';
import { writingTo } from '../../support/write-atomically.ts';
import { writeCase } from '../cases/case-file.ts';
import { codeVersion } from '../cases/code-version.ts';
import { markUnreplayable } from '../cases/confirm-failure.ts';
import type { OpenedCase } from '../cases/recorded-case.ts';
import { saveRun } from '../cases/saved-run.ts';
import { chooseProber, type ExecutorOptions } from '../executors/choose-executor.ts';
import type { CheckedRun } from '../plans/check-run.ts';
import { runPlan } from '../plans/run-plan.ts';
import { repeatingProber, type RepeatOptions } from './prober.ts';
import { planKey, type ShrinkOptions, shrinkPlan, type ShrinkProgress } from './shrink-plan.ts';
import { type Shrunk, type ShrunkFrom, shrunkFrom } from './shrunk-from.ts';
import { findAnomaly, type Signature, signatureOf } from './signature.ts';

/** The default of `maxTime` for runs that take real time. */
const REAL_TIME_MILLIS = 600_000;
/**
 * The search stops early enough to leave time for this many runs, because the shrunk plan must still be rerun with
 * tracing.
 */
const RESERVED_RUNS = 3;

/** Options of `shrinkCase`. */
export interface ShrinkCaseOptions extends Pick<ExecutorOptions, 'workers'>, Pick<ShrinkOptions, 'firstRun'> {
  readonly signature: Signature;
  /** Path of the smaller case. */
  readonly caseFile: string;
  readonly maxRuns: number;
  /** Real time, in milliseconds. */
  readonly maxTime?: number;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: ShrinkProgress) => void;
  /** Required for runs in real time: the number of attempts for each plan, and the folder in which they are saved. */
  readonly repeat?: Pick<RepeatOptions, 'attempts' | 'directory' | 'onStart' | 'onAttempt'>;
}

/** The run of a shrunk plan, with the record of its search. */
export interface ShrunkRun extends CheckedRun {
  readonly shrunk: ShrunkFrom;
}

/**
 * Searches for a smaller failing plan, and keeps the smallest case so far in `caseFile`. If runs are deterministic, an
 * interrupted search resumes from its journal. Returns undefined if the original or the shrunk plan does not fail when
 * rerun.
 */
export async function shrinkCase(
  { system, catalogue, recorded: { plan } }: OpenedCase,
  options: ShrinkCaseOptions,
): Promise<ShrunkRun | undefined> {
  const { signature, caseFile, repeat, firstRun } = options;
  const { maxTime = isExact(system) ? undefined : REAL_TIME_MILLIS, maxRuns: budget } = options;
  // `AbortSignal.any` does not keep a timeout from being collected, so it must stay referenced until the end.
  const timeout = maxTime === undefined ? undefined : AbortSignal.timeout(maxTime);
  const startedAt = Date.now();
  const deadline = deadlineIn(maxTime);
  const early = new AbortController();
  const signal = AbortSignal.any([options.signal, early.signal, ...(timeout ? [timeout] : [])]);
  /** For non-repeatable runs: the failing run of the smallest plan so far. */
  let failing: CheckedRun | undefined;
  const save = async (found: Shrunk): Promise<ShrunkRun | undefined> => {
    const seen = failing && signatureOf(failing.result.claimResult, system, null, signature.guarantee);
    const smallest = failing
      ? { ...failing, shrunk: shrunkFrom(plan, found, seen ?? signature) }
      : await traceShrunk(system, plan, found, signature);
    if (smallest !== undefined) await saveRun(system, caseFile, smallest, smallest.shrunk);
    return smallest;
  };
  const journal = isExact(system)
    ? new ShrinkJournal(`${caseFile.replace(/\.json$/, '')}.journal`, plan, signature, codeVersion(system))
    : undefined;
  const prober = isExact(system)
    ? chooseProber(catalogue, system, options)
    : repeatingProber(system, {
        ...repeat!,
        signal,
        onAttempt(checked, attempt, isFailing) {
          repeat!.onAttempt(checked, attempt, isFailing);
          if (isFailing) failing = checked;
        },
      });
  try {
    const shrunk = await shrinkPlan(system, plan, {
      signature,
      budget,
      prober,
      signal,
      firstRun,
      ...(journal && { failures: journal.failures, onFailure: (key) => journal.add(key) }),
      async onDecision(progress, isSmaller) {
        options.onProgress(progress);
        const runMillis = ((Date.now() - startedAt) * prober.workers) / (progress.runs + 1);
        if (isExact(system) && hasPassed(deadline - RESERVED_RUNS * runMillis)) early.abort();
        if (!isSmaller) return;
        const soFar = { ...progress, end: 'interrupted' } as const;
        if (!isExact(system)) return void (await save(soFar));
        // Save only the plan for now, because a full recording would cost another run.
        const how = shrunkFrom(plan, soFar, signature);
        writeCase(caseFile, { format: 'capcheck-case/1', plan: progress.plan, expected: signature, shrunk: how });
      },
    });
    if (shrunk === undefined || shrunk.end === 'minimal') journal?.remove();
    const isOutOfTime =
      shrunk?.end === 'interrupted' && (early.signal.aborted || timeout?.aborted === true) && !options.signal.aborted;
    return shrunk && (await save(isOutOfTime ? { ...shrunk, end: 'budget' } : shrunk));
  } finally {
    await prober.close();
  }
}

/** The default path of the case to which a case shrinks. */
export function shrunkFile(caseFile: string): string {
  return `${caseFile.replace(/(\.case|\.shrunk)?\.json$/, '')}.shrunk.json`;
}

/**
 * Reruns the shrunk plan with tracing for its report, and checks that the run is repeatable. Returns undefined if the
 * rerun doesn't show the anomaly.
 */
export async function traceShrunk(
  system: System,
  original: Plan,
  found: Shrunk,
  signature: Signature,
): Promise<ShrunkRun | undefined> {
  const checked = await runPlan(system, found.plan, { trace: true });
  if (findAnomaly(checked.result.claimResult, signature) === undefined) return undefined;
  const confirmed = checked.run.digest === found.digest ? checked : markUnreplayable(checked, 'had a different digest');
  return { ...confirmed, shrunk: shrunkFrom(original, found, signature) };
}

/**
 * A file that lists the plans which did not reproduce the anomaly, one per line. That is enough to resume an
 * interrupted shrink, because all other decisions follow from it. An incomplete last line is ignored.
 */
export class ShrinkJournal {
  readonly failures: ReadonlySet<string>;
  readonly #path: string;

  /** Loads the existing journal if it is from the same search and code version. Otherwise sets it aside. */
  constructor(path: string, plan: Plan, signature: Signature, codeVersion: string) {
    const header = JSON.stringify({
      format: 'capcheck-shrink-journal/1',
      codeVersion,
      plan: planKey(plan),
      signature,
    });
    const [first, ...lines] = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
    if (first !== header && lines.length > 0 && isOwnFile(path, 'journal')) keepCopy(path);
    this.#path = path;
    this.failures = new Set(first === header ? lines : []);
    writeOwnFile(path, 'journal', [header, ...this.failures, ''].join('\n'));
  }

  add(key: string): void {
    writingTo(this.#path, () => appendFileSync(this.#path, `${key}\n`));
  }

  remove(): void {
    rmSync(this.#path, { force: true });
  }
}
