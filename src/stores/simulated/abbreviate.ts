/** A text on one line of at most `length` characters, for a message diagram. */
export function abbreviate(text: string, length: number): string {
  const line = text.replace(/\s+/g, ' ').trim();
  return line.length <= length ? line : `${line.slice(0, length - 1)}…`;
}

/** A value of a command or a row: the text in quotes, or the size of binary data. */
export function quote(bytes: Buffer, mark: string): string {
  const text = bytes.toString();
  return /[\0-\b\v\f\x0e-\x1f\ufffd]/.test(text) ? `<${bytes.length} bytes>` : mark + abbreviate(text, 60) + mark;
}

export const MAX_LINE_LENGTH = 240;
