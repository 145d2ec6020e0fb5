import type { Command } from 'commander';
import type { System } from '../../system/system.ts';
import { type Preset, presetOf, PRESETS } from '../../nemesis/preset.ts';
import { termsText } from '../../text/guarantee-terms.ts';
import { addOptions, parseName } from '../arguments.ts';
import { formatTable, wrapLine } from '../../reporters/text/table.ts';
import type { Terminal } from '../terminal.ts';
import type { LoadCatalog } from '../../search/catalog.ts';
import { presetsOf, systemNamed } from '../../system/look-up.ts';
import { groupBy } from '../../group-by.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';
import { withCap } from '../../reporters/text/words.ts';

export function addList(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('list')
    .summary('list systems, fault presets and incidents')
    .description(
      'Lists the available systems, fault presets and incidents. For a named system, shows its guarantees, the ' +
        'faults it tolerates and the bugs that can be injected; for a preset or an incident, shows what it does.',
    )
    .argument('[name...]', 'show details of these systems, fault presets or incidents');
  addOptions(command, [{ flags: '--json', help: 'print the result as JSON' }]).action(
    async (names: readonly string[], { json }: { readonly json?: true }) => {
      const { systems: all, defaults } = await load();
      const known = [...all, ...allPresets(all), ...allIncidents(all)].map(({ name }) => name);
      for (const name of names) parseName('system, fault preset or incident', name, known);
      const systems = names.length === 0 ? defaults : all.filter(({ name }) => names.includes(name));
      if (json === true) terminal.out(`${JSON.stringify(describeAll(systems, all), undefined, 2)}\n`);
      else if (names.length === 0) terminal.out(formatOverview(systems));
      else terminal.out(names.map((name) => `${formatDetails(all, name, terminal.columns).join('\n')}\n`).join('\n'));
      exit(0);
    },
  );
}

function allPresets(systems: readonly System[]): readonly Preset[] {
  return distinct([...PRESETS, ...systems.flatMap(presetsOf)]);
}

function allIncidents(systems: readonly System[]): readonly Scenario[] {
  return distinct(systems.flatMap(({ incidents = [] }) => incidents));
}

function distinct<T extends { readonly name: string }>(items: readonly T[]): readonly T[] {
  return [...groupBy(items, ({ name }) => name).values()].map(([first]) => first!);
}

function describeAll(systems: readonly System[], all: readonly System[]): object {
  return {
    systems: systems.map(({ name, title, claim, variants }) => ({ name, title, claim, variants })),
    presets: allPresets(all).map(({ name, description, kinds }) => ({ name, description, kinds })),
    scenarios: allIncidents(all),
  };
}

const SCREEN_COLUMNS = 80;

/** Systems, and the names of all presets and incidents, on one screen. */
function formatOverview(systems: readonly System[]): string {
  const names = (heading: string, entries: readonly { readonly name: string }[]): readonly string[] =>
    entries.length === 0
      ? []
      : wrapLine(`${heading}: ${entries.map(({ name }) => name).join(', ')}`, SCREEN_COLUMNS, 2);
  const rows = systems.map(({ name, title, claim }) => [name, claim.cap ?? '', title]);
  return [
    'Systems (in a partition, CP rejects requests; AP serves them, converges later)',
    ...formatTable(rows, '  ', SCREEN_COLUMNS),
    ...names('--faults', allPresets(systems)),
    ...names('--scenario', allIncidents(systems)),
    'For details: capcheck list NAME',
    '',
  ].join('\n');
}

function formatDetails(systems: readonly System[], name: string, columns = Infinity): readonly string[] {
  const incident = allIncidents(systems).find((known) => known.name === name);
  const preset = incident === undefined ? allPresets(systems).find((known) => known.name === name) : presetOf(incident);
  if (preset === undefined) return formatSystem(systemNamed(systems, name), columns);
  const owners = systems.filter(({ incidents }) => incidents?.some((known) => known.name === name));
  const choice = [
    owners.map((owner) => owner.name).join(' ') || 'SYSTEM',
    incident === undefined ? '--faults' : '--scenario',
    name,
  ];
  const rows = [
    ['Faults', preset.kinds.join(', ')],
    ['Rarely', preset.rareKinds.join(', ')],
    ['Source', incident?.source ?? ''],
    ['Run it', `capcheck run ${choice.join(' ')}`],
  ].filter(([, text]) => text !== '');
  return [...wrapLine(`${name}: ${preset.description}`, columns, 2), ...formatTable(rows, '  ', columns)];
}

function formatSystem({ name, title, claim, variants }: System, columns: number): readonly string[] {
  const section = (heading: string, rows: readonly (readonly string[])[]): readonly string[] =>
    rows.length === 0 ? [] : ['', ...wrapLine(`  ${heading}`, columns, 2), ...formatTable(rows, '    ', columns)];
  return [
    `${withCap(name, claim.cap)}: ${title}`,
    ...wrapLine(`  ${claim.statement}`, columns, 2),
    ...section(
      'Guarantees (black-box: checked from client operations alone; white-box: needs observations from servers)',
      claim.guarantees.map((guarantee) => [guarantee.name, `${guarantee.promise} [${termsText(guarantee)}]`]),
    ),
    ...section(
      'Trade-offs (counted, but never a failure)',
      claim.tradeoffs.map((tradeoff) => [tradeoff.name, tradeoff.meaning]),
    ),
    ...section(
      'Variants (--variant): one injected bug each, and the guarantee it breaks',
      variants.map(({ name: variant, bug, guarantee }) => [variant, `${bug} (${guarantee})`]),
    ),
    ...section(
      'Outside the fault model (--past-contract): faults it does not tolerate, and the guarantees they break',
      claim.pastContract.map((step) => [step.name, `${step.description} (${step.breaks})`]),
    ),
    ...section('Tolerated faults', [[claim.contract.faults.join(', ')]]),
  ];
}
