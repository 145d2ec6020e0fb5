import type { VNode } from 'preact';
import { useId } from 'preact/hooks';
import type { Typed } from '../../src/cli/options/option.ts';
import type { Field } from '../messages.ts';

interface Props {
  readonly field: Field;
  readonly value: Typed | undefined;
  /** Called with undefined if the flag is cleared. */
  readonly onChange: (value: Typed | undefined) => void;
}

/** A flag of the command, under the name by which its messages ask for it. */
export function FlagField({ field, value, onChange }: Props): VNode {
  const { flag, argument, help, isRepeated } = field;
  const id = useId();
  const described = { id, 'aria-describedby': `${id}-help` };
  const label = (
    <label for={id}>
      <code>{flag}</code>
    </label>
  );
  const description = (
    <p id={`${id}-help`} class="help">
      {isRepeated ? `${help.replace(' (repeatable)', '')}; one on each line` : help}
    </p>
  );
  if (argument === undefined) {
    const whenChecked = !flag.startsWith('--no-');
    const toggle = (): void => onChange(value === undefined ? whenChecked : undefined);
    return (
      <div>
        <div class="check">
          <input {...described} type="checkbox" checked={value !== undefined} onChange={toggle} />
          {label}
        </div>
        {description}
      </div>
    );
  }

  const text = [value ?? []].flat().join('\n');
  const enter = ({ currentTarget }: { readonly currentTarget: { readonly value: string } }): void => {
    const lines = currentTarget.value.split('\n').flatMap((line) => line.trim() || []);
    if (lines.length === 0) onChange(undefined);
    else onChange(isRepeated ? lines : lines[0]);
  };
  const input = { ...described, defaultValue: text, placeholder: argument, spellcheck: false, onChange: enter };
  return (
    <div class="field">
      {label}
      {isRepeated ? <textarea key={text} rows={1} {...input} /> : <input key={text} {...input} />}
      {description}
    </div>
  );
}
