import type { VNode } from 'preact';
import { useRef } from 'preact/hooks';
import { parseDesign } from '../../src/definition/systems/designs.ts';
import { faultsSourceOf, formatLink, isEdited, MAX_OPERATIONS, type RunRequest } from '../link.ts';
import type { SystemChoice } from '../messages.ts';
import { namesOf, NumberField, numberIn, OptionGroup, Select, sentence } from './fields.tsx';
import { revealResult } from './result.tsx';
import { SettingFields } from './settings.tsx';

interface Props {
  readonly systems: readonly SystemChoice[];
  readonly request: RunRequest;
  readonly onChange: (request: RunRequest) => void;
  readonly onSearch: (first: RunRequest) => void;
}

/** Changes to the faults refer to one drawn plan, so they are dropped with it. */
const UNEDITED = { removed: [], added: [] };

/** Selects the run. Each change starts it. */
export function RunForm({ systems, request, onChange, onSearch }: Props): VNode {
  const { system: base } = parseDesign(request.system);
  const system = systems.find(({ name }) => name === base);
  const { variants = [], presets = [], incidents = [], outsideFaultModel = [] } = system ?? {};
  const faults =
    request.outsideFaultModel === null
      ? [...presets, ...incidents].find(({ name }) => name === request.preset)
      : outsideFaultModel.find(({ name }) => name === request.outsideFaultModel);

  const form = useRef<HTMLFormElement>(null);
  /** The variant that was selected before the correct system. */
  const compared = useRef<string | null>(null);

  /** What the user has typed since the last run. It applies to the next one, whatever starts it. */
  const typed = (): Partial<RunRequest> => {
    const changes: { seed?: number; operations?: number } = {};
    if (!form.current!.checkValidity()) return changes;
    for (const name of ['seed', 'operations'] as const)
      if (numberIn(form.current!, name) !== request[name]) changes[name] = numberIn(form.current!, name);
    return Object.keys(changes).length === 0 ? changes : { ...changes, ...UNEDITED };
  };
  const change = (changes: Partial<RunRequest>): void =>
    onChange({ ...request, faultsOf: faultsSourceOf(request), ...changes, ...typed() });
  const selectSystem = (name: string): void => {
    const { defaults } = systems.find((known) => known.name === name)!;
    compared.current = null;
    change({ system: name, variant: null, outsideFaultModel: null, seed: 1, ...defaults, ...UNEDITED });
  };
  // A variant selects the faults that reveal its bug, unless the user has chosen an incident, is editing the plan, or
  // compares it with the correct system.
  const selectVariant = (name: string): void => {
    const variant = variants.find((known) => known.name === name);
    if (variant === undefined) compared.current = request.variant;
    const isIncident = incidents.some((incident) => incident.name === request.preset);
    const keepsFaults = name === compared.current || isEdited(request) || isIncident;
    if (variant === undefined || keepsFaults) change({ variant: name || null });
    else change({ variant: name, preset: variant.preset!, outsideFaultModel: null });
  };
  const selectFaults = (value: string): void => {
    const [kind, name = ''] = value.split(':');
    const chosen =
      kind === 'past' ? { preset: 'none', outsideFaultModel: name } : { preset: name, outsideFaultModel: null };
    change({ ...chosen, ...UNEDITED });
  };

  // Each new run resets the fields, so that they never show numbers that it has not used.
  const version = formatLink({ request });
  return (
    <form
      ref={form}
      onSubmit={(event) => {
        event.preventDefault();
        revealResult();
        if (event.submitter?.getAttribute('name') !== 'search') change({});
        else onSearch({ ...request, seed: request.seed + 1, ...typed(), ...UNEDITED });
      }}
    >
      <Select label="System" value={base} help={system && sentence(system.title)} onChange={selectSystem}>
        {systems.map(({ name, cap }) => (
          <option key={name} value={name}>
            {cap === undefined ? name : `${name} (${cap})`}
          </option>
        ))}
      </Select>
      <Select
        label="Variant"
        value={request.variant ?? ''}
        help={request.variant === null ? system?.statement : variants.find(({ name }) => name === request.variant)?.bug}
        onChange={selectVariant}
      >
        <option value="">correct (no injected bug)</option>
        {variants.map(({ name }) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </Select>
      <Select
        label="Faults"
        value={request.outsideFaultModel === null ? `preset:${request.preset}` : `past:${request.outsideFaultModel}`}
        help={faults && sentence(faults.description)}
        onChange={selectFaults}
      >
        <OptionGroup label="Presets" kind="preset" names={namesOf(presets)} />
        <OptionGroup label="Incidents" kind="preset" names={namesOf(incidents)} />
        <OptionGroup label="Outside the fault model" kind="past" names={namesOf(outsideFaultModel)} />
      </Select>
      <SettingFields
        known={system?.settings ?? []}
        design={request.system}
        onChange={(design) => change({ system: design })}
      />
      <div class="row">
        <NumberField label="Seed" name="seed" initial={request.seed} min={0} max={1e15} version={version} />
        <NumberField
          label="Operations"
          name="operations"
          initial={request.operations}
          min={1}
          max={MAX_OPERATIONS}
          version={version}
        />
      </div>
      <div class="row">
        <button class="primary">Run</button>
        <button name="search">Find next failing seed</button>
      </div>
    </form>
  );
}
