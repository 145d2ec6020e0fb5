const FIRST_PAUSE_MICROS = 50_000;
const MAX_PAUSE_MICROS = 1_600_000;
/** How long a client avoids a host after a failure. */
const AVOID_MICROS = 1_000_000;

/** Makes a client back off after errors. Otherwise a node that is down would use up the run's operations. */
export class BackOff {
  /** The pause before the next operation. It doubles with each error in a row. */
  pauseMicros = 0;
  readonly #avoidedUntil = new Map<string, number>();

  /** The hosts that haven't failed recently, or all hosts if every one has. */
  preferred(hosts: readonly string[], nowMicros: number): readonly string[] {
    const healthy = hosts.filter((host) => (this.#avoidedUntil.get(host) ?? nowMicros) <= nowMicros);
    return healthy.length > 0 ? healthy : hosts;
  }

  answered(): void {
    this.pauseMicros = 0;
  }

  /** @param hosts the hosts that the operation picked */
  failed(hosts: readonly string[], nowMicros: number): void {
    this.pauseMicros = Math.min(MAX_PAUSE_MICROS, Math.max(FIRST_PAUSE_MICROS, 2 * this.pauseMicros));
    for (const host of hosts) this.#avoidedUntil.set(host, nowMicros + AVOID_MICROS);
  }
}
