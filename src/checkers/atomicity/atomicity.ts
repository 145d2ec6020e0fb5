import type { History } from '../../history/history.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { verdictOf } from '../core/verdict.ts';
import { type Analysis, analyze } from './analysis.ts';
import { ANOMALIES } from './classify.ts';
import { anomaliesOf } from './describe.ts';
import { type Experiment, LAST_TRIAL } from './experiment.ts';
import { describeGaps } from './gaps.ts';
import { notesOf } from './notes.ts';
import type { AtomicityOptions } from './options.ts';

export interface AtomicityGuarantee extends Guarantee {
  analyze(history: History): Analysis | undefined;
}

/** The guarantee that each trial of a history ends like some serial trial. It has one anomaly for each cause. */
export function atomicity(operations: readonly string[], options: AtomicityOptions = {}): AtomicityGuarantee {
  const view = (history: History): Analysis | undefined => analyze(history, options);
  const gapsOf = (history: History, analysis: Analysis): readonly string[] => [
    ...((history.observations(LAST_TRIAL)[0]?.value as string[] | undefined) ?? ['the experiments did not finish']),
    ...describeGaps(analysis, operations, options),
  ];
  return {
    name: 'atomicity',
    promise: 'Concurrent and interrupted requests leave the rows and effects of some serial order.',
    evidence: 'white-box',
    anomalies: ANOMALIES,
    isPrefixClosed: true,
    isRequired: true,
    analyze: (history) => history.view(view),
    check(history) {
      const analysis = history.view(view);
      if (analysis === undefined) return verdictOf([], {}, 'the history has no experiments');
      const { trials, compared, causes } = analysis;
      const count = (kind: Experiment['kind']): number =>
        compared.filter(({ trial }) => trial.experiment.kind === kind).length;
      const serialRuns = trials.filter(({ isSerial }) => isSerial).length;
      const exercised = { races: count('race'), interruptions: count('interruption'), serialRuns };
      const [reason] = gapsOf(history, analysis);
      if (causes.length === 0 && reason !== undefined) return { verdict: 'unknown', exercised, reason };
      return verdictOf(anomaliesOf(analysis), exercised, whyVacuous(analysis));
    },
    notes(history) {
      const analysis = history.view(view);
      if (analysis === undefined || history.observations(LAST_TRIAL).length === 0) return [];
      return [...gapsOf(history, analysis), ...notesOf(analysis, operations, options)];
    },
  };
}

/** The details behind the verdict on atomicity, if that is among the guarantees. Its causes are in the order of the anomalies. */
export function analysisOf(guarantees: readonly Guarantee[], history: History): Analysis | undefined {
  return guarantees.find((one): one is AtomicityGuarantee => 'analyze' in one)?.analyze(history);
}

function whyVacuous({ compared, specification, baseline }: Analysis): string | undefined {
  const relevant = compared.filter(({ trial }) => baseline.isCase || trial.experiment.kind === 'race');
  if (relevant.some(({ trial }) => specification.stateOf(trial, trial.experiment, 'minor').rows.length > 0))
    return undefined;
  return baseline.isCase
    ? 'the service no longer makes the calls of this experiment; run the whole test'
    : 'no two requests that change rows or record effects were raced';
}
