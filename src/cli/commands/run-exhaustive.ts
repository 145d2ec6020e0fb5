import { exploreSchedules } from '../../actions/run/explore-schedules.ts';
import { systemNamed, variantNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { NotSmallError, type SmallScope } from '../../search/campaign/exhaustive.ts';
import { UsageError } from '../../support/errors.ts';
import type { CommandInput } from '../command.ts';
import { parseCount } from '../options/arguments.ts';
import { type Flags, type OptionName, refuseFlags } from '../options/table.ts';

const ACCEPTED: readonly OptionName[] = [
  'exhaustive',
  'variant',
  'nodeCount',
  'ops',
  'maxFaults',
  'out',
  'json',
  'module',
  'workers',
];
const MAX_SERVERS = 7;
const MAX_OPERATIONS = 4;

/**
 * The command `run --exhaustive` for a model. Returns the exit code.
 *
 * @throws UsageError or UnknownNameError for invalid options
 */
export async function runExhaustive({ args, flags, given, load, terminal }: CommandInput): Promise<number> {
  const others = (Object.keys(given) as OptionName[]).filter((name) => !ACCEPTED.includes(name));
  refuseFlags(given, others, 'cannot be used with --exhaustive, which enumerates all schedules');
  // Here, --node-count does not define the test of a program.
  const { systems } = await load({ flags: {} });
  const system = chooseSystem(systems, args);
  const scope = chooseScope(flags);
  if (system.smallWorkloads === undefined)
    throw new UsageError(`${new NotSmallError(system, scope).message} Supported systems: ${namesOfSmall(systems)}.`);
  const variant = flags.variant === undefined ? null : variantNamed(system, flags.variant).name;
  return exploreSchedules(system, { ...flags, variant, scope }, terminal);
}

function chooseSystem(systems: readonly System[], names: readonly string[]): System {
  const [name, another] = names;
  if (name === undefined || another !== undefined)
    throw new UsageError(
      `--exhaustive runs one system, as in: capcheck run SYSTEM --exhaustive. Supported systems: ${namesOfSmall(systems)}.`,
    );
  return systemNamed(systems, name);
}

function namesOfSmall(systems: readonly System[]): string {
  const small = systems.filter(({ smallWorkloads }) => smallWorkloads !== undefined);
  return small.map(({ name }) => name).join(', ');
}

function chooseScope({ nodeCount = 3, ops = 2, maxFaults = 2 }: Flags): SmallScope {
  return {
    servers: parseCount('--node-count', String(nodeCount), MAX_SERVERS),
    operations: parseCount('--ops', String(ops), MAX_OPERATIONS),
    deviations: maxFaults,
  };
}
