/**
 * Coverage counters of a run: how often each named situation occurred. Names that were checked but never hit have the
 * count 0.
 */
export class Coverage {
  readonly #counts = new Map<string, number>();
  readonly #bests = new Map<string, number>();

  /** Counts a hit of `name` if `condition` is true. Registers the name either way. */
  sometimes(name: string, condition: boolean): void {
    const count = this.#counts.get(name);
    if (condition || count === undefined) this.#counts.set(name, (count ?? 0) + (condition ? 1 : 0));
  }

  /** Counts a hit of `name`. */
  reachable(name: string): void {
    this.sometimes(name, true);
  }

  /** Records a value. Only the run's maximum is kept. */
  recordMax(name: string, value: number): void {
    this.#bests.set(name, Math.max(value, this.#bests.get(name) ?? -Infinity));
  }

  /** Hits by name, sorted by name. */
  counts(): Readonly<Record<string, number>> {
    return sorted(this.#counts);
  }

  /** Maxima by name, sorted by name. */
  maxima(): Readonly<Record<string, number>> {
    return sorted(this.#bests);
  }
}

function sorted(numbers: ReadonlyMap<string, number>): Readonly<Record<string, number>> {
  return Object.fromEntries([...numbers].sort(([a], [b]) => (a < b ? -1 : 1)));
}
