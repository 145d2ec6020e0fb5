import {
  AWAY_MICROS,
  FIRST_BACK_OFF_MICROS,
  MOST_BACK_OFF_MICROS,
  MOST_SILENCES,
  MOST_TRIES,
  GATEWAY_TRY_MICROS,
} from './config.ts';
import type { GatewayReply, GatewayRequest } from './messages.ts';
import { onHotProfile } from './workload.ts';
import { backOffMicros } from '../parts/back-off.ts';
import { serversToTry } from '../parts/failover.ts';
import type { Future } from '../../simulation/future.ts';
import type { Host } from '../../simulation/host.ts';
import type { Task } from '../../simulation/task.ts';
import type { Client } from '../../workloads/client-program.ts';
import type { Completion, PlannedOperation } from '../../workloads/planned-operation.ts';

const NO_ANSWER = 'no gateway answered';

/** An answer with the gateway that gave it. */
type Answer = readonly [gateway: string, reply: Exclude<GatewayReply, { status: 'unavailable' }>];

/**
 * A device of a viewer. It prefers its own gateway, and retries at others, first in its own region. It stays with another
 * gateway that has answered for a limited time.
 */
export class Device implements Client {
  readonly #host: Host;
  readonly #gateways: readonly string[];
  readonly #home: string;
  /** The other gateway that answered last, and when the device returns to its own one. */
  #refuge: { readonly gateway: string; readonly until: number } | undefined;

  /** @param gateways the client's local one, then the others of its region, then those of the other region */
  constructor(host: Host, gateways: readonly string[]) {
    this.#host = host;
    this.#gateways = gateways;
    this.#home = gateways[0] ?? host.name;
  }

  *perform({ f, value }: PlannedOperation): Task<Completion> {
    const asked = value as object;
    const answer = yield* this.#ask({ kind: f, ...asked } as GatewayRequest);
    if (answer === undefined)
      return { type: f === 'play' || f === 'set-user' ? 'info' : 'fail', value, error: NO_ANSWER };
    const [node, reply] = answer;
    if (reply.status === 'page')
      return { type: 'ok', value: { ...asked, titles: reply.titles }, extra: { node, isDegraded: reply.isDegraded } };
    if (reply.status === 'user') return { type: 'ok', value: { ...asked, version: reply.version }, extra: { node } };
    if (reply.status === 'activity')
      return { type: 'ok', value: { ...asked, views: reply.views }, extra: { node: reply.server } };
    return { type: 'ok', value, extra: { node, encoding: reply.encoding, plan: reply.plan } };
  }

  aimAtHotKey(operation: PlannedOperation): PlannedOperation {
    return onHotProfile(operation);
  }

  /**
   * Returns the gateway that answered, and its answer. Late answers count: the only gateway in reach may be a slow one.
   */
  *#ask(message: GatewayRequest): Task<Answer | undefined> {
    const { gateway: refuge = this.#home, until = 0 } = this.#refuge ?? {};
    const preferred = this.#host.now() < until ? refuge : this.#home;
    const gateways = serversToTry(preferred, this.#gateways);
    const asked: (readonly [gateway: string, reply: Future<GatewayReply>])[] = [];
    let silences = 0;
    for (let nth = 0; silences < MOST_SILENCES && nth < MOST_TRIES; nth++) {
      const gateway = gateways.next().value;
      const reply = this.#host.ask<GatewayReply>(gateway, message);
      asked.push([gateway, reply]);
      yield* this.#host.wait(reply, GATEWAY_TRY_MICROS, `${gateway} to answer ${message.kind}`);
      const answer = firstAnswer(asked);
      if (answer !== undefined) {
        if (answer[0] !== preferred) this.#refuge = { gateway: answer[0], until: this.#host.now() + AWAY_MICROS };
        return answer;
      }
      // A gateway that sheds playback is in reach and will have room: the silence of others must not end the tries.
      // Other requests may lack a service for long, and would keep the device from playing meanwhile.
      if (reply.isDone && message.kind === 'play') silences = 0;
      if (reply.isDone)
        yield* this.#host.sleep(backOffMicros(this.#host, nth, FIRST_BACK_OFF_MICROS, MOST_BACK_OFF_MICROS));
      else silences++;
    }
    return undefined;
  }
}

function firstAnswer(asked: readonly (readonly [gateway: string, reply: Future<GatewayReply>])[]): Answer | undefined {
  for (const [gateway, { value }] of asked)
    if (value !== undefined && value.status !== 'unavailable') return [gateway, value];
  return undefined;
}
