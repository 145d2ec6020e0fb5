import type { History } from '../history/history.ts';
import type { Verdict } from './verdict.ts';

/** A property that a system can claim, with the check that decides from a history whether the system kept it. */
export interface Guarantee {
  /** Kebab-case, unique: claims, results and `--guarantee` refer to it by this name. */
  readonly name: string;
  /** One sentence for users of the system. */
  readonly promise: string;
  /** Every kind of anomaly that `check` can report, with a one-sentence explanation. */
  readonly anomalies: Readonly<Record<string, string>>;
  /** Deterministic: the same history always gets the same verdict. */
  readonly check: (history: History) => Verdict;
}

/** The number of times that a trade-off was observed, the number of opportunities for it, and an example in words. */
export interface Measure {
  readonly observed: number;
  readonly of: number;
  readonly example: string | undefined;
}

/** A property that a system gives up on purpose, such as fresh reads. It is measured, never judged. */
export interface Tradeoff {
  /** Kebab-case, unique. */
  readonly name: string;
  /** Defines what is counted, and relative to what. */
  readonly meaning: string;
  /** `observed / of` as text with its unit, for a built-in measure that is no share. */
  readonly rate?: (ratio: number) => string;
  readonly measure: (history: History) => Measure;
}
