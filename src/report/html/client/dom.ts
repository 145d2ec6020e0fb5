type Child = Node | string;

interface Properties {
  readonly class?: string;
  readonly attributes?: Readonly<Record<string, string>>;
  readonly onClick?: () => void;
}

/** Creates an element. Text children are never parsed as HTML. */
export function element<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  properties: Properties,
  ...children: readonly Child[]
): HTMLElementTagNameMap[K] {
  const made = document.createElement(tag);
  if (properties.class !== undefined) made.className = properties.class;
  for (const [name, value] of Object.entries(properties.attributes ?? {})) made.setAttribute(name, value);
  if (properties.onClick !== undefined) made.addEventListener('click', properties.onClick);
  made.append(...children);
  return made;
}

/** A button of a toolbar. */
export function button(text: string, label: string, onClick: () => void): HTMLButtonElement {
  const attributes = text === label ? { type: 'button' } : { type: 'button', 'aria-label': label, title: label };
  return element('button', { attributes, onClick }, text);
}

/** A labelled list of options. The empty value means all. */
export function choice(
  name: string,
  all: string,
  values: readonly string[],
  onChange: (value: string) => void,
): HTMLElement {
  const options = [all, ...values].map((text, i) =>
    element('option', { attributes: { value: i === 0 ? '' : `${i}` } }, text),
  );
  const select = element('select', {}, ...options);
  select.addEventListener('change', () =>
    onChange(select.value === '' ? '' : (values[Number(select.value) - 1] ?? '')),
  );
  return element('label', {}, element('span', {}, name), select);
}

/** @throws Error when the page has no such element, because page and script have different versions */
export function elementById(id: string): HTMLElement {
  const place = document.getElementById(id);
  if (place === null) throw new Error(`the page has no element "${id}"`);
  return place;
}
