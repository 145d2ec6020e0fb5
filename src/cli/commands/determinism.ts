import type { Command } from 'commander';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { groupBy } from '../../group-by.ts';
import { type Nondeterminism, proveDeterminism } from '../../search/determinism/prove-determinism.ts';
import type { PlanRequest } from '../../search/plan.ts';
import { EXIT_INTERNAL, type Terminal } from '../terminal.ts';
import { addOptions, type OptionEntry, parseCount, parseSeeds } from '../arguments.ts';
import { describeNondeterminism } from '../../reporters/text/determinism-text.ts';
import { MAX_OPERATIONS } from '../../search/setting.ts';
import { replayCommand } from '../../reporters/text/reproduce.ts';
import { type Catalog, type LoadCatalog, selectSystems } from '../../search/catalog.ts';
import type { System } from '../../system/system.ts';
import { presetNamed } from '../../system/look-up.ts';

interface DeterminismOptions {
  readonly seeds: string;
  readonly faults: string;
  readonly ops: string;
  readonly node?: string;
  readonly json?: true;
}

/** Common names of installed Node versions with long-term support. */
const OTHER_NODES: readonly string[] = ['node20', 'node22', 'node24', 'node26'];

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--seeds <a..b>', help: 'inclusive range of seeds', byDefault: '1..20' },
  { flags: '--faults <preset>', help: 'fault preset', byDefault: 'everything' },
  {
    flags: '--ops <count>',
    help: 'number of operations planned during faults; blocked clients perform fewer',
    byDefault: '200',
  },
  {
    flags: '--node <path>',
    help: 'Node executable for the second process (default: this one, then each of node20, node22 … on the PATH)',
  },
  { flags: '--json', help: 'print the result as JSON' },
];

export function addDeterminism(
  program: Command,
  terminal: Terminal,
  exit: (code: number) => void,
  load: LoadCatalog,
): void {
  const command = program
    .command('determinism')
    .summary('verify that runs are deterministic')
    .description(
      'Runs each plan in two fresh processes that differ in time zone, locale, V8 seeds and plan order, and ' +
        'compares digests of all events. A difference is an internal error (exit 255); the first differing event ' +
        'is shown with its context in both processes.',
    )
    .argument('[system...]', 'system names (default: all)');
  addOptions(command, OPTIONS).action(async (systems: readonly string[], options: DeterminismOptions) => {
    exit(await prove(await load(), systems, options, terminal));
  });
}

async function prove(
  catalog: Catalog,
  names: readonly string[],
  options: DeterminismOptions,
  terminal: Terminal,
): Promise<number> {
  const requests = chooseRequests(selectSystems(catalog, names), options);
  const others = options.node === undefined ? findOtherNodes(process.env['PATH'] ?? '') : [];
  const found: Nondeterminism[] = [];
  for (const other of [options.node ?? process.execPath, ...others]) {
    const nodes = [process.execPath, other] as const;
    const differing = await proveDeterminism(requests, {
      modules: catalog.modules,
      nodes,
      nodeFlags: process.execArgv,
    });
    found.push(...differing);
    if (options.json !== true) print(requests, differing, others.includes(other) ? other : undefined, terminal);
  }
  const tried = options.node === undefined ? others : [options.node];
  if (options.json === true)
    terminal.out(`${JSON.stringify({ runs: requests.length, otherNodes: tried, found }, undefined, 2)}\n`);
  else if (tried.length === 0)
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

function chooseRequests(
  systems: readonly System[],
  { seeds, faults, ops }: DeterminismOptions,
): readonly PlanRequest[] {
  const { first, last } = parseSeeds('--seeds', seeds);
  const operations = parseCount('--ops', ops, MAX_OPERATIONS);
  return systems.flatMap((system) =>
    Array.from({ length: last - first + 1 }, (_, i): PlanRequest => {
      const preset = presetNamed(system, faults).name;
      return { system: system.name, variant: null, seed: first + i, preset, pastContract: null, operations };
    }),
  );
}

function print(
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
    terminal.out(`  reproduce: ${replayCommand(problem.request)}\n`);
  }
}
