import { Component, Processor } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import { type Config, GATEWAY_TRY_MICROS, QUEUE_MICROS } from './config.ts';
import type { GatewayRequest } from './messages.ts';

/** Request priorities, from 1 (critical) to 100 (shed first). */
const PRIORITIES: Readonly<Record<GatewayRequest['kind'], number>> = {
  play: 10,
  'get-user': 30,
  'set-user': 30,
  browse: 60,
  activity: 70,
};
const KINDS = Object.keys(PRIORITIES) as readonly GatewayRequest['kind'][];

/** Whether a gateway with this much unfinished work refuses a request. */
export function sheds(kind: GatewayRequest['kind'], queuedMicros: number): boolean {
  const load = queuedMicros / QUEUE_MICROS;
  return PRIORITIES[kind] > 100 * (1 - load * load * load);
}

/**
 * Load shedding by priority: a gateway admits at most as many requests as it can serve before their devices time out. The
 * priority that a request needs rises with the cube of the load (A. Gonigberg et al., "Keeping Netflix Reliable Using
 * Prioritized Load Shedding", 2020).
 */
export class LoadShedder extends Component<{ host: Host; config: Config }> {
  readonly #processor = new Processor(this.host);
  /** Number of admitted requests that have not been served yet. */
  #requests = 0;

  /** Admits and processes a request. Returns false if the request is shed. */
  *admit(kind: GatewayRequest['kind'], isOverdue = false): Task<boolean> {
    const queuedMicros = this.#requests * this.config.workMicros;
    // Among requests of equal priority, admission is a lottery, which a device can lose for any length of time. So the
    // end of the queue is kept for overdue playback.
    const isShed = isOverdue ? queuedMicros >= GATEWAY_TRY_MICROS : sheds(kind, queuedMicros);
    const isLast = !isShed || kind !== 'play' || KINDS.every((other) => sheds(other, queuedMicros));
    this.host.always(isLast, 'playback is shed only if everything else is', () => ({ queuedMicros }));
    this.host.always(!isShed || this.#requests > 0, 'an idle gateway sheds nothing', () => ({ kind }));
    this.host.sometimes('netflix: a gateway sheds load', isShed);
    return !isShed && (yield* this.process(kind));
  }

  protected *process(kind: GatewayRequest['kind']): Task<true> {
    const waitMicros = this.#requests * this.config.workMicros;
    this.host.always(waitMicros < GATEWAY_TRY_MICROS, 'an admitted request starts before its device times out', () => ({
      waitMicros,
      kind,
    }));
    this.#requests++;
    yield* this.#processor.work(this.config.workMicros);
    this.#requests--;
    return true;
  }
}
