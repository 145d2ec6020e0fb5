/**
 * Tells whether the nodes are still reacting to something. Work is any scheduled event that ends by itself, such as a
 * packet in flight or a disk sync. A sleep or a timeout is not work. Tracking it does not influence the run.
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
