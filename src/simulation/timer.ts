const NOT_QUEUED = -1;

/** An action that the kernel calls later, unless it is cancelled. A cancelled timer leaves no mark in the digest. */
export class Timer {
  /** The slot of the timer's event in the kernel's queue. */
  slot: number = NOT_QUEUED;
  readonly action: () => void;
  readonly #queue: { remove(slot: number): unknown };
  readonly #node: { readonly epoch: number } | undefined;
  readonly #epoch: number | undefined;
  #isCancelled = false;

  constructor(
    queue: { remove(slot: number): unknown },
    node: { readonly epoch: number } | undefined,
    action: () => void,
  ) {
    this.#queue = queue;
    this.#node = node;
    this.#epoch = node?.epoch;
    this.action = action;
  }

  cancel(): void {
    if (this.slot !== NOT_QUEUED) this.#queue.remove(this.slot);
    this.slot = NOT_QUEUED;
    this.#isCancelled = true;
  }

  /** Called when its event has left the queue. Returns false if the timer was cancelled or its node has crashed. */
  dequeue(): boolean {
    this.slot = NOT_QUEUED;
    return !this.#isCancelled && this.#epoch === this.#node?.epoch;
  }
}
