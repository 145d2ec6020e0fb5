import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { PlanRequest } from '../../definition/plan.ts';
import { isExact, systemNamed } from '../../definition/systems/look-up.ts';
import { describeNondeterminism, describePair } from '../../report/reporters/text/determinism-text.ts';
import { replayCommand } from '../../report/reporters/text/reproduce.ts';
import { EXIT_INTERNAL, type Terminal } from '../../report/terminal.ts';
import type { Catalog } from '../../runners/catalog.ts';
import { capabilitiesOf } from '../../runners/runner-of.ts';
import { chooseSettings, systemsOf } from '../../search/campaign/choose-settings.ts';
import { sufficientSeeds } from '../../search/campaign/sufficient-seeds.ts';
import { type Nondeterminism, type Pair, proveDeterminism } from '../../search/determinism/prove-determinism.ts';
import { groupBy } from '../../support/group-by.ts';
import { UsageError } from '../../support/usage-error.ts';
import { type CommandDefinition, type CommandInput, forSystems } from '../command.ts';
import { chooseSeeds } from '../options/campaign-options.ts';
import { optionNames } from '../options/option.ts';
import { PLAN_OPTIONS, SEED_OPTIONS } from '../options/run-options.ts';
import { TEST_NAMES } from '../options/table.ts';

/** Common names of installed Node versions with long-term support. */
const OTHER_NODES: readonly string[] = ['node20', 'node22', 'node24', 'node26'];

export const DETERMINISM: CommandDefinition<'seeds'> = {
  description:
    'Runs each plan in two fresh processes that differ in time zone, locale, V8 seeds and plan order, and compares ' +
    'digests of all events. A difference is an internal error (exit 255); the first differing event is shown with its ' +
    "context in both processes. The default faults are a test's own, or the preset `everything`. Simulated commands " +
    'are also compared at every system call, and the second process interrupts them at random real times.',
  argument: ['[system...]', 'the path of a test file, or names of systems or stores (default: all systems)'],
  options: [...optionNames(SEED_OPTIONS), ...optionNames(PLAN_OPTIONS), 'nodeBinary', 'json', ...TEST_NAMES],
  defaults: { seeds: '1..20' },
  slowDefaults: { seeds: '1..4' },
  examples: ['capcheck determinism SYSTEM --seeds 1..5', 'capcheck determinism etcd --seeds 1..30'],
  run: prove,
};

async function prove(input: CommandInput<'seeds'>): Promise<number> {
  const { args, flags, load, terminal } = input;
  const catalog = await load();
  const hasFaults =
    (flags.scenario ?? flags.outsideFaultModel ?? flags.variant ?? catalog.defaults[0]?.defaults) !== undefined;
  const settings = chooseSettings(catalog, args, hasFaults ? flags : { faults: 'everything', ...flags });
  const inexact = settings.find(({ system }) => !isExact(systemNamed(catalog.systems, system)));
  if (inexact !== undefined) throw new UsageError(`${inexact.system} runs in real time, so it is not deterministic.`);
  const systems = systemsOf(catalog, settings);
  const mayDiverge = systems.some((system) => capabilitiesOf(system).mayDiverge);
  const { first, last } = chooseSeeds(forSystems(input, systems, sufficientSeeds(systems, settings)));
  const requests = settings.flatMap((setting) =>
    Array.from({ length: last - first + 1 }, (_, i) => ({ ...setting, seed: first + i })),
  );
  const others = flags.nodeBinary === undefined && !mayDiverge ? findOtherNodes(process.env['PATH'] ?? '') : [];
  const found: Nondeterminism[] = [];
  const pairs: Pair[] = [];
  const onPair = (pair: Pair): void => {
    pairs.push(pair);
    terminal.err(`${pairs.length} of ${requests.length}: ${describePair(pair)}\n`);
    terminal.err(`  reproduce: ${replayCommand(catalog, pair.request)}\n`);
  };
  for (const other of [flags.nodeBinary ?? process.execPath, ...others]) {
    const nodes = [process.execPath, other] as const;
    const differing = await proveDeterminism(requests, {
      modules: catalog.modules,
      nodes,
      nodeFlags: process.execArgv,
      ...(mayDiverge && { mayDiverge, onPair }),
    });
    found.push(...differing);
    if (flags.json !== true) print(catalog, requests, differing, others.includes(other) ? other : undefined, terminal);
  }
  const tried = flags.nodeBinary === undefined ? others : [flags.nodeBinary];
  if (flags.json === true)
    terminal.out(
      `${JSON.stringify({ runs: requests.length, otherNodes: tried, found, ...(mayDiverge && { pairs }) }, undefined, 2)}\n`,
    );
  else if (tried.length === 0 && !mayDiverge)
    terminal.out(`no other Node found on the PATH (${OTHER_NODES.join(', ')}): tested with ${process.version} only\n`);
  return found.length === 0 ? 0 : EXIT_INTERNAL;
}

/** Paths of other installed Node versions. */
function findOtherNodes(path: string): readonly string[] {
  const folders = path.split(delimiter).filter((folder) => folder !== '');
  return OTHER_NODES.flatMap((name) => {
    const places = folders.map((folder) => join(folder, name));
    return places.find((place) => existsSync(place)) ?? [];
  });
}

function print(
  catalog: Catalog,
  requests: readonly PlanRequest[],
  found: readonly Nondeterminism[],
  otherNode: string | undefined,
  terminal: Terminal,
): void {
  const where = otherNode === undefined ? '' : `, the second running ${otherNode}`;
  for (const [system, runs] of groupBy(requests, (request) => request.system)) {
    const differing = found.filter(({ request }) => request.system === system).length;
    terminal.out(
      `${system}: ${runs.length - differing} of ${runs.length} plans ran identically in two processes${where}\n`,
    );
  }
  for (const problem of found) {
    terminal.out(`${describeNondeterminism(problem)}\n`);
    terminal.out(`  reproduce: ${replayCommand(catalog, problem.request)}\n`);
  }
}
