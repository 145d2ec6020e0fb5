import type { Host } from 'capcheck/unstable/simulation';
import { DELIVERY_MISSES, DELIVERY_WINDOW } from './config.ts';

/** Version 1 only counts consecutive deliveries without an answer. */
interface StateV1 {
  readonly misses: number;
}

/** Version 2 adds a window size, which halves with each unanswered delivery and grows with each acknowledgement. */
interface StateV2 extends StateV1 {
  readonly window: number;
}

/**
 * Limits the items in flight to one device. The code has two versions, which are hot-swapped while the device stays
 * connected.
 */
export class FlowControl {
  readonly #host: Host;
  #state: StateV1 | StateV2;

  constructor(host: Host) {
    this.#host = host;
    this.#state = stateFor(host.version, 0);
  }

  get window(): number {
    return this.#host.version === 1 ? DELIVERY_WINDOW : (this.#state as StateV2).window;
  }

  get isSessionDead(): boolean {
    return this.#state.misses >= DELIVERY_MISSES;
  }

  record(isAcknowledged: boolean): void {
    const misses = isAcknowledged ? 0 : this.#state.misses + 1;
    const window = isAcknowledged ? Math.min(this.window + 1, DELIVERY_WINDOW) : Math.ceil(this.window / 2);
    this.#state = this.#host.version === 1 ? { misses } : { misses, window };
  }

  /** Converts the state to the running version's format after an upgrade or a rollback. */
  codeChange(): void {
    this.#state = stateFor(this.#host.version, this.#state.misses);
  }
}

function stateFor(version: number, misses: number): StateV1 | StateV2 {
  return version === 1 ? { misses } : { misses, window: DELIVERY_WINDOW };
}
