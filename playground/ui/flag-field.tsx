import type { VNode } from 'preact';
import { useId } from 'preact/hooks';
import type { Typed } from '../../src/cli/options/option.ts';
import type { Field } from '../messages.ts';
import { useInitialText } from './fields.tsx';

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
  const box = useInitialText<HTMLInputElement & HTMLTextAreaElement>([value ?? []].flat().join('\n'));
  const described = { id, 'aria-describedby': `${id}-help` };
  const label = (
    <label for={id}>
      <code>{flag}</code>
    </label>
  );
  const description = (
    <p id={`${id}-help`} class="help">
      {isRepeated ? `${help.replace(' (repeatable)', '')}; Shift+Enter adds a line` : help}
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

  const enter = ({ currentTarget }: { readonly currentTarget: { readonly value: string } }): void => {
    const lines = currentTarget.value.split('\n').flatMap((line) => unquoted(line.trim(), flag) || []);
    const entered = isRepeated && lines.length > 0 ? lines : lines[0];
    // After Enter, leaving the field reports the same change again.
    if (JSON.stringify(entered) !== JSON.stringify(value)) onChange(entered);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
    event.preventDefault();
    enter({ currentTarget: box.current! });
  };
  const input = { ...described, ref: box, placeholder: argument, spellcheck: false, onChange: enter };
  return (
    <div class="field">
      {label}
      {isRepeated ? <textarea rows={1} onKeyDown={onKeyDown} {...input} /> : <input {...input} />}
      {description}
    </div>
  );
}

/** A value that was copied from a command may come with its flag, and with the quotes for the shell. */
function unquoted(text: string, flag: string): string {
  const word = text.replace(new RegExp(`^${flag}[ =]+`), '');
  return /^'.*'$/.test(word) ? word.slice(1, -1).replaceAll(String.raw`'\''`, "'") : word;
}
