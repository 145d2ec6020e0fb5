import type { VNode } from 'preact';
import type { Typed } from '../../src/cli/options/option.ts';
import type { Choices, Field, HistoryOptions } from '../messages.ts';
import { EXAMPLE_HISTORIES } from './examples.ts';
import { namesOf, OptionGroup, Select } from './fields.tsx';
import { FlagField } from './flag-field.tsx';

export interface HistoryChoice {
  readonly file?: File;
  readonly options: HistoryOptions;
}

interface Props {
  readonly choices: Choices;
  readonly choice: HistoryChoice;
  readonly onChange: (choice: HistoryChoice) => void;
}

/** The options that select a check. A workload may also have an isolation level, so it comes first. */
const SELECTORS = ['workload', 'spec', 'isolation', 'claim'] as const;

/** The same check for another file. How to read a file is particular to it, so only a file of the same name keeps that. */
export function withFile({ file: before, options }: HistoryChoice, file: File, { fields }: Choices): HistoryChoice {
  const dropped = before === undefined || before.name === file.name ? [] : namesOf(fields.reading);
  return { file, options: Object.fromEntries(Object.entries(options).filter(([name]) => !dropped.includes(name))) };
}

/** Selects a file and its check. Each change starts the check. */
export function HistoryForm({ choices, choice, onChange }: Props): VNode {
  const { file, options } = choice;
  const { fields } = choices;
  const values: Readonly<Record<string, Typed | undefined>> = options;
  const selector = SELECTORS.find((name) => options[name] !== undefined);
  const ofCheck = { ...fields, workload: fields.workloads[options.workload ?? ''] ?? [], claim: [] };

  const select = (value: string): void => {
    const [kind = '', name] = value.split(':');
    const reading = Object.entries(options).filter(([option]) => namesOf(fields.reading).includes(option));
    onChange({ ...choice, options: { [kind]: name, ...Object.fromEntries(reading) } });
  };
  const set = (name: string, value: Typed | undefined): void => {
    const { [name]: _, ...others } = values;
    onChange({ ...choice, options: value === undefined ? others : { ...others, [name]: value } });
  };
  const group = (title: string, members: readonly Field[]): VNode | false =>
    members.length > 0 && (
      <details>
        <summary>
          {title} <code>{members.flatMap(({ name, flag }) => (name in values ? [flag] : [])).join(' ')}</code>
        </summary>
        {members.map((field) => (
          <FlagField key={field.name} field={field} value={values[field.name]} onChange={(v) => set(field.name, v)} />
        ))}
      </details>
    );
  const open = (input: HTMLInputElement): void => {
    const chosen = input.files?.[0];
    if (chosen !== undefined) onChange(withFile(choice, chosen, choices));
    // Otherwise choosing the same file again, after an edit, would be no change.
    input.value = '';
  };

  return (
    <div>
      <label class="drop">
        <input type="file" onChange={({ currentTarget }) => open(currentTarget)} />
        <strong>{file?.name ?? 'Drop a history here, or choose a file'}</strong>
        <span class="help">
          Jepsen’s history.edn, history.txt, jepsen.log or test.jepsen; JSON, JSON lines or CSV; also gzipped
        </span>
      </label>
      <Select
        label="Check against"
        value={selector === undefined ? '' : `${selector}:${options[selector]}`}
        onChange={select}
      >
        <option value="" disabled>
          Select a check
        </option>
        <OptionGroup label="Linearizability of a" kind="spec" names={choices.specs} />
        <OptionGroup label="Isolation level of transactions" kind="isolation" names={choices.levels} />
        <OptionGroup
          label="Guarantees of a workload"
          kind="workload"
          names={Object.keys(fields.workloads)}
          suffix=" workload"
        />
        <OptionGroup label="Claim of a system" kind="claim" names={namesOf(choices.systems)} />
      </Select>
      {group('Options of the check', ofCheck[selector ?? 'claim'])}
      {group('How to read the file', fields.reading)}
      {group('Guarantees and progress', fields.verdict)}
      <h2>Examples</h2>
      <ul class="examples">
        {EXAMPLE_HISTORIES.map(({ title, name, text, options }) => (
          <li key={name}>
            <button type="button" class="link" onClick={() => onChange({ file: new File([text], name), options })}>
              {title}
            </button>
          </li>
        ))}
      </ul>
    </div>
  );
}
