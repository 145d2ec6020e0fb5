import { type Guarantee, WARNING } from '../../../checkers/core/guarantee.ts';
import { verdictOf } from '../../../checkers/core/verdict.ts';
import type { History } from '../../../history/history.ts';
import type { Accepted } from './accept.ts';
import { analyze, type TestAnalysis } from './analysis.ts';
import { ANOMALIES } from './anomalies.ts';
import { anomaliesOf, describeWarnings } from './describe.ts';
import type { Experiment } from './experiment.ts';
import { describeGaps, whyNothingTested } from './gaps.ts';
import { analysisNotes } from './notes.ts';

export interface AtomicityGuarantee extends Guarantee {
  readonly accepted: Accepted;
  analyze(history: History): TestAnalysis | undefined;
}

/** Guarantees that every trial's outcome matches some serial order. Reports one anomaly per cause. */
export function atomicity(accepted: Accepted): AtomicityGuarantee {
  const view = (history: History): TestAnalysis | undefined => analyze(history, accepted);
  return {
    name: 'atomicity',
    promise:
      'Concurrent and interrupted requests and jobs produce the same replies, rows and effects as some serial order.',
    evidence: 'white-box',
    anomalies: ANOMALIES,
    isPrefixClosed: true,
    isRequired: true,
    accepted,
    analyze: (history) => history.view(view),
    check(history) {
      const analysis = history.view(view);
      if (analysis === undefined) return { verdict: 'unknown', exercised: {}, reason: 'the experiments did not start' };
      const { copies, compared, causes } = analysis;
      const count = (kind: Experiment['kind']): number =>
        compared.filter(({ trial }) => trial.experiment.kind === kind).length;
      const serialRuns = copies
        .flatMap(({ trials }) => [...trials.keys()])
        .filter(({ wasPreempted, isInterleaved }) => !wasPreempted && !isInterleaved).length;
      const exercised = { races: count('race'), interruptions: count('interruption'), serialRuns };
      const [reason] = describeGaps(analysis);
      if (causes.length === 0 && reason !== undefined) return { verdict: 'unknown', exercised, reason };
      return verdictOf(anomaliesOf(analysis), exercised, whyNothingTested(analysis));
    },
    notes(history) {
      const analysis = history.view(view);
      if (analysis === undefined) return [];
      return [
        ...describeWarnings(analysis).map((text) => WARNING + text),
        ...describeGaps(analysis),
        ...analysisNotes(analysis),
      ];
    },
  };
}

/** The analysis behind the atomicity verdict, if there is one. Its causes are in the same order as the anomalies. */
export function analysisOf(guarantees: readonly Guarantee[], history: History): TestAnalysis | undefined {
  return atomicityAmong(guarantees)?.analyze(history);
}

export function atomicityAmong(guarantees: readonly Guarantee[]): AtomicityGuarantee | undefined {
  return guarantees.find((one): one is AtomicityGuarantee => 'analyze' in one);
}
