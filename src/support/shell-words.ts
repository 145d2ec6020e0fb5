// Every word of a command that we print or run goes through `quoted`.

/** zsh expands a word that begins with an equals sign. */
const PLAIN_WORD = /^(?!=)[\w./:=@%+-]+$/;

/** Joins words for a POSIX shell, with quotes where they are needed. */
export function quoted(...words: readonly (string | number)[]): string {
  return words
    .map(String)
    .map((word) => (PLAIN_WORD.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`))
    .join(' ');
}

/** The words of a flag with its value. By itself, a value that begins with a dash would be taken for another flag. */
export function flagWith(flag: string, value: string): readonly string[] {
  return value.startsWith('-') ? [`${flag}=${value}`] : [flag, value];
}

/** A flag with its value, as the user has to type it. */
export function quotedFlag(flag: string, value: string): string {
  return quoted(...flagWith(flag, value));
}

/** Keeps a path from looking like a flag. */
export function pathWord(path: string): string {
  return path.startsWith('-') ? `./${path}` : path;
}

/** A path as the user has to type it. */
export function shellWord(path: string): string {
  return quoted(pathWord(path));
}
