import { describeUnexpected } from '../claims/expected-verdict.ts';
import { reportToGithub } from '../reporters/github.ts';
import { reportAsJunit } from '../reporters/junit.ts';
import type { ReporterName } from '../reporters/reporter.ts';
import { violationsOf } from '../search/campaign/failure-groups.ts';
import type { CiSummary, ReportedGroup } from '../search/campaign/summary.ts';
import { type LiveResult, scoreOf, whyUnfinished } from './live-result.ts';
import { formatLiveResult } from './live-text.ts';

/** The formats of a live result, by the names of `--reporter`. */
export const LIVE_REPORTERS: Readonly<Record<ReporterName, (result: LiveResult, isVerbose?: boolean) => string>> = {
  console: formatLiveResult,
  json: (result) => `${JSON.stringify(result, undefined, 2)}\n`,
  junit: (result) => reportAsJunit(summaryOf(result)),
  github: (result) => reportToGithub(summaryOf(result)),
};

function summaryOf(result: LiveResult): CiSummary {
  const { test, setting: name, faults, verdict, expected, planned, runs } = result;
  const subject = { system: test, variant: name === 'default' ? null : name, pastContract: null };
  const preset = faults === 'live' ? 'live faults' : faults;
  const score = scoreOf(result);
  const failing = runs.filter((run) => run.verdict === 'violated');
  const failures = failing.map(({ seed, caseFile, reproduce, ...claimResult }) => {
    return { seed, caseFile, reproduce, guarantees: violationsOf({ claimResult }).map(({ guarantee }) => guarantee) };
  });
  const groups = failing.flatMap(({ seed, caseFile, reproduce, ...claimResult }) =>
    violationsOf({ claimResult }).map(({ guarantee, anomaly: { kind, message } }): ReportedGroup => {
      const signature = { ...subject, guarantee, anomaly: kind, faults: [] };
      return {
        signature,
        runs: 1,
        fastest: { ...subject, preset, seed },
        necessary: null,
        message,
        caseFile,
        reproduce,
      };
    }),
  );
  const setting = { ...subject, preset, operations: score.availabilityCost.operations };
  const seeds = { first: runs[0]?.seed ?? 0, last: runs.at(-1)?.seed ?? 0 };
  const settings = [{ setting, seeds, score, marks: [], failures }];
  const incomplete = whyUnfinished(result) ?? null;
  const unexpected = [describeUnexpected(expected, verdict) ?? []].flat();
  return {
    verdict,
    incomplete,
    unexpected,
    planned,
    finished: runs.length,
    settings,
    failures: groups,
    broken: [],
    canary: null,
  };
}
