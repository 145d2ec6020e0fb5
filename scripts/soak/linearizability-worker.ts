import { specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import {
  compareWithBruteForce,
  DifferenceError,
  type Tally,
} from '../../test/helpers/linearizability/compare-with-brute-force.ts';
import { subjects } from '../../test/helpers/linearizability/subjects.ts';

/** A range of seeds, one per history of an object. */
export interface Comparison {
  /** The name of an entry in `subjects`. */
  readonly name: string;
  readonly from: number;
  readonly count: number;
}

export interface Compared {
  /** Counts of the histories on which the checkers agree. */
  readonly tally: Tally;
  /** One for each history on which they disagree. */
  readonly messages: readonly string[];
}

/** The task of a soak thread. It continues after a disagreement. */
export default function compare({ name, from, count }: Comparison): Compared {
  const { subject, spec } = subjects.find((known) => known.name === name)!;
  const tally: Tally = { holds: 0, violated: 0, polynomial: 0 };
  const messages: string[] = [];
  for (let seed = from; seed < from + count; seed++) {
    try {
      compareWithBruteForce(subject, specOf(spec), seed, from + count - seed, tally);
      break;
    } catch (error) {
      if (!(error instanceof DifferenceError)) throw error;
      messages.push(error.message);
      seed = error.seed;
    }
  }
  return { tally, messages };
}
