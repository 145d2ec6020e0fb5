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
 * A device tries gateways one at a time until it has waited this long. It then sends to all unresponsive gateways at
 * once, every `RESEND_MICROS`. Continuing one at a time would be too slow to leave a large region, and would give a
 * gateway on a lossy link too few attempts. From then on, playback is also marked as overdue.
 */
const IN_TURN_MICROS = 2_500_000;
const RESEND_MICROS = 150_000;

/** An answer with the gateway that gave it. */
type Answer = readonly [gateway: string, reply: Exclude<GatewayReply, { status: 'unavailable' }>];

interface DeviceContext {
  readonly host: Host<GatewayRequest>;
  /** The gateways in order of preference: the local gateway, the rest of its region, and then the other region. */
  readonly gateways: Instances;
}

/**
 * A viewer's device. It prefers its local gateway and retries at others, starting in its own region. After a failover,
 * it stays with the new gateway for a limited time.
 */
export class Device extends Component<DeviceContext> implements Client {
  readonly #home = this.gateways.near[0] ?? this.host.name;
  /** The gateway that this device has failed over to, and the time at which it returns to its local gateway. */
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
  *#ask(request: GatewayRequest): Task<Answer | undefined> {
    const { gateway: fallback = this.#home, until = 0 } = this.#fallback ?? {};
    const preferred = this.host.now() < until ? fallback : this.#home;
    const gateways = serversToTry(preferred, this.knownGateways());
    const pending: (readonly [gateway: string, reply: Future<GatewayReply>])[] = [];
    const isSilent = (name: string): boolean => pending.every(([asked, reply]) => asked !== name || !reply.isDone);
    let silentMicros = 0;
    let waitedMicros = 0;
    for (let i = 0; silentMicros < MAX_SILENCE_MICROS && i < MAX_TRIES; i++) {
      const isUrgent = waitedMicros >= IN_TURN_MICROS;
      const message = isUrgent && request.kind === 'play' ? { ...request, isOverdue: true } : request;
      const gateway = gateways.next().value;
      const reply = this.host.ask(gateway, message);
      pending.push([gateway, reply]);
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
      // A gateway that sheds playback is reachable and will soon have capacity, so reset the timeout budget. Do this
      // only for playback: other requests may depend on a service that stays down, and retrying them would delay
      // playback.
      if (reply.isDone && message.kind === 'play') silentMicros = 0;
      if (reply.isDone) {
        const pauseMicros = backOffMicros(this.host, i, FIRST_BACK_OFF_MICROS, MAX_BACK_OFF_MICROS);
        waitedMicros += pauseMicros;
        yield* this.host.sleep(pauseMicros);
      } else {
        waitedMicros += waitMicros;
        silentMicros += waitMicros;
      }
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
