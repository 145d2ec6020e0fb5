import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';
import type { Fix } from '../workload.ts';

/** The reporting intervals for a car that a rider is watching, and for an idle car. */
export const ON_TRIP_MICROS = 500_000;
const IDLE_MICROS = 4_000_000;

/** Adaptive sampling: a driver's app reports only its newest position, and less often while nobody watches it. */
export class Sampler {
  readonly #host: Host;
  readonly #changed: Condition;
  #unsent: { readonly fix: Fix; readonly dueAt: number } | undefined;
  #sentAt = -Infinity;

  /** @param report returns once a server has the position */
  constructor(host: Host, report: (fix: Fix) => Task<void>) {
    this.#host = host;
    this.#changed = new Condition(host, 'a new position');
    host.spawn('sample positions', this.#run(report));
  }

  /** Records a new position. It replaces any unsent position, and never delays a report that is already scheduled. */
  record(fix: Fix): void {
    const dueAt = this.#sentAt + this.intervalFor(fix);
    const planned = this.#unsent?.dueAt;
    this.#host.sometimes('geo: an app skips a position', planned !== undefined);
    this.#host.sometimes('geo: a trip brings a report forward', planned !== undefined && dueAt < planned);
    this.#unsent = { fix, dueAt: Math.min(dueAt, planned ?? Infinity) };
    this.#changed.notify();
  }

  protected intervalFor({ isOnTrip }: Fix): number {
    return isOnTrip ? ON_TRIP_MICROS : IDLE_MICROS;
  }

  *#run(report: (fix: Fix) => Task<void>): Task<void> {
    for (;;) {
      while (this.#unsent === undefined || this.#unsent.dueAt > this.#host.now())
        yield* this.#changed.wait((this.#unsent?.dueAt ?? Infinity) - this.#host.now());
      const { fix } = this.#unsent;
      [this.#unsent, this.#sentAt] = [undefined, this.#host.now()];
      yield* report(fix);
    }
  }
}
