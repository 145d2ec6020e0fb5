import type { DrawnOperation, GeneratedOperation } from 'capcheck/unstable/simulation';

/**
 * The operations of several numbered actors, for any number of clients. A client that plays several actors interleaves
 * their operations by time, so that their delays do not add up.
 */
export class Script {
  readonly #steps: { readonly actor: number; readonly atMicros: number; readonly operation: DrawnOperation }[] = [];

  /** Adds an operation, with its delay after the actor's previous one. */
  add(actor: number, thinkMicros: number, operation: DrawnOperation): void {
    const previous = this.#steps.findLast((step) => step.actor === actor);
    this.#steps.push({ actor, atMicros: (previous?.atMicros ?? 0) + thinkMicros, operation });
  }

  /** The operations of one of `clients` clients, counted from 0. */
  operationsOf(client: number, clients: number): readonly GeneratedOperation[] {
    const own = this.#steps.filter(({ actor }) => actor % clients === client).sort((a, b) => a.atMicros - b.atMicros);
    return own.map(({ atMicros, operation }, i) => [
      ...operation,
      { thinkMicros: atMicros - (own[i - 1]?.atMicros ?? 0) },
    ]);
  }
}
