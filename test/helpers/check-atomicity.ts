import type { History } from '../../src/history/history.ts';
import type { Accepted } from '../../src/services/atomicity/checker/accept.ts';
import { atomicity } from '../../src/services/atomicity/checker/atomicity.ts';
import { nameExperiment } from '../../src/services/atomicity/checker/experiment.ts';

/** Returns the verdict with its notes, and one line for each cause, such as `move + rename: lost-update`. */
export function checkAtomicity(history: History, accepted: Accepted = { accept: [] }) {
  const guarantee = atomicity(accepted);
  const { causes, warnings } = guarantee.analyze(history)!;
  return {
    ...guarantee.check(history),
    findings: causes.map(([first]) => `${nameExperiment(first!.trial.experiment)}: ${first!.diagnosis.kind}`),
    severities: causes.map(([first]) => first!.severity),
    warnings: [...new Set(warnings.map(({ warning }) => warning!.name))],
    notes: guarantee.notes!(history).join('\n'),
  };
}
