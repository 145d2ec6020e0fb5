import type { Command } from 'commander';
import { GUARANTEES, guaranteesOf, TRADEOFFS, tradeoffsOf } from '../../claims/guarantees.ts';
import { knownSystems, defaultSystems, systemNamed } from '../../models/registry.ts';
import type { System } from '../../models/system.ts';
import { PRESETS } from '../../nemesis/preset.ts';
import { presetOf, SCENARIOS } from '../../nemesis/scenario.ts';
import { addOptions, parseName } from '../arguments.ts';
import { formatTable, wrapLine } from '../../reporters/text/table.ts';
import type { Terminal } from '../terminal.ts';

/** Adds `capcheck list`. */
export function addList(program: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = program
    .command('list')
    .summary('show what there is to run')
    .description(
      'Shows the systems, kinds of chaos and incidents that can be run. For a named system, shows what it promises, which faults it ' +
        'survives, and the mistakes that can be planted in it; for a kind of chaos or an incident, what happens in it.',
    )
    .argument('[name...]', 'show the details of these systems, kinds of chaos or incidents');
  addOptions(command, [{ flags: '--json', help: 'print one JSON document' }]).action(
    (names: readonly string[], { json }: { readonly json?: true }) => {
      const known = [...knownSystems(), ...PRESETS, ...SCENARIOS].map(({ name }) => name);
      for (const name of names) parseName('system, kind of chaos or incident', name, known);
      const systems = names.length === 0 ? defaultSystems() : knownSystems().filter(({ name }) => names.includes(name));
      if (json === true) terminal.out(`${JSON.stringify(describeAll(systems), undefined, 2)}\n`);
      else if (names.length === 0) terminal.out(formatOverview(systems));
      else terminal.out(names.map((name) => `${formatDetails(name, terminal.columns).join('\n')}\n`).join('\n'));
      exit(0);
    },
  );
}

function describeAll(systems: readonly System[]): object {
  return {
    systems: systems.map(({ name, title, claim, variants }) => ({ name, title, claim, variants })),
    presets: PRESETS.map(({ name, description, kinds }) => ({ name, description, kinds })),
    scenarios: SCENARIOS,
    guarantees: GUARANTEES,
    tradeoffs: TRADEOFFS,
  };
}

const SCREEN_COLUMNS = 80;

/** Systems, and the names of all presets and incidents, on one screen. */
export function formatOverview(systems: readonly System[]): string {
  const names = (heading: string, entries: readonly { readonly name: string }[]): readonly string[] =>
    wrapLine(`${heading}: ${entries.map(({ name }) => name).join(', ')}`, SCREEN_COLUMNS, 2);
  const rows = systems.map(({ name, title, claim }) => [name, claim.cap, title]);
  return [
    'Systems (when the network splits, CP refuses; AP answers, and agrees later)',
    ...formatTable(rows, '  ', SCREEN_COLUMNS),
    ...names('--faults', PRESETS),
    ...names('--scenario', SCENARIOS),
    'Details of any of these: capcheck list NAME',
    '',
  ].join('\n');
}

function formatDetails(name: string, columns = Infinity): readonly string[] {
  const incident = SCENARIOS.find((known) => known.name === name);
  const preset = incident === undefined ? PRESETS.find((known) => known.name === name) : presetOf(incident);
  if (preset === undefined) return formatSystem(systemNamed(name), columns);
  const choice = [incident?.system ?? 'SYSTEM', incident === undefined ? '--faults' : '--scenario', name];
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
    `${name} (${claim.cap}): ${title}`,
    ...wrapLine(`  ${claim.statement}`, columns, 2),
    ...section(
      'Guarantees',
      guaranteesOf(claim).map((guarantee) => [guarantee.name, guarantee.promise]),
    ),
    ...section(
      'Trade-offs: counted, neither a pass nor a failure',
      tradeoffsOf(claim).map((tradeoff) => [tradeoff.name, tradeoff.meaning]),
    ),
    ...section(
      'Variants (--variant): one mistake each, and the guarantee that it breaks',
      variants.map(({ name: variant, mistake, guarantee }) => [variant, `${mistake} (${guarantee})`]),
    ),
    ...section(
      'Past the contract (--past-contract): faults that it does not promise to survive, and the guarantee that they break',
      claim.pastContract.map((step) => [step.name, `${step.description} (${step.breaks})`]),
    ),
    ...section('Faults that it promises to survive', [[claim.contract.faults.join(', ')]]),
  ];
}
