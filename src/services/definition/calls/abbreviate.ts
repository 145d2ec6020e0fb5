/** The maximum length of a reply's text, in characters. */
export const MAX_LINE_LENGTH = 240;
/** The maximum length of a call's text, in characters. */
export const MAX_CALL_LENGTH = 600;
export const MAX_VALUE_LENGTH = 60;
const MAX_CHARACTER_BYTES = 4;

/** Shortens text to a single line of at most `length` characters. */
export function abbreviate(text: string, length: number): string {
  const line = text.replace(/\s{2,}|[^\S ]/g, ' ').trim();
  return line.length <= length ? line : `${line.slice(0, length - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}

/** Formats a value from a command or row: text is quoted, and binary data is shown by its size. */
export function quote(bytes: Buffer, mark: string): string {
  const text = textOf(bytes, MAX_VALUE_LENGTH);
  return text === undefined ? `<${bytes.length} bytes>` : mark + text + mark;
}

/** Formats a body, or bytes in an unknown protocol, as text. Binary data is shown by its size. */
export function describeBytes(bytes: Buffer): string {
  return textOf(bytes, MAX_CALL_LENGTH) ?? `(${bytes.length} bytes)`;
}

function textOf(bytes: Buffer, length: number): string | undefined {
  const text = abbreviate(bytes.toString('utf8', 0, MAX_CHARACTER_BYTES * (length + 1)), length);
  return /[\0-\b\x0e-\x1f\ufffd]/.test(text) ? undefined : text;
}
