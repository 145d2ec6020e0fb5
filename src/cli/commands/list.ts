import { describeHalves } from '../../checkers/core/claims/halves.ts';
import { listSettings, parseDesign, type SettingFacts, unitMicrosOf } from '../../definition/systems/designs.ts';
import { incidentsOf, presetsOf, systemNamed, whyUnsupported } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { durationText } from '../../history/text/plain-text.ts';
import { termsText } from '../../history/text/wording.ts';
import type { FaultModel } from '../../nemesis/fault-model.ts';
import { FAULT_NAMES, resolveFaults } from '../../nemesis/fault-names.ts';
import { FAULTS } from '../../nemesis/faults/catalogue.ts';
import { type Preset, presetOf, PRESETS } from '../../nemesis/preset.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';
import { SCHEDULE_NAMES, SCHEDULE_PARTS } from '../../nemesis/schedules/catalogue.ts';
import { formatTable, wrapLine } from '../../report/reporters/text/table.ts';
import { withCap } from '../../report/reporters/text/words.ts';
import { SIMULATED_STORES } from '../../services/stores/catalogue.ts';
import { quoted } from '../../support/shell-words.ts';
import { microsText } from '../../support/units.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import type { CommandDefinition } from '../command.ts';
import { isSourceFile } from '../options/find-modules.ts';

export const LIST: CommandDefinition = {
  description:
    'Lists the available systems, faults and incidents. Pass a system name to see its guarantees, the faults it ' +
    'tolerates, its settings, its variants and its experiments. Pass the name of a preset, fault or incident to see what it does. ' +
    `It also describes these real stores: ${[...SIMULATED_STORES.keys()].join(', ')}.`,
  argument: ['[system...]', 'show details of these systems, stores, test files, faults or incidents'],
  options: ['json', 'module'],
  examples: [
    'capcheck list SYSTEM',
    'capcheck list ./shop.ts',
    'capcheck list split-brain',
    'capcheck list power-loss',
  ],
  async run({ args, flags, load, terminal }) {
    const { systems: all, defaults, variants } = await load();
    const exported = [...new Set([...defaults, ...variants.values()])];
    const names = args.flatMap((name) => {
      if (isSourceFile(name)) return exported.map((system) => system.name);
      const settings = SIMULATED_STORES.has(name) ? all.filter((system) => system.name.startsWith(`${name}/`)) : [];
      // Results print a variant as SYSTEM/VARIANT.
      const owner = all.find((system) => system.variants.some((one) => `${system.name}/${one.name}` === name));
      return [owner?.name ?? parseDesign(name).system, ...settings.map((system) => system.name)];
    });
    const known = [...[...all, ...allPresets(all), ...allIncidents(all)].map(({ name }) => name), ...FAULT_NAMES];
    for (const name of names)
      if (!SCHEDULE_NAMES.includes(name)) parseName('system, fault or incident', name, [...new Set(known)]);
    const systems = names.length === 0 ? exported : all.filter(({ name }) => names.includes(name));
    if (flags.json === true) terminal.out(`${JSON.stringify(describeAll(systems, all), undefined, 2)}\n`);
    else if (names.length === 0) terminal.out(formatOverview(systems));
    else terminal.out(names.map((name) => `${formatDetails(all, name, terminal.columns).join('\n')}\n`).join('\n'));
    return 0;
  },
};

function allPresets(systems: readonly System[]): readonly Preset[] {
  return distinct([...PRESETS, ...systems.flatMap(presetsOf)]);
}

function allIncidents(systems: readonly System[]): readonly Scenario[] {
  return distinct(systems.flatMap(incidentsOf));
}

function distinct<T extends { readonly name: string }>(items: readonly T[]): readonly T[] {
  return [...Map.groupBy(items, ({ name }) => name).values()].map(([first]) => first!);
}

function describeAll(systems: readonly System[], all: readonly System[]): object {
  return {
    systems: systems.map((system) => {
      const { name, title, claim, variants, experiments = [] } = system;
      return { name, title, claim, variants, experiments, settings: listSettings(system) };
    }),
    presets: allPresets(all).map(({ name, description, kinds }) => ({ name, description, kinds })),
    schedules: SCHEDULE_PARTS.map(({ name, description }) => ({ name, description })),
    scenarios: allIncidents(all),
  };
}

const SCREEN_COLUMNS = 80;

/** Systems, and the names of the common presets and of the incidents that have a source, on one screen. */
function formatOverview(systems: readonly System[]): string {
  const names = (heading: string, entries: readonly { readonly name: string }[]): readonly string[] =>
    entries.length === 0 ? [] : wrapLine(`${heading}: ${entries.map(({ name }) => name).join(' ')}`, SCREEN_COLUMNS, 2);
  // A choice such as `AP+CP` may reach into the column of the names, which leaves room for the titles.
  const choices = systems.map(({ name, claim }) => [name, describeHalves(claim)?.replaceAll(' ', '') ?? ''] as const);
  const width = Math.max(...choices.map(([name, choice]) => name.length + 2 + choice.length));
  const rows = choices.map(([name, choice], i) => [name + choice.padStart(width - name.length), systems[i]!.title]);
  const incidents = allIncidents(systems).filter(({ source }) => source !== undefined);
  return [
    'Systems (in a partition, CP rejects requests; AP serves them, converges later)',
    ...formatTable(rows, '  ', SCREEN_COLUMNS),
    ...names('--faults', PRESETS),
    ...names('--scenario', incidents),
    'Details: capcheck list NAME. All faults: list everything. Stores: list --help',
    '',
  ].join('\n');
}

function formatDetails(systems: readonly System[], name: string, columns = Infinity): readonly string[] {
  const incident = allIncidents(systems).find((known) => known.name === name);
  if (systems.some((system) => system.name === name)) return formatSystem(systemNamed(systems, name), columns);
  const schedule = SCHEDULE_PARTS.find((part) => part.name === name);
  if (schedule !== undefined)
    return [
      ...wrapLine(`${name}: ${schedule.description}`, columns, 2),
      `  Run it  capcheck run SYSTEM --faults ${quoted(name)}`,
    ];
  const preset = incident === undefined ? resolveFaults([name], { presets: allPresets(systems) }) : presetOf(incident);
  const effect = preset.description === name ? FAULTS.find(({ kind }) => kind === name)?.action : undefined;
  const owners = systems.filter((system) => incidentsOf(system).some((known) => known.name === name));
  const choice = [
    ...(owners.length === 0 ? ['SYSTEM'] : owners.map((owner) => owner.name)),
    incident === undefined ? '--faults' : '--scenario',
    name,
  ];
  const rows = [
    ['Faults', preset.kinds.join(', ')],
    ['Rarely', preset.rareKinds.join(', ')],
    ['Source', incident?.source ?? ''],
    ['Run it', `capcheck run ${quoted(...choice)}`],
  ].filter(([, text]) => text !== '');
  return [...wrapLine(`${name}: ${effect ?? preset.description}`, columns, 2), ...formatTable(rows, '  ', columns)];
}

function limitsText(model: FaultModel): string {
  const { clockOffsetMicros, clockDriftPpm, accumulatedDriftMicros, disksLost, powerLossesAtOnce } = model;
  const limits = [`clock offset ${durationText(clockOffsetMicros)}`, `clock drift ${clockDriftPpm} ppm`];
  if (accumulatedDriftMicros !== undefined) limits.push(`drift in one run ${durationText(accumulatedDriftMicros)}`);
  limits.push(`lost disks ${disksLost}`);
  if (powerLossesAtOnce !== undefined) limits.push(`power losses at once ${powerLossesAtOnce}`);
  return `Limits: ${limits.join(', ')}`;
}

const MAX_LISTED_VALUES = 4;

function formatSetting({ name, usual, covered }: SettingFacts): readonly string[] {
  const unit = unitMicrosOf(name);
  const show = (value: number | boolean): string =>
    unit === undefined ? `${value}` : microsText(unit * Number(value));
  const values =
    usual.length > MAX_LISTED_VALUES ? [usual[0]!, usual.at(-1)!].map(show).join(' to ') : usual.map(show).join(', ');
  return [name, values || 'not set', typeof covered === 'object' ? covered.map(show).join(' to ') : ''];
}

function formatSystem(system: System, columns: number): readonly string[] {
  const { name, title, claim, variants } = system;
  const tolerated = claim.faultModel.faults.filter((kind) => whyUnsupported(system, kind) === undefined);
  const section = (heading: string, rows: readonly (readonly string[])[]): readonly string[] =>
    rows.length === 0 ? [] : ['', ...wrapLine(`  ${heading}`, columns, 2), ...formatTable(rows, '    ', columns)];
  return [
    `${withCap(name, describeHalves(claim))}: ${title}`,
    ...(claim.statement === title ? [] : wrapLine(`  ${claim.statement}`, columns, 2)),
    ...section(
      'Experiments (--experiment): statements that people make, and the result to expect',
      (system.experiments ?? []).map((one) => [one.name, one.expected ?? 'confirmed', one.statement]),
    ),
    ...section(
      'Guarantees (black-box: checked from client operations alone; white-box: needs observations from servers)',
      claim.guarantees.map((guarantee) => [guarantee.name, `${guarantee.promise} [${termsText(guarantee)}]`]),
    ),
    ...section(
      'Prices (counted, but never a failure)',
      claim.tradeoffs.map((tradeoff) => [tradeoff.name, tradeoff.meaning]),
    ),
    ...section(
      'Settings (--set): the values that runs usually have, and those that the claim covers',
      listSettings(system).map(formatSetting),
    ),
    ...section(
      'Variants (--variant): one injected bug each, and the guarantee it breaks',
      variants.map(({ name: variant, bug, guarantee }) => [variant, `${bug} (${guarantee})`]),
    ),
    ...section(
      'Outside the fault model (--outside-fault-model): faults it does not tolerate, and the guarantees they break',
      claim.outsideFaultModel.map((step) => [step.name, `${step.description} (${step.breaks})`]),
    ),
    ...section(
      'Presets of its own (--faults)',
      (system.presets ?? []).map((preset) => [preset.name, preset.description]),
    ),
    ...section(
      'Incidents and other scripts (--scenario)',
      incidentsOf(system).map((incident) => [incident.name, incident.description]),
    ),
    ...section(
      'Exaggerated settings',
      (system.original?.exaggerations ?? []).map(({ setting, value, real = 'unknown', reason }) => [
        setting,
        `${value} (in reality: ${real}). ${reason}`,
      ]),
    ),
    ...section('Faults that runs may inject', [[tolerated.join(', ')], [limitsText(claim.faultModel)]]),
  ];
}
