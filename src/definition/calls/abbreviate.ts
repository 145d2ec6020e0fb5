/** The longest text of a reply, in characters. */
export const MAX_LINE_LENGTH = 240;
/** The longest text of a call, in characters. */
export const MAX_CALL_LENGTH = 600;
export const MAX_VALUE_LENGTH = 60;
const MAX_CHARACTER_BYTES = 4;

/** A text on one line of at most `length` characters. */
export function abbreviate(text: string, length: number): string {
  const line = text.replace(/\s{2,}|[^\S ]/g, ' ').trim();
  return line.length <= length ? line : `${line.slice(0, length - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}

/** A value of a command or a row: the text in quotes, or the size of binary data. */
export function quote(bytes: Buffer, mark: string): string {
  const text = textOf(bytes, MAX_VALUE_LENGTH);
  return text === undefined ? `<${bytes.length} bytes>` : mark + text + mark;
}

/** A body, or bytes of an unknown protocol: their text or their size. */
export function describeBytes(bytes: Buffer): string {
  return textOf(bytes, MAX_CALL_LENGTH) ?? `(${bytes.length} bytes)`;
}

function textOf(bytes: Buffer, length: number): string | undefined {
  const text = abbreviate(bytes.toString('utf8', 0, MAX_CHARACTER_BYTES * (length + 1)), length);
  return /[\0-\b\x0e-\x1f\ufffd]/.test(text) ? undefined : text;
}
