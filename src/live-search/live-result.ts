import type { VerdictKind } from '../checkers/verdict.ts';
import type { ExpectedVerdict } from '../claims/expected-verdict.ts';
import { partialScore, type Score, scoreRuns } from '../claims/scorecard.ts';
import { liveKindOf } from '../live/fault-kinds.ts';
import { whyIncomplete } from '../search/campaign/summary.ts';
import type { Ending } from '../live/live-run.ts';
import type { LiveVerdict } from './check-run.ts';

/** The result of one live run. Paths are relative to the working directory if the given directory was. */
export interface LiveRunResult extends LiveVerdict {
  readonly seed: number;
  readonly ending: Ending;
  /** The first sentence of the page; null without a violation. */
  readonly headline: string | null;
  /** The folder with `case.json`, `history.jsonl`, `logs` and the page; null if nothing could be written, or a later pass has replaced this one. */
  readonly directory: string | null;
  readonly caseFile: string | null;
  readonly page: string | null;
  /** The command that runs the same plan again. */
  readonly reproduce: string;
}

/** The result of `runLiveTest`, and the output of `capcheck live --json` and of `replay --json` for a live case. */
export interface LiveResult {
  /** The name of the test. */
  readonly test: string;
  readonly setting: string;
  /** The worst verdict of all runs, in the order violated, unknown, holds, vacuous. */
  readonly verdict: VerdictKind;
  /** The test's `expect`. */
  readonly expected: ExpectedVerdict | null;
  /** The name of the scenario, `none` without faults, or `live`. */
  readonly faults: string;
  /** Whether the user ended it early. */
  readonly interrupted: boolean;
  /** The number of runs that were planned. */
  readonly planned: number;
  readonly runs: readonly LiveRunResult[];
}

/** The message of a run that the test itself kept from finishing; undefined for any other run. */
export function problemOf({ ending }: Pick<LiveRunResult, 'ending'>): string | undefined {
  return ending.type === 'failed' || ending.type === 'failed-to-start' ? ending.message : undefined;
}

/** Why the runs do not prove that anything holds; undefined if none is missing. */
export function whyUnfinished({ interrupted, planned, runs }: LiveResult): string | undefined {
  const ended = interrupted && runs.length < planned ? 'interrupted' : 'complete';
  return whyIncomplete({ ended, planned, finished: runs.length, broken: 0 });
}

/** The combined results of all runs. */
export function scoreOf(result: LiveResult): Score {
  const runs = result.runs.map((run) => ({
    seed: run.seed,
    claimResult: run,
    faults: run.faults.map(({ kind }) => liveKindOf(kind) ?? kind),
  }));
  return partialScore(scoreRuns(runs), whyUnfinished(result));
}
