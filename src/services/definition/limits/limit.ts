/** A known difference between the simulation and the software that it imitates, which can change a verdict. */
export interface Limit {
  /** A noun that completes "api uses …". */
  readonly feature: string;
  /** How the simulation differs, as a lower-case clause that completes "In the simulation, …". Omit the full stop. */
  readonly difference: string;
  /**
   * Set if using the feature causes an error. The note is then also added to the program's output, since the error may
   * prevent it from starting.
   */
  readonly fails?: true;
}

/** A feature whose calls return an error. */
export function unsupported(feature: string): Limit {
  return { feature, difference: 'the call fails; test it with "capcheck live"', fails: true };
}
