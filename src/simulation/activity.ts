/**
 * Tracks outstanding work, so that we can tell when the nodes are idle. Packets in flight and disk syncs count as work,
 * but sleeps and timeouts don't. Tracking has no effect on the run.
 */
export class Activity {
  /** How many pieces of work have been scheduled so far. */
  count = 0;
  /** When the last scheduled piece of work ends. */
  untilMicros = 0;

  add(endMicros: number): void {
    this.count++;
    if (endMicros > this.untilMicros) this.untilMicros = endMicros;
  }
}
