import type { VNode } from 'preact';
import { parseDesign, type SettingFacts } from '../../src/definition/systems/designs.ts';
import { useInitialText } from './fields.tsx';

interface Props {
  readonly known: readonly SettingFacts[];
  /** The name of the system, with the settings that are fixed. */
  readonly design: string;
  readonly onChange: (design: string) => void;
}

/** Fixes settings of a system, as `--set` does. An empty field leaves a setting to the seed. */
export function SettingFields({ known, design, onChange }: Props): VNode {
  const { system: base, settings } = parseDesign(design);
  const set = (name: string, text: string): void => {
    const given = Object.entries({ ...settings, [name]: text }).filter(([, value]) => value !== '');
    onChange([base, ...given.map((pair) => pair.join('=')).sort()].join('@'));
  };
  return (
    <details hidden={known.length === 0}>
      <summary>
        Settings <code>{design.slice(base.length).replaceAll('@', ' ')}</code>
      </summary>
      {known.map((facts) => (
        <SettingField
          key={`${base} ${facts.name}`}
          facts={facts}
          text={String(settings[facts.name] ?? '')}
          onChange={(text) => set(facts.name, text)}
        />
      ))}
    </details>
  );
}

interface FieldProps {
  readonly facts: SettingFacts;
  readonly text: string;
  readonly onChange: (text: string) => void;
}

/** Beyond these limits, a number is written with an exponent, which the name of a design can't have. */
const NUMBER = { type: 'number', step: 'any', min: -Number.MAX_SAFE_INTEGER, max: Number.MAX_SAFE_INTEGER } as const;

function SettingField({ facts: { name, type, usual }, text, onChange }: FieldProps): VNode {
  const field = useInitialText<HTMLInputElement>(text);
  const enter = (input: HTMLInputElement): void => {
    // A browser also accepts numbers such as `1e6` and `.5`.
    if (input.reportValidity()) onChange(type === 'number' && input.value ? String(input.valueAsNumber) : input.value);
  };
  return (
    <label class="field">
      {name}
      <input
        ref={field}
        {...(type === 'number' ? NUMBER : { pattern: 'true|false' })}
        placeholder={usual.length > 3 ? `${usual[0]} to ${usual.at(-1)}` : usual.join(' or ')}
        onChange={({ currentTarget }) => enter(currentTarget)}
      />
    </label>
  );
}
