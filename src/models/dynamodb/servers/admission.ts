import { Component } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';

/**
 * Admission control that remembers its decisions, so that a duplicate request gets the same answer and is not charged
 * twice.
 */
export class Admission extends Component<{ host: Host; mark: string }> {
  readonly #decisions = new Map<string, boolean>();

  /** @param pay takes the capacity for the request, and returns whether there was enough */
  admits(id: string, pay: () => boolean): boolean {
    let isAdmitted = this.#decisions.get(id);
    if (isAdmitted === undefined) {
      isAdmitted = pay();
      this.#decisions.set(id, isAdmitted);
      this.host.sometimes(this.mark, !isAdmitted);
    }
    return isAdmitted;
  }
}
