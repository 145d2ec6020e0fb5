// The worker: runs one job at a time. The page cancels a job by terminating the worker.
import { systems } from 'capcheck/systems';
import { describeHalves } from '../../src/checkers/core/claims/halves.ts';
import { isolationLevels } from '../../src/checkers/isolation/level.ts';
import { specNames } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { EXTERNAL_CONSISTENCY } from '../../src/checkers/timestamps/external-consistency.ts';
import { DEFAULT_OPERATIONS } from '../../src/definition/plan.ts';
import { listSettings } from '../../src/definition/systems/designs.ts';
import { incidentsOf, supportedPresets } from '../../src/definition/systems/look-up.ts';
import type { System } from '../../src/definition/systems/system.ts';
import type { Answer, Described, Job, JobProgress, SystemChoice, WorkerMessage } from '../messages.ts';
import { checkFile } from './check.ts';
import { conductExperiment } from './experiment.ts';
import { historyFields } from './fields.ts';
import { runOnce, searchSeeds } from './run.ts';

function send(message: WorkerMessage): void {
  postMessage(message, {});
}

async function perform(job: Job): Promise<Answer> {
  const report = (progress: JobProgress): void => send({ kind: 'progress', progress });
  if (job.kind === 'check') return checkFile(job.file, job.options, systems, report);
  if (job.kind === 'experiment')
    return { kind: 'judged', outcome: await conductExperiment(systems, job.request, report) };
  const run = job.kind === 'run' ? runOnce : searchSeeds;
  return { kind: 'done', outcome: await run(systems, job.request, report) };
}

async function answer(job: Job): Promise<void> {
  try {
    send(await perform(job));
  } catch (error) {
    send({ kind: 'failed', message: error instanceof Error ? error.message : String(error) });
  }
}

function choiceOf(system: System): SystemChoice {
  const { name, title, claim, variants, experiments = [], defaults } = system;
  const described = ({ name, description }: Described): Described => ({ name, description });
  return {
    name,
    title,
    cap: describeHalves(claim),
    statement: claim.statement,
    variants: variants.map(({ name, bug, preset = 'everything' }) => ({ name, bug, preset })),
    settings: listSettings(system),
    presets: supportedPresets(system).map(described),
    incidents: incidentsOf(system).map(described),
    outsideFaultModel: claim.outsideFaultModel.map(described),
    experiments: experiments.map(({ name, statement }) => ({ name, description: statement })),
    defaults: defaults ?? { preset: 'everything', operations: DEFAULT_OPERATIONS },
  };
}

addEventListener('message', ({ data }: MessageEvent<Job>) => void answer(data));
send({
  kind: 'ready',
  catalogue: {
    systems: systems.map(choiceOf),
    specs: specNames,
    levels: [EXTERNAL_CONSISTENCY.name, ...isolationLevels],
    fields: historyFields(),
  },
});
