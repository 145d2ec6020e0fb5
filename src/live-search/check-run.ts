import type { Guarantee } from '../checkers/guarantee.ts';
import { createMonitor } from '../checkers/online/create-monitor.ts';
import type { Verdict } from '../checkers/verdict.ts';
import { checkClaim, declared } from '../claims/check-claim.ts';
import { type ClaimResult, untestedResult } from '../claims/claim-result.ts';
import type { Claim } from '../claims/vocabulary.ts';
import type { History } from '../history/history.ts';
import type { Ending, LivePlan, LiveRun } from '../live/live-run.ts';
import type { LiveTest } from '../live/live-test.ts';
import { findFault } from '../nemesis/faults/catalogue.ts';
import { RECOVERY } from '../checkers/liveness/recovery.ts';
import { guaranteesOf } from '../service/harness/untested-operations.ts';
import { countOf } from '../text/plain-text.ts';
import { cite, sentence } from '../text/sentence.ts';
import { countErrors, type ErrorCount } from './client-error-counts.ts';
import { type FaultEffect, measureFaultEffects } from './fault-effects.ts';

/** The verdicts on a live run. Plain data. */
export interface LiveVerdict extends ClaimResult {
  /** The faults that were injected, by kind. */
  readonly faults: readonly FaultEffect[];
  /** The most frequent client errors. */
  readonly errors: readonly ErrorCount[];
}

const MAX_ERRORS = 5;

/** The claim of a test, for a run with this ending. */
export function claimOf(test: LiveTest, ending: Ending): Pick<Claim, 'guarantees' | 'operations' | 'observations'> {
  const { operations, observations = {} } = test.workload;
  const guarantees = guaranteesOf(test).map((guarantee) =>
    guarantee.name === RECOVERY.name && ending.type === 'not-recovered' ? failedRecovery(ending.host) : guarantee,
  );
  return { operations, observations, guarantees };
}

/**
 * Checks a run, however it ended. A guarantee holds only if the run was complete, each kind of operation succeeded, and
 * clients noticed a fault. A checker that throws gives `unknown`.
 */
export function checkLiveRun(test: LiveTest, plan: LivePlan, { history: recorded, ending }: LiveRun): LiveVerdict {
  const claim = claimOf(test, ending);
  const history = declared(recorded, claim);
  const faults = measureFaultEffects(history);
  const check = (guarantee: Guarantee): Verdict =>
    ending.type === 'completed' ? guarantee.check(history) : checkIncomplete(guarantee, history, ending);
  const guarantees = claim.guarantees.map((guarantee) => ({
    ...guarantee,
    check: () => orUnknown(() => check(guarantee)),
  }));
  const checked = checkClaim(history, { ...claim, guarantees, tradeoffs: [] });
  const reason = plan.faults.length > 0 || plan.preset !== 'none' ? describeUnnoticed(faults) : undefined;
  const { skippedFaults } = plan.live;
  return {
    ...(reason === undefined ? checked : untestedResult(checked, reason)),
    ...(skippedFaults && { skippedFaults }),
    faults,
    errors: countErrors(history).slice(0, MAX_ERRORS),
  };
}

function describeUnnoticed(faults: readonly FaultEffect[]): string | undefined {
  if (faults.length === 0) return 'no fault was injected; make the run longer, or disable faults explicitly';
  if (faults.some(({ effect }) => effect !== 'none')) return undefined;
  // A correct system gives clients no sign of a wrong clock. That does not excuse other faults without an effect.
  if (faults.every(({ kind }) => findFault(kind)?.group === 'clock')) return undefined;
  return 'clients noticed no fault: errors and latency were the same during faults as between them';
}

const EARLY_ENDS: Readonly<Record<Exclude<Ending['type'], 'completed'>, string>> = {
  stopped: 'the run was stopped',
  'not-recovered': 'a server failed to recover',
  'failed-to-start': 'the test failed to start',
  failed: 'the run failed',
};

/** Without the final operations, a history can show a violation, but not its absence. */
function checkIncomplete(
  guarantee: Guarantee,
  history: History,
  { type }: Exclude<Ending, { type: 'completed' }>,
): Verdict {
  const verdict = guarantee.online === undefined ? guarantee.check(history) : findLastingViolation(guarantee, history);
  if (verdict?.verdict === 'violated') {
    if (guarantee.online !== undefined || guarantee.isPrefixClosed === true) return verdict;
    const reason = `${EARLY_ENDS[type]}, so a suspected violation (${verdict.anomalies[0].kind}) could not be confirmed`;
    return { verdict: 'unknown', exercised: verdict.exercised, reason };
  }
  const reason = `${EARLY_ENDS[type]}; no violation in the ${countOf(history.invocations.length, 'operation')} until then`;
  return { verdict: 'unknown', exercised: verdict?.exercised ?? {}, reason };
}

/** The verdict on a whole history would count a message as lost that the final operations might have delivered. */
function findLastingViolation(guarantee: Guarantee, { operations }: History): Verdict | undefined {
  const monitor = createMonitor(guarantee);
  for (const entry of operations) if (monitor.add(entry) !== undefined) break;
  return monitor.check();
}

function orUnknown(check: () => Verdict): Verdict {
  try {
    return check();
  } catch (error) {
    const reason = `the history could not be checked: ${error instanceof Error ? error.message : String(error)}`;
    return { verdict: 'unknown', exercised: {}, reason };
  }
}

/** `RECOVERY` for a run without final operations, which ended because a host did not become ready. */
function failedRecovery(host: string): Guarantee {
  return {
    ...RECOVERY,
    check(history) {
      const exits = history.observations('exit').filter(({ process }) => process === host);
      const [first] = exits;
      const exited =
        first === undefined
          ? sentence``
          : sentence` It exited ${cite.count(exits.length, 'time')}, first at ${cite.time(first.time)}${cite.entries(first)}.`;
      const anomaly = {
        kind: 'no-recovery',
        headline: sentence`${cite.node(host)} did not recover from the faults.`,
        ...sentence`${cite.node(host)} was not ready again after all faults had ended.${exited}`,
      };
      return { verdict: 'violated', exercised: {}, anomalies: [anomaly] };
    },
  };
}
