const PLAIN_WORD = /^[\w./:=@%+-]+$/;

/** Quotes a path for a POSIX shell if necessary, and keeps it from looking like an option. */
export function shellWord(word: string): string {
  return word.startsWith('-') ? inQuotes(`./${word}`) : quoted(word);
}

/** Quotes any word if necessary. */
export function quoted(word: string): string {
  return PLAIN_WORD.test(word) ? word : inQuotes(word);
}

function inQuotes(word: string): string {
  return `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
