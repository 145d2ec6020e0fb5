/** A value for the test, with its origin, which becomes a comment. */
export interface Fact<T = string> {
  readonly value: T;
  /** The file that declares it, the reason for a guess, or what belongs in a blank. */
  readonly source: string;
  readonly isGuess?: true;
  /** Set if the user must fill it in. The value is then not written. */
  readonly isBlank?: true;
}

export type Words = readonly string[];
export type Texts = Readonly<Record<string, string>>;
export type Variables = Readonly<Record<string, Fact>>;

/** Stands for the data folder of the host, in arguments and variables. */
export const DATA = '$CAPCHECK_DATA';

export const fact = <T>(value: T, source: string): Fact<T> => ({ value, source });
export const guess = <T>(value: T, reason: string): Fact<T> => ({ value, source: reason, isGuess: true });
export const blank = <T>(value: T, wanted: string): Fact<T> => ({ value, source: wanted, isBlank: true });

export function variablesOf(values: Texts, source: string): Variables {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, fact(value, source)]));
}

export function valuesOf(variables: Variables): Texts {
  return Object.fromEntries(Object.entries(variables).map(([name, { value }]) => [name, value]));
}
