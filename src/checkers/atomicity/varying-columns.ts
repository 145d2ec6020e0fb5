import { type Difference, placesOf } from './differences.ts';
import { type Experiment, operationsOf, type Trial } from './experiment.ts';

/** A second value may be the work of a rare background job. */
const MIN_VALUES = 3;

/**
 * Learns the columns that never repeat although they are not generated, such as an age in seconds. They are left out, so
 * that the other columns can still show a violation; but the test cannot pass.
 */
export class VaryingColumns {
  /** Each `table.column`, with a serial order in which it has had enough values. */
  readonly found: Map<string, Experiment> = new Map();
  /** The serial orders in which a column has differed at all. */
  readonly #orders = new Map<string, Experiment[]>();

  /** @param outcomes one run for each outcome of a serial order */
  learn(outcomes: readonly Trial[], compare: (one: Trial, other: Trial) => readonly Difference[]): void {
    const runs = outcomes.slice(0, MIN_VALUES);
    const { experiment } = runs[0]!;
    const places = runs.map((run, i) =>
      placesOf(compare(run, runs.at(i - 1)!).filter(({ columns }) => columns.length > 0)),
    );
    for (const place of new Set(places.flat())) {
      this.#orders.set(place, [...(this.#orders.get(place) ?? []), experiment]);
      if (places.filter((some) => some.includes(place)).length === MIN_VALUES) this.found.set(place, experiment);
    }
  }

  /** Those that vary with the operations of an experiment. */
  in(experiment: Experiment): readonly string[] {
    const isPart = (order: Experiment): boolean =>
      operationsOf(order).every((name) => operationsOf(experiment).includes(name));
    return [...this.found.keys()].filter((place) => this.#orders.get(place)!.some(isPart));
  }
}
