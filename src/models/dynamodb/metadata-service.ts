import { LOOK_UP_MICROS } from './config.ts';
import { FIRST_RANGES, PartitionMap } from './partition-map.ts';
import type { Host } from '../../simulation/host.ts';
import type { Request } from '../../simulation/request.ts';
import type { Task } from '../../simulation/task.ts';

/**
 * A node of the metadata service. It answers one request after the other, so requests above its capacity wait, and their answers
 * come after the timeout of whoever asked.
 */
export class MetadataNode {
  readonly map: PartitionMap = new PartitionMap();
  readonly #host: Host;
  #busyUntil = 0;

  constructor(host: Host) {
    this.#host = host;
    if (host.restarts === 0) this.map.learn(FIRST_RANGES);
  }

  receive(request: Request): void {
    this.#host.spawn('locate', this.#answer(request));
  }

  *#answer(request: Request): Task<void> {
    const now = this.#host.now();
    this.#busyUntil = Math.max(now, this.#busyUntil) + LOOK_UP_MICROS;
    this.#host.sometimes('dynamodb: the metadata service has a queue', this.#busyUntil > now + LOOK_UP_MICROS);
    yield* this.#host.sleep(this.#busyUntil - now);
    request.reply(this.map.ranges);
  }
}
