import type { DrawnOperation, GeneratedOperation } from 'capcheck/unstable/simulation';

/**
 * Collects the operations of numbered actors (simulated users), and distributes the actors over any number of clients.
 * A client that plays several actors interleaves their operations by time, so that their delays do not add up.
 */
export class Script {
  readonly #steps: { readonly actor: number; readonly atMicros: number; readonly operation: DrawnOperation }[] = [];

  /** Adds an operation that starts `thinkMicros` after the actor's previous operation. */
  add(actor: number, thinkMicros: number, operation: DrawnOperation): void {
    const previous = this.#steps.findLast((step) => step.actor === actor);
    this.#steps.push({ actor, atMicros: (previous?.atMicros ?? 0) + thinkMicros, operation });
  }

  /** Returns the operations for the client with index `client`, out of `clients` clients in total. */
  operationsOf(client: number, clients: number): readonly GeneratedOperation[] {
    const own = this.#steps.filter(({ actor }) => actor % clients === client).sort((a, b) => a.atMicros - b.atMicros);
    return own.map(({ atMicros, operation }, i) => [
      ...operation,
      { thinkMicros: atMicros - (own[i - 1]?.atMicros ?? 0) },
    ]);
  }
}
