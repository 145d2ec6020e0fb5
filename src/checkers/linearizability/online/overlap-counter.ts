import type { Spec } from '../spec.ts';
import type { TrackedCall } from './tracked-call.ts';

/**
 * Counts how often a read and an update overlap on one object, or two updates if the spec has no reads. The verdict
 * reports the total, because a history without overlaps is a weak test.
 */
export class OverlapCounter {
  /** Includes the crashed updates, which never return. */
  activeUpdates: number;
  #activeReads = 0;
  readonly #specHasReads: boolean;

  constructor(spec: Spec, crashedUpdates: number) {
    this.#specHasReads = (spec.readOnly?.length ?? 0) > 0;
    this.activeUpdates = crashedUpdates;
  }

  /** Returns the number of overlaps that begin with this invocation. */
  invoke(call: TrackedCall): number {
    if (call.invocation.outcome === 'fail') return 0;
    const overlaps = !call.isRead && this.#specHasReads ? this.#activeReads : this.activeUpdates;
    this.#changeActive(call, 1);
    return overlaps;
  }

  complete(call: TrackedCall): void {
    if (call.invocation.outcome !== 'fail') this.#changeActive(call, -1);
  }

  #changeActive({ isRead, invocation }: TrackedCall, change: number): void {
    if (!isRead) this.activeUpdates += change;
    else if (invocation.outcome === 'ok') this.#activeReads += change;
  }
}
