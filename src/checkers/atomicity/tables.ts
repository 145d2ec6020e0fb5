import { type Baseline, type Experiment, operationsOf, type RowChange, type Trial } from './experiment.ts';

/** Learns how a service uses its tables. Only what two runs of a serial order have in common counts. */
export class Tables {
  readonly #baseline: Baseline;
  readonly #compared: readonly string[];
  readonly #read: Set<string>;
  readonly #written = new Set<string>();
  readonly #changed = new Set<string>();
  /** The tables that each operation changes when it runs alone. */
  readonly #changedBy = new Map<string, readonly string[]>();

  /** @param compared tables that never count as write-only, or as those of background work */
  constructor(baseline: Baseline, compared: readonly string[]) {
    this.#baseline = baseline;
    this.#compared = compared;
    this.#read = new Set([...baseline.reads, ...compared.map((table) => table.toLowerCase())]);
  }

  /** The tables that change without any request, and to which no operation writes. They are not compared. */
  get ofBackground(): readonly string[] {
    return this.#baseline.changed.filter(
      (table) => !this.#written.has(table.toLowerCase()) && !this.#compared.includes(table),
    );
  }

  /** The tables that operations change. */
  get changed(): readonly string[] {
    return [...this.#changed];
  }

  /** Whether background work reads a table. */
  isPolled(table: string): boolean {
    return this.#baseline.reads.includes(table.toLowerCase());
  }

  /** Compares two runs of one serial order. */
  learn(one: Trial, other: Trial): void {
    const common = (namesOf: (trial: Trial) => readonly string[]): readonly string[] => {
      const others = new Set(namesOf(other));
      return [...new Set(namesOf(one))].filter((name) => others.has(name));
    };
    for (const table of common(({ reads }) => reads)) this.#read.add(table);
    for (const table of common(({ writes }) => writes)) this.#written.add(table);
    const changed = common(({ changes }) => changes.map(({ table }) => table));
    for (const table of changed) this.#changed.add(table);
    if (one.replies.length === 1) this.#changedBy.set(one.replies[0]!.operation, changed);
  }

  /**
   * Returns a test for the changes that only give notes in an experiment: new rows of a log, and keys such as locks, which
   * no serial order leaves behind and which will expire. If an operation changes nothing but write-only tables, they are
   * its purpose and no log.
   */
  minorIn(experiment: Experiment, { reads, writes }: Trial): (change: RowChange) => boolean {
    const purposes = operationsOf(experiment).flatMap((operation) => {
      const changed = this.#changedBy.get(operation) ?? [];
      return changed.every((table) => this.#isWriteOnly(table)) ? changed : [];
    });
    // A log of errors is written in no serial order.
    const isLog = (name: string): boolean =>
      this.#isWriteOnly(name) || (writes.includes(name) && !reads.includes(name) && !this.#read.has(name));
    return ({ table, before, expires }) =>
      before === null &&
      (expires
        ? !this.#changed.has(table) || this.#isWorkerLock(table)
        : isLog(table.toLowerCase()) && !purposes.includes(table));
  }

  /** A worker may by chance hold its lock at the end of two serial runs. */
  #isWorkerLock(table: string): boolean {
    return this.#baseline.writes.includes(table.toLowerCase()) && !this.#compared.includes(table);
  }

  /** A table that no call names is used by a trigger or a procedure, which may read it. */
  #isWriteOnly(table: string): boolean {
    return this.#written.has(table.toLowerCase()) && !this.#read.has(table.toLowerCase());
  }
}
