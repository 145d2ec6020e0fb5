import { backOffMicros, Component, Failover } from 'capcheck/unstable/parts';
import {
  type Client,
  type Completion,
  type Host,
  timeoutOf,
  type PlannedOperation,
  type Task,
} from 'capcheck/unstable/simulation';
import type { Config } from '../servers/config.ts';
import type { CellReply, CellRequest, Locate, RingpopMessage, TripRequest } from '../servers/messages.ts';
import { inOnePlace } from '../workload.ts';

const TRIP_TRY_MICROS = 1_500_000;
const SHORT_TIMEOUT_MICROS = 800_000;
const FIRST_BACK_OFF_MICROS = 50_000;
const MAX_BACK_OFF_MICROS = 400_000;

interface PhoneClientContext {
  readonly host: Host<RingpopMessage>;
  readonly config: Config;
  /** All nodes, starting with the client's local one. */
  readonly nodes: readonly string[];
}

/** The phones of some drivers and riders. */
export class PhoneClient extends Component<PhoneClientContext> implements Client {
  readonly #failover = new Failover<CellRequest>(this.host, this.nodes);

  perform(operation: PlannedOperation): Task<Completion> {
    const { id, f, value } = operation;
    switch (f) {
      case 'locate':
      case 'resend-location': {
        const { driver, cell, number = id } = value as Pick<Locate, 'driver' | 'cell'> & Partial<Locate>;
        return this.#locate({ kind: 'locate', driver, cell, number }, value);
      }
      case 'nearby': {
        const { cell } = value as { readonly cell: string };
        return this.#search({ kind: f, cell }, value);
      }
      case 'dispatch':
      case 'end-trip':
      case 'trip': {
        const { trip, cell = null } = value as { readonly trip: string; readonly cell?: string };
        return this.#decide({ kind: f, trip, cell }, operation);
      }
      default:
        throw new RangeError(
          `unknown operation "${f}". Available: locate, resend-location, nearby, dispatch, end-trip, trip`,
        );
    }
  }

  aimAtHotKey(operation: PlannedOperation): PlannedOperation {
    return inOnePlace(operation);
  }

  *#locate(message: CellRequest, value: unknown): Task<Completion> {
    const reply = yield* this.#request(message);
    return reply === undefined ? { type: 'info', value, error: 'no node answered' } : { type: 'ok', value };
  }

  *#search(message: CellRequest, value: unknown): Task<Completion> {
    const reply = yield* this.#request(message);
    if (reply === undefined) return { type: 'fail', value, error: 'no node answered' };
    return { type: 'ok', value: { cell: message.cell, drivers: reply.drivers } };
  }

  /** Retries a trip request until it is decided. The trip's name is the same each time, so it is decided only once. */
  *#decide(message: TripRequest, operation: PlannedOperation): Task<Completion> {
    const { value } = operation;
    const deadline = this.host.now() + timeoutOf(operation, this.config.requestTimeoutMicros, SHORT_TIMEOUT_MICROS);
    const nodes = this.#failover.serversToTry();
    let error = 'no node answered';
    for (let i = 0; this.host.now() < deadline; i++) {
      const timeout = Math.min(TRIP_TRY_MICROS, deadline - this.host.now());
      const node = nodes.next().value;
      const reply = yield* this.host.call(node, message, timeout);
      if (reply !== undefined) this.#failover.preferred = node;
      if (reply?.status === 'decided')
        return { type: 'ok', value: { ...(value as object), ...(reply.trip ?? { driver: null, status: 'unknown' }) } };
      if (reply !== undefined) error = reply.why;
      yield* this.host.sleep(backOffMicros(this.host, i, FIRST_BACK_OFF_MICROS, MAX_BACK_OFF_MICROS));
    }
    return { type: message.kind === 'trip' ? 'fail' : 'info', value, error };
  }

  /** Tries the nodes one at a time. Once half the timeout has passed, broadcasts the request to all nodes. */
  #request(message: CellRequest): Task<CellReply | undefined> {
    const { tryTimeoutMicros: tryMicros, requestTimeoutMicros } = this.config;
    const broadcastMicros = requestTimeoutMicros / 2;
    return this.#failover.ask(message, { tryMicros, mayTry: (i) => i * tryMicros < broadcastMicros, broadcastMicros });
  }
}
