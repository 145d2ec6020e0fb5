// `--experiment`: which experiment to run.
import { type Catalogue, selectSystems } from '../../definition/catalogue.ts';
import type { DesignExperiment } from '../../definition/systems/experiments.ts';
import { findNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { listText } from '../../history/text/plain-text.ts';
import type { ChosenReporter } from '../../report/reporters/run-reporters.ts';
import { UsageError } from '../../support/errors.ts';
import type { CommandInput } from '../command.ts';
import { optionNames } from './option.ts';
import { CAMPAIGN_OPTIONS, PLAN_OPTIONS } from './run-options.ts';
import { refuseFlags } from './table.ts';

export interface ChosenExperiment {
  readonly system: System;
  readonly experiment: DesignExperiment;
}

/** Undefined without the flag. @throws UsageError for an unknown experiment, or a flag that would change it */
export function chooseExperiment(
  catalogue: Catalogue,
  { args, flags, given }: CommandInput,
  reporters: readonly ChosenReporter[],
): ChosenExperiment | undefined {
  const { experiment: name } = flags;
  if (name === undefined) return undefined;
  refuseFlags(
    given,
    optionNames(PLAN_OPTIONS),
    'cannot be combined with --experiment, which has its own designs and faults',
  );
  refuseFlags(
    given,
    [...optionNames(CAMPAIGN_OPTIONS), 'guarantee', 'bail', 'updateBaseline'],
    'cannot be combined with --experiment, which needs all of its runs and verdicts',
  );
  refuseFlags(
    given,
    ['save', 'open', 'logStderr', 'logNetSend', 'logNetRecv'],
    'is about single runs, and does not apply to --experiment',
  );
  const unsuitable = reporters.find((reporter) => reporter.name !== 'console' && reporter.name !== 'json');
  if (unsuitable !== undefined)
    throw new UsageError(
      `--reporter ${unsuitable.name} lists violations, which an experiment may expect; use console or json.`,
    );
  const systems = selectSystems(catalogue, args);
  const all = systems.flatMap((system) => (system.experiments ?? []).map((experiment) => ({ ...experiment, system })));
  if (all.length === 0) throw new UsageError(`${listText(systems.map((one) => one.name))} declares no experiments.`);
  const { system } = findNamed(systems.length === 1 ? `${systems[0]!.name} experiment` : 'experiment', all, name);
  const owners = all.filter((one) => one.name === name).map((one) => one.system.name);
  if (owners.length > 1) throw new UsageError(`${listText(owners)} have an experiment ${name}; name one of them.`);
  return { system, experiment: findNamed('experiment', system.experiments!, name) };
}
