import { mkdirSync } from 'node:fs';
import type { RecallDocument } from '../../actions/recall/recall-document.ts';
import { formatRecall, formatRecallPage } from '../../actions/recall/recall-text.ts';
import { runRecall } from '../../actions/recall/run-recall.ts';
import { selectSystems } from '../../definition/catalogue.ts';
import { DEFAULT_OPERATIONS } from '../../definition/plan.ts';
import { EXIT_INTERRUPTED } from '../../report/terminal.ts';
import { chooseWorkers } from '../../search/executors/choose-executor.ts';
import { UsageError } from '../../support/errors.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';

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
  const catalogue = await load();
  const systems = selectSystems(catalogue, args);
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
  const document = await runRecall(systems, catalogue, effort, terminal, flags.cases);
  const isInterrupted = document.verdict === 'interrupted';
  if (flags.markdown !== undefined && !isInterrupted) writeAtomically(flags.markdown, formatRecallPage(document));
  terminal.out(flags.json === true ? `${JSON.stringify(document, undefined, 2)}\n` : formatRecall(document));
  if (isInterrupted) return EXIT_INTERRUPTED;
  return document.verdict === 'found' ? 0 : 1;
}
