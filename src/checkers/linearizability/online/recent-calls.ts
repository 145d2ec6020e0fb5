import type { Cut, TrackedCall } from './tracked-call.ts';

/** Recently released calls. No verdict depends on them, but explanations cite them. */
export class RecentCalls {
  #older: TrackedCall[] = [];
  #newer: TrackedCall[] = [];

  /** @param since the cut at which the object last released calls */
  add(call: TrackedCall, since: Cut): void {
    call.since = since;
    this.#newer.push(call);
  }

  /** The calls on an object, and the cut after which they are complete; undefined if there are none. */
  on(object: number): { readonly cut: Cut | undefined; readonly calls: readonly TrackedCall[] } {
    const calls = [...this.#older, ...this.#newer].filter((call) => call.object === object);
    return { cut: calls[0]?.since, calls };
  }

  /** Drops the calls that were added before the previous call of this method. */
  forget(): void {
    this.#older = this.#newer;
    this.#newer = [];
  }
}
