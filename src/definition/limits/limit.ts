/** A known difference between the simulation and the software that it imitates, which can change a verdict. */
export interface Limit {
  /** A noun that completes "api uses …". */
  readonly feature: string;
  /** A clause in lower case without a period. */
  readonly difference: string;
  /** Set if the program gets an error. The note is then also part of its output, since it may fail to start. */
  readonly fails?: true;
}

/** A feature whose calls return an error. */
export function unsupported(feature: string): Limit {
  return { feature, difference: 'the call fails; test it with "capcheck live"', fails: true };
}
