import { mkdirSync } from 'node:fs';
import { describeUncalled } from '../../checkers/core/claims/claim-result.ts';
import { completeRequest, DEFAULT_OPERATIONS } from '../../definition/plan.ts';
import type { System } from '../../definition/systems/system.ts';
import { replayCommand } from '../../report/reporters/text/reproduce.ts';
import { EXIT_INTERRUPTED, type Terminal } from '../../report/terminal.ts';
import { type Catalog, selectSystems } from '../../runners/catalog.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { chooseWorkers } from '../../search/engine/choose-engine.ts';
import { tuneV8 } from '../../search/engine/engine.ts';
import { recall } from '../../search/recall/recall.ts';
import type { RecallOutcome, RecallTask } from '../../search/recall/recall-task.ts';
import { MICROS_PER_SECOND } from '../../support/units.ts';
import { UsageError } from '../../support/usage-error.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';
import { composeRecall, keepRecallCases, type RecallDocument } from '../recall/recall-document.ts';
import { formatRecall, formatRecallPage } from '../recall/recall-text.ts';

const SHRINK_BUDGET = 2000;

type Defaulted = 'ranges' | 'rangeSize' | 'sample' | 'ops' | 'clean';

export const RECALL: CommandDefinition<Defaulted> = {
  description:
    'Runs every variant of the given systems (default: all) over several seed ranges until it violates its expected ' +
    'guarantee, and runs the correct systems for comparison. Also reports the detections per 100 runs, and which ' +
    'bugs the black-box guarantees find alone. Exits with 1 if a variant is missed or a correct system fails.',
  argument: ['[system...]', 'system names (see `capcheck list`)'],
  options: [
    'ranges',
    'rangeSize',
    'sample',
    'ops',
    'clean',
    'shrink',
    'blackBox',
    'cases',
    'workers',
    'markdown',
    'json',
    'module',
  ],
  defaults: { ranges: '3', rangeSize: '300', sample: '100', ops: String(DEFAULT_OPERATIONS), clean: '100' },
  examples: ['capcheck recall SYSTEM --ranges 1'],
  run: recallAll,
};

async function recallAll({ args, flags, load, terminal }: CommandInput<Defaulted>): Promise<number> {
  tuneV8();
  const catalog = await load();
  const systems = selectSystems(catalog, args);
  const effort: RecallDocument['effort'] = {
    ranges: flags.ranges,
    seeds: flags.rangeSize,
    sample: flags.sample,
    operations: flags.ops,
    cleanSeeds: flags.clean,
    shrinkBudget: flags.shrink === false ? 0 : SHRINK_BUDGET,
    blackBox: flags.blackBox !== false,
    workers: chooseWorkers(flags),
  };
  if (flags.cases !== undefined && effort.shrinkBudget === 0)
    throw new UsageError('--cases saves shrunk cases and cannot be used with --no-shrink.');
  if (flags.cases !== undefined) mkdirSync(flags.cases, { recursive: true });
  const document = await runRecall(systems, catalog, effort, terminal, flags.cases);
  const isInterrupted = document.verdict === 'interrupted';
  if (flags.markdown !== undefined && !isInterrupted) writeAtomically(flags.markdown, formatRecallPage(document));
  terminal.out(flags.json === true ? `${JSON.stringify(document, undefined, 2)}\n` : formatRecall(document));
  if (isInterrupted) return EXIT_INTERRUPTED;
  return document.verdict === 'found' ? 0 : 1;
}

async function runRecall(
  systems: readonly System[],
  catalog: Catalog,
  effort: RecallDocument['effort'],
  terminal: Terminal,
  folder: string | undefined,
): Promise<RecallDocument> {
  const onDone = (task: RecallTask, outcome: RecallOutcome): void => {
    const line = describeDone(catalog, task, outcome);
    if (line !== undefined) terminal.err(`${line}\n`);
  };
  const found = await recall(systems, { ...effort, modules: catalog.modules, signal: terminal.signal, onDone });
  if (folder === undefined || found.isInterrupted) return composeRecall(codeVersion(catalog), found, effort);
  terminal.err(`replaying the shrunk cases in ${folder}\n`);
  const cases = await keepRecallCases(systems, found, folder, effort.workers);
  return composeRecall(codeVersion(catalog), found, effort, cases);
}

/** Progress line for a finished task; undefined for runs of a correct system without violation. */
function describeDone(catalog: Catalog, task: RecallTask, outcome: RecallOutcome): string | undefined {
  const setting = 'detect' in task ? task.detect : task.clean;
  const reproduce = (seed: number): string =>
    `\n  reproduce: ${replayCommand(catalog, completeRequest({ ...setting, seed }))}`;
  if ('detect' in task && 'detection' in outcome) {
    const { seed, seedsRun, cpuMicros, uncalledOverrides } = outcome.detection;
    const { system, variant, guarantee } = task.detect;
    const took = `${(cpuMicros / MICROS_PER_SECOND).toFixed(1)} CPU s`;
    if (uncalledOverrides) return `${system}/${variant}: MISSED, ${describeUncalled(uncalledOverrides)}`;
    if (seed === null)
      return `${system}/${variant}: MISSED, ${guarantee} was not violated in ${seedsRun} seeds, ${took}`;
    return `${system}/${variant}: ${guarantee} violated at seed ${seed}, ${took}${reproduce(seed)}`;
  }
  if (!('clean' in task) || !('cleanRuns' in outcome) || outcome.cleanRuns.violatedSeeds.length === 0) return undefined;
  const { system, preset } = task.clean;
  const { violatedSeeds } = outcome.cleanRuns;
  return `${system} under ${preset}: VIOLATED without an injected bug, seeds ${violatedSeeds.join(', ')}${violatedSeeds.map(reproduce).join('')}`;
}
