// Differences that are real, but that provably lose nothing. They are shown, and fail a test only on request.
import type { Difference } from './differences.ts';
import { isVagueRefusal } from './exceptions.ts';
import type { TrialOutcome } from './outcome.ts';
import type { Trial } from './trial.ts';

/** See `Specification`. */
interface SerialRuns {
  isWrite(operation: string): boolean;
  outcomeOf(trial: Trial): TrialOutcome;
}

export interface Warning {
  readonly name: string;
  /** What the user can do about it. */
  readonly advice: string;
}

/**
 * Returns a warning if the only differences of a race are writes that got 400 or 422. Their clients know that they
 * failed, and everything else matches a serial order in which they did not succeed.
 *
 * No other difference qualifies, since only the user knows what data means: any effect may be a payout, any counter a
 * balance, and any reply with 200 an acknowledgement.
 */
export function warningFor(trial: Trial, differences: readonly Difference[], runs: SerialRuns): Warning | undefined {
  const replies = [...runs.outcomeOf(trial).replies];
  const losers = differences.flatMap(({ damage, actual }) => {
    const [reply] = replies.find(([, { change }]) => change === actual?.change) ?? [];
    return damage === 'refusal' && isVagueRefusal(reply!) && runs.isWrite(reply!.operation) ? [reply!] : [];
  });
  if (trial.experiment.kind !== 'race' || losers.length < differences.length) return undefined;
  const { operation, status } = losers[0]!;
  return {
    name: 'a reply may be a refusal',
    advice: `If this reply tells the client to try again, send ${operation} with { refusals: { ${status}: 'conflict' } }.`,
  };
}
