import { describeUncalled } from '../../checkers/core/claims/claim-result.ts';
import type { Catalogue } from '../../definition/catalogue.ts';
import { completeRequest } from '../../definition/plan.ts';
import type { System } from '../../definition/systems/system.ts';
import { replayCommand } from '../../report/reporters/text/reproduce.ts';
import type { Terminal } from '../../report/terminal.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { recall } from '../../search/recall/recall.ts';
import type { RecallOutcome, RecallTask } from '../../search/recall/recall-task.ts';
import { MICROS_PER_SECOND } from '../../support/units.ts';
import { composeRecall, keepRecallCases, type RecallDocument } from './recall-document.ts';

/** Searches for each injected bug, and prints the progress. With `folder`, saves the shrunk cases there. */
export async function runRecall(
  systems: readonly System[],
  catalogue: Catalogue,
  effort: RecallDocument['effort'],
  terminal: Terminal,
  folder: string | undefined,
): Promise<RecallDocument> {
  const onDone = (task: RecallTask, outcome: RecallOutcome): void => {
    const line = describeDone(catalogue, task, outcome);
    if (line !== undefined) terminal.err(`${line}\n`);
  };
  const found = await recall(systems, { ...effort, modules: catalogue.modules, signal: terminal.signal, onDone });
  if (folder === undefined || found.isInterrupted) return composeRecall(codeVersion(catalogue), found, effort);
  terminal.err(`replaying the shrunk cases in ${folder}\n`);
  const cases = await keepRecallCases(systems, found, folder, effort.workers);
  return composeRecall(codeVersion(catalogue), found, effort, cases);
}

/** Progress line for a finished task; undefined for runs of a correct system without violation. */
function describeDone(catalogue: Catalogue, task: RecallTask, outcome: RecallOutcome): string | undefined {
  const setting = 'detect' in task ? task.detect : task.clean;
  const reproduce = (seed: number): string =>
    `\n  reproduce: ${replayCommand(catalogue, completeRequest({ ...setting, seed }))}`;
  if ('detect' in task && outcome.detection) {
    const { seed, seedsRun, cpuMicros, uncalledOverrides } = outcome.detection;
    const { system, variant, guarantee } = task.detect;
    const took = `${(cpuMicros / MICROS_PER_SECOND).toFixed(1)} CPU s`;
    if (uncalledOverrides) return `${system}/${variant}: MISSED, ${describeUncalled(uncalledOverrides)}`;
    if (seed === null)
      return `${system}/${variant}: MISSED, ${guarantee} was not violated in ${seedsRun} seeds, ${took}`;
    return `${system}/${variant}: ${guarantee} violated at seed ${seed}, ${took}${reproduce(seed)}`;
  }
  const { system, preset } = setting;
  const { violatedSeeds } = outcome.cleanRuns!;
  if (violatedSeeds.length === 0) return undefined;
  return `${system} under ${preset}: VIOLATED without an injected bug, seeds ${violatedSeeds.join(', ')}${violatedSeeds.map(reproduce).join('')}`;
}
