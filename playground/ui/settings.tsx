import type { VNode } from 'preact';
import { parseDesign, type SettingFacts } from '../../src/definition/systems/designs.ts';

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
      {known.map(({ name, type, usual }) => (
        <label key={`${design} ${name}`} class="field">
          {name}
          <input
            {...(type === 'number' ? { type: 'number', step: 'any' } : { pattern: 'true|false' })}
            defaultValue={String(settings[name] ?? '')}
            placeholder={usual.length > 3 ? `${usual[0]} to ${usual.at(-1)}` : usual.join(' or ')}
            onChange={({ currentTarget }) => currentTarget.reportValidity() && set(name, currentTarget.value)}
          />
        </label>
      ))}
    </details>
  );
}
