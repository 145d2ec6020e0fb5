import { backOffMicros, Component, serversToTry } from 'capcheck/unstable/parts';
import type { Client, Completion, Future, Host, PlannedOperation, Task } from 'capcheck/unstable/simulation';
import {
  AWAY_MICROS,
  FIRST_BACK_OFF_MICROS,
  MAX_BACK_OFF_MICROS,
  MAX_SILENCE_MICROS,
  MAX_TRIES,
  GATEWAY_TRY_MICROS,
} from '../servers/config.ts';
import type { GatewayReply, GatewayRequest } from '../servers/messages.ts';
import type { Instances } from '../servers/users.ts';
import { onHotProfile } from '../workload.ts';

const NO_ANSWER = 'no gateway answered';
/**
 * After timeouts of this total length, a device asks all silent gateways at once, at a short interval. In turn, a large
 * region would delay its evacuation, and the only reachable gateway would get too few tries to make up for lost messages.
 */
const IN_TURN_MICROS = 2_500_000;
const RESEND_MICROS = 150_000;

/** An answer with the gateway that gave it. */
type Answer = readonly [gateway: string, reply: Exclude<GatewayReply, { status: 'unavailable' }>];

interface DeviceContext {
  readonly host: Host<GatewayRequest>;
  /** The client's local one, then the others of its region, then those of the other region. */
  readonly gateways: Instances;
}

/**
 * A viewer's device. It prefers its local gateway and retries at others, starting in its own region. After a failover,
 * it stays with the new gateway for a limited time.
 */
export class Device extends Component<DeviceContext> implements Client {
  readonly #home = this.gateways.near[0] ?? this.host.name;
  /** The other gateway that answered last, and when the device returns to its local one. */
  #fallback: { readonly gateway: string; readonly until: number } | undefined;

  *perform({ f, value }: PlannedOperation): Task<Completion> {
    const argument = value as object;
    const answer = yield* this.#ask({ kind: f, ...argument } as GatewayRequest);
    if (answer === undefined)
      return { type: f === 'play' || f === 'set-user' ? 'info' : 'fail', value, error: NO_ANSWER };
    const [node, reply] = answer;
    if (reply.status === 'page')
      return {
        type: 'ok',
        value: { ...argument, titles: reply.titles },
        extra: { node, server: reply.server, isDegraded: reply.isDegraded },
      };
    if (reply.status === 'user') return { type: 'ok', value: { ...argument, version: reply.version }, extra: { node } };
    if (reply.status === 'activity')
      return { type: 'ok', value: { ...argument, views: reply.views }, extra: { node: reply.server } };
    return {
      type: 'ok',
      value,
      extra: { node, encoding: reply.encoding, plan: reply.plan, isDegraded: reply.isDegraded },
    };
  }

  aimAtHotKey(operation: PlannedOperation): PlannedOperation {
    return onHotProfile(operation);
  }

  protected knownGateways(): readonly string[] {
    return this.gateways.all;
  }

  /** Returns the gateway that answered, and its answer. Late answers count: the only reachable gateway may be slow. */
  *#ask(message: GatewayRequest): Task<Answer | undefined> {
    const { gateway: fallback = this.#home, until = 0 } = this.#fallback ?? {};
    const preferred = this.host.now() < until ? fallback : this.#home;
    const gateways = serversToTry(preferred, this.knownGateways());
    const pending: (readonly [gateway: string, reply: Future<GatewayReply>])[] = [];
    const isSilent = (name: string): boolean => pending.every(([asked, reply]) => asked !== name || !reply.isDone);
    let silentMicros = 0;
    for (let i = 0; silentMicros < MAX_SILENCE_MICROS && i < MAX_TRIES; i++) {
      const gateway = gateways.next().value;
      const reply = this.host.ask(gateway, message);
      pending.push([gateway, reply]);
      const isUrgent = silentMicros >= IN_TURN_MICROS;
      const waitMicros = isUrgent ? RESEND_MICROS : GATEWAY_TRY_MICROS;
      if (isUrgent)
        for (const other of this.knownGateways().filter((name) => name !== gateway && isSilent(name)))
          pending.push([other, this.host.ask(other, message)]);
      yield* this.host.wait(reply, waitMicros, `${gateway} to answer ${message.kind}`);
      const answer = firstAnswer(pending);
      if (answer !== undefined) {
        if (answer[0] !== preferred) this.#fallback = { gateway: answer[0], until: this.host.now() + AWAY_MICROS };
        return answer;
      }
      // A gateway that sheds playback is reachable and will have capacity, so timeouts at other gateways must not end
      // the retries. Other requests may lack a service for a long time, and retrying them would delay playback.
      if (reply.isDone && message.kind === 'play') silentMicros = 0;
      if (reply.isDone) yield* this.host.sleep(backOffMicros(this.host, i, FIRST_BACK_OFF_MICROS, MAX_BACK_OFF_MICROS));
      else silentMicros += waitMicros;
    }
    return undefined;
  }
}

function firstAnswer(
  pending: readonly (readonly [gateway: string, reply: Future<GatewayReply>])[],
): Answer | undefined {
  for (const [gateway, { value }] of pending)
    if (value !== undefined && value.status !== 'unavailable') return [gateway, value];
  return undefined;
}
