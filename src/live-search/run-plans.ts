import { overallVerdict } from '../checkers/verdict.ts';
import { faultsName } from '../claims/faults-name.ts';
import type { LivePlan } from '../live/live-run.ts';
import type { SeedRange } from '../search/setting.ts';
import { guaranteesOf } from '../service/harness/untested-operations.ts';
import { countOf, durationText } from '../text/plain-text.ts';
import { MICROS_PER_SECOND } from '../units.ts';
import { type Attempt, attempt, type LiveSession } from './attempt.ts';
import { type LiveResult, type LiveRunResult, problemOf } from './live-result.ts';
import { titleOf } from './open-test.ts';

/** Longer runs stop at the first violation. Shorter ones finish, since their final reads show how much was lost. */
const LONG_RUN_MICROS = 60 * MICROS_PER_SECOND;

const REMOVED = { directory: null, caseFile: null, page: null };

/** Runs the plan of each seed, until a run violates a guarantee or the test itself fails. */
export async function runSeeds(
  session: LiveSession,
  { first, last }: SeedRange,
  planOf: (seed: number) => LivePlan,
  onAttempt?: (attempt: Attempt) => void,
): Promise<LiveResult> {
  const runs: LiveRunResult[] = [];
  for (let seed = first; seed <= last && session.signal?.aborted !== true; seed++) {
    const plan = planOf(seed);
    session.onProgress?.(`${titleOf(plan.system, plan.live.setting)}, seed ${seed}: ${describePlan(plan)}`);
    const isLong = plan.live.durationMicros > LONG_RUN_MICROS;
    const made = await attempt(session, plan, isLong ? guaranteesOf(session.test) : []);
    runs.push(made.result);
    onAttempt?.(made);
    if (made.result.verdict === 'violated' || problemOf(made.result) !== undefined) break;
    if (first < last) session.onProgress?.(`seed ${seed}: ${made.result.verdict}`);
  }
  return resultOf(session, planOf(first), last - first + 1, runs);
}

/** Runs one plan several times, since the same faults do not always cause the same failure. */
export async function repeatPlan(session: LiveSession, plan: LivePlan, attempts: number): Promise<LiveResult> {
  const runs: LiveRunResult[] = [];
  while (runs.length < attempts && session.signal?.aborted !== true) {
    const name = `attempt ${runs.length + 1} of ${attempts}`;
    session.onProgress?.(`${name}: ${describePlan(plan)}`);
    const { result } = await attempt(session, plan, guaranteesOf(session.test));
    runs.push(result);
    if (problemOf(result) !== undefined) break;
    session.onProgress?.(`${name}: ${result.verdict}`);
  }
  return resultOf(session, plan, attempts, runs);
}

/** Such as `7 faults in 25 s`. */
export function describePlan({ faults, live }: LivePlan): string {
  return `${countOf(faults.length, 'fault')} in ${durationText(live.durationMicros)}`;
}

function resultOf(
  { test, signal }: LiveSession,
  plan: LivePlan,
  planned: number,
  runs: readonly LiveRunResult[],
): LiveResult {
  const interrupted = signal?.aborted === true;
  const verdicts = runs.map(({ verdict }) => verdict);
  const lastPass = runs.findLast(({ verdict }) => verdict === 'holds');
  return {
    test: test.name,
    setting: test.setting,
    verdict: overallVerdict(interrupted && runs.length < planned ? [...verdicts, 'unknown'] : verdicts),
    expected: test.expect ?? null,
    faults: faultsName(plan),
    interrupted,
    planned,
    runs: runs.map((run) => (run.verdict === 'holds' && run !== lastPass ? { ...run, ...REMOVED } : run)),
  };
}
