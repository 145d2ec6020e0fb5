import type { VNode } from 'preact';
import type { Choices, HistoryOptions } from '../messages.ts';
import { EXAMPLE_HISTORIES } from './examples.ts';
import { namesOf, OptionGroup, Select } from './fields.tsx';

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

/** The options that say how to read the file, and so outlast a change of the check. */
const READING = ['map', 'rename', 'ignoreField', 'encoding', 'dateOrder', 'timeUnit', 'sort', 'fileOrder'];

/** Selects a file and its check. Each change starts the check. */
export function HistoryForm({ choices, choice, onChange }: Props): VNode {
  const { file, options } = choice;
  const selector = SELECTORS.find((name) => options[name] !== undefined);
  const accepted = {
    workload: choices.workloads.find(({ name }) => name === options.workload)?.options ?? [],
    spec: ['independent', 'initial'],
    isolation: ['initial'],
    claim: [],
  }[selector ?? 'claim'] as readonly string[];

  const select = (value: string): void => {
    const [kind = '', name] = value.split(':');
    const reading = Object.entries(options).filter(([option]) => READING.includes(option));
    onChange({ ...choice, options: { [kind]: name, ...Object.fromEntries(reading) } });
  };
  const set = (name: keyof HistoryOptions, value: string | boolean | readonly string[]): void => {
    const { [name]: _, ...others } = options;
    onChange({ ...choice, options: value === '' || value === false ? others : { ...others, [name]: value } });
  };
  const textField = (
    name: 'initial' | 'maxStaleness' | 'ttl' | 'encoding' | 'dateOrder' | 'timeUnit',
    label: string,
    placeholder: string,
    option: string = name,
  ): VNode | false =>
    (accepted.includes(option) || READING.includes(option)) && (
      <label class="field">
        {label}
        <input
          key={options[name]}
          defaultValue={options[name] ?? ''}
          placeholder={placeholder}
          onChange={({ currentTarget }) => set(name, currentTarget.value.trim())}
        />
      </label>
    );
  const pairsField = (name: 'map' | 'rename' | 'ignoreField', label: string, placeholder: string): VNode => (
    <label class="field">
      {label}
      <input
        key={options[name]?.join()}
        defaultValue={options[name]?.join() ?? ''}
        placeholder={placeholder}
        onChange={({ currentTarget: { value } }) => set(name, value.trim() && [value.trim()])}
      />
    </label>
  );
  const setOrder = (order: string): void => {
    const { sort: _, fileOrder: __, ...others } = options;
    onChange({ ...choice, options: order === '' ? others : { ...others, [order]: true } });
  };
  const open = (input: HTMLInputElement): void => {
    const chosen = input.files?.[0];
    if (chosen !== undefined) onChange({ ...choice, file: chosen });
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
        <OptionGroup label="Guarantees of a workload" kind="workload" names={namesOf(choices.workloads)} />
        <OptionGroup label="Claim of a system" kind="claim" names={namesOf(choices.systems)} />
      </Select>
      {accepted.includes('isolation') && (
        <Select label="Isolation level" value={options.isolation ?? ''} onChange={(level) => set('isolation', level)}>
          <option value="">default of the workload</option>
          {choices.levels.map((level) => (
            <option key={level}>{level}</option>
          ))}
        </Select>
      )}
      {textField('initial', 'Initial value (JSON)', 'optional')}
      {textField('maxStaleness', 'Maximum staleness', '500ms, or a number of versions')}
      {textField('ttl', 'Lease duration', '10s', 'ttlMillis')}
      {accepted.includes('independent') && (
        <label class="check">
          <input
            type="checkbox"
            checked={options.independent === true}
            onChange={({ currentTarget }) => set('independent', currentTarget.checked)}
          />
          Independent keys: each value is [key, value]
        </label>
      )}
      {pairsField('map', 'Names of fields or columns', 'start=call,end=return,op=f')}
      {pairsField('rename', 'Names of operations', 'put=write,get=read')}
      <details>
        <summary>More on reading the file</summary>
        {pairsField('ignoreField', 'Columns to ignore', 'region,comment')}
        <Select label="Order" value={options.sort ? 'sort' : options.fileOrder ? 'fileOrder' : ''} onChange={setOrder}>
          <option value="">not declared</option>
          <option value="sort">by the times</option>
          <option value="fileOrder">as in the file</option>
        </Select>
        {textField('timeUnit', 'Unit of time', 'ns, us, ms, s or d')}
        {textField('dateOrder', 'Order in dates', 'dmy or mdy')}
        {textField('encoding', 'Encoding', 'utf-8')}
      </details>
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
