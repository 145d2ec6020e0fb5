import type { Cut, TrackedCall } from './tracked-call.ts';

/**
 * Calls that the monitor has recently finished checking. They no longer affect the verdict, but are kept for a while so
 * that explanations can cite them.
 */
export class RecentCalls {
  #older: TrackedCall[] = [];
  #newer: TrackedCall[] = [];

  /** @param since the cut at which the object last released calls */
  add(call: TrackedCall, since: Cut): void {
    call.since = since;
    this.#newer.push(call);
  }

  /**
   * Returns the remembered calls on an object, and the cut since which no call has been forgotten. `cut` is undefined
   * if there are no calls.
   */
  on(object: number): { readonly cut: Cut | undefined; readonly calls: readonly TrackedCall[] } {
    const calls = [...this.#older, ...this.#newer].filter((call) => call.object === object);
    return { cut: calls[0]?.since, calls };
  }

  /** Drops the older generation of calls, which were added before the previous `forget()`. */
  forget(): void {
    this.#older = this.#newer;
    this.#newer = [];
  }
}
