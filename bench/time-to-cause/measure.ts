export interface Build {
  readonly side: 'before' | 'now';
  /** The absolute path of the built checkout. */
  readonly checkout: string;
}

/** One row of the benchmark. */
export interface Measure {
  /** The things that are counted, in the plural. */
  readonly unit: string;
  /** The factor by which the rate should exceed that of the baseline. */
  readonly goal: number;
  readonly subjects: readonly string[];
  /** Prints a line for each subject, and returns the count per CPU second. */
  rate(build: Build, subjects: readonly string[]): Promise<number>;
}
