import { compareProcesses } from '../../actions/run/compare-processes.ts';
import { isExact, systemNamed } from '../../definition/systems/look-up.ts';
import { chooseSettings, sufficientSeeds, systemsOf } from '../../search/campaign/choose-settings.ts';
import { UsageError } from '../../support/errors.ts';
import { type CommandDefinition, type CommandInput, forSystems } from '../command.ts';
import { chooseSeeds } from '../options/campaign-options.ts';
import { applyDesigns } from '../options/designs.ts';
import { optionNames } from '../options/option.ts';
import { PLAN_OPTIONS, SEED_OPTIONS } from '../options/run-options.ts';
import { type OptionName, TEST_NAMES } from '../options/table.ts';
import { LIVE_NAMES } from '../options/test-options.ts';
import { FOR_PROGRAMS } from '../options/unlisted.ts';

const REAL_TIME_NAMES: readonly OptionName[] = ['live', ...LIVE_NAMES];

export const DETERMINISM: CommandDefinition<'seeds'> = {
  description:
    'Runs each plan in two fresh processes that differ in time zone, locale, V8 seeds and plan order, and compares ' +
    'digests of all events. A difference is an internal error (exit 255); the first differing event is shown with its ' +
    'context in both processes. Simulated commands ' +
    'are also compared at every system call, and the second process interrupts them at random moments.',
  argument: ['[system...]', 'a test file, or system or store names (default: all systems)'],
  options: [
    ...optionNames(SEED_OPTIONS),
    ...optionNames(PLAN_OPTIONS),
    'nodeBinary',
    'json',
    ...TEST_NAMES.filter((name) => !REAL_TIME_NAMES.includes(name)),
  ],
  unlisted: [FOR_PROGRAMS],
  help: {
    faults: "a preset or a list of faults, as for `run` (default: a test's own faults, or everything)",
  },
  defaults: { seeds: '1..20' },
  slowDefaults: { seeds: '1..4' },
  examples: ['capcheck determinism SYSTEM --seeds 1..5', 'capcheck determinism etcd --seeds 1..30'],
  run: prove,
};

async function prove(input: CommandInput<'seeds'>): Promise<number> {
  const { args, flags, load, terminal } = input;
  const catalogue = await load();
  const hasFaults =
    (flags.scenario ?? flags.outsideFaultModel ?? flags.variant ?? catalogue.defaults[0]?.defaults) !== undefined;
  const options = hasFaults ? flags : { faults: 'everything', ...flags };
  const settings = applyDesigns(catalogue, chooseSettings(catalogue, args, options), options);
  const inexact = settings.find(({ system }) => !isExact(systemNamed(catalogue.systems, system)));
  if (inexact !== undefined) throw new UsageError(`${inexact.system} runs in real time, so it is not deterministic.`);
  const systems = systemsOf(catalogue, settings);
  const { first, last } = chooseSeeds(forSystems(input, systems, sufficientSeeds(systems, settings)));
  const requests = settings.flatMap((setting) =>
    Array.from({ length: last - first + 1 }, (_, i) => ({ ...setting, seed: first + i })),
  );
  return compareProcesses(catalogue, requests, flags, terminal);
}
