import type { ComponentChildren, RefObject, VNode } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';

interface SelectProps {
  readonly label: string;
  readonly value: string;
  readonly help?: string | undefined;
  readonly onChange: (value: string) => void;
  readonly children: ComponentChildren;
}

export function Select({ label, value, help, onChange, children }: SelectProps): VNode {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select
        id={id}
        value={value}
        aria-describedby={help === undefined ? undefined : `${id}-help`}
        onChange={({ currentTarget }) => onChange(currentTarget.value)}
      >
        {children}
      </select>
      {help !== undefined && (
        <p id={`${id}-help`} class="help">
          {help}
        </p>
      )}
    </div>
  );
}

interface GroupProps {
  readonly label: string;
  /** The value of each option is `KIND:NAME`. */
  readonly kind: string;
  readonly names: readonly string[];
  /** Follows each name, since a closed menu doesn't show its groups. */
  readonly suffix?: string;
}

export function OptionGroup({ label, kind, names, suffix = '' }: GroupProps): VNode | null {
  if (names.length === 0) return null;
  return (
    <optgroup label={label}>
      {names.map((name) => (
        <option key={name} value={`${kind}:${name}`}>
          {name + suffix}
        </option>
      ))}
    </optgroup>
  );
}

interface NumberProps {
  readonly label: string;
  readonly name: string;
  readonly initial: number;
  readonly min: number;
  readonly max: number;
  readonly step?: number;
  /** A change resets the field to `initial`. */
  readonly version?: string;
}

/** A field that its form validates and reads. It keeps what the user types until `initial` changes. */
export function NumberField({ label, initial, version, ...input }: NumberProps): VNode {
  const field = useInitialText<HTMLInputElement>(String(initial), version);
  return (
    <label class="field">
      {label}
      <input ref={field} type="number" required {...input} />
    </label>
  );
}

/**
 * A reference that puts `text` in its field whenever that or `version` changes. The element stays the same: replacing
 * it would take the focus from a user who is just moving there.
 */
export function useInitialText<Input extends HTMLInputElement | HTMLTextAreaElement>(
  text: string,
  version?: string,
): RefObject<Input | null> {
  const field = useRef<Input>(null);
  useLayoutEffect(() => {
    if (field.current === null) return;
    field.current.value = text;
    field.current.setCustomValidity('');
  }, [text, version]);
  return field;
}

export function numberIn(form: HTMLFormElement, name: string): number {
  return Number(new FormData(form).get(name));
}

export function namesOf(items: readonly { readonly name: string }[]): readonly string[] {
  return items.map(({ name }) => name);
}

export function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`;
}
