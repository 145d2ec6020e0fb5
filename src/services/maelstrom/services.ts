import { canonicalText } from '../../history/canonical.ts';
import { effectF } from '../../history/effects.ts';
import { parseJson, withoutBigints } from '../../history/json/exact-json.ts';
import type { Host } from '../../simulation/host.ts';
import type { Place } from '../../simulation/node.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Task } from '../../simulation/task.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import { claimKey, type KeyedRequests, PROCESSING_MILLIS } from '../support/idempotency-keys.ts';
import { type Body, bodyOf, type Envelope, envelopeOf, excerpt } from './protocol/envelope.ts';
import { ERROR_CODES } from './protocol/replies.ts';
import type { Wire } from './protocol/wire.ts';
import { PAYMENT_CODES } from './workloads/payments.ts';

/** Returns the reply to a request of `client`, or a task if that takes time; undefined for an unknown type of request. */
type Service = (client: string, request: Body) => Body | Task<Body> | undefined;

const SERVICES: Readonly<Record<string, (host: Host) => Service>> = {
  'lin-kv': () => keyValueService(linearizableStore()),
  'seq-kv': (host) => keyValueService(sequentialStore((bound) => host.randomBelow(bound))),
  'lww-kv': (host) =>
    keyValueService(
      lastWriteWinsStore(
        (bound) => host.randomBelow(bound),
        () => host.now(),
      ),
    ),
  'lin-tso'() {
    let next = 0;
    return (_client, { type }) => (type === 'ts' ? { type: 'ts_ok', ts: next++ } : undefined);
  },
};

const PAYMENT_PROVIDER = 'payment-provider';

/** The ids of Maelstrom's services, and of ours. */
export const SERVICE_IDS: readonly string[] = [...Object.keys(SERVICES), PAYMENT_PROVIDER];

const PLACE: Place = { rack: 'services', zone: 'services', region: 'region-1' };

/** Adds a node for each of Maelstrom's services. They are not part of the plan's topology, so no fault affects them. */
export function addServices(simulation: Simulation, wire: Wire): void {
  for (const [id, create] of Object.entries(SERVICES)) addService(simulation, wire, id, create);
}

/**
 * Adds the counterpart of `paymentProvider()`, which records the effect `charge` when money moves.
 *
 * @param recordsEffects false during recovery probes, whose effects have no operation to explain them
 */
export function addPaymentProvider(simulation: Simulation, wire: Wire, recordsEffects: () => boolean): void {
  addService(simulation, wire, PAYMENT_PROVIDER, (host) => paymentService(host, recordsEffects));
}

function addService(simulation: Simulation, wire: Wire, id: string, create: (host: Host) => Service): void {
  simulation.addNode(id, PLACE, 'client', (host) => {
    const service = create(host);
    return {
      receive({ message }) {
        const envelope = message as Envelope;
        const request = bodyOf(envelope);
        const { type, msg_id: requestId } = request;
        const reply = service(envelope.src, request);
        // A node may answer an unexpected reply with an error. Replying to that error would loop forever.
        if (reply === undefined && (type === 'error' || (request['in_reply_to'] ?? null) !== null)) return;
        const send = (body: Body): void =>
          wire.send(host, envelopeOf(id, envelope.src, { ...body, in_reply_to: requestId }));
        if (reply === undefined)
          send(errorBody('not-supported', `${id} does not support the type ${canonicalText(type)}`));
        else if (Symbol.iterator in reply) host.spawn('request', sendResult(reply, send));
        else send(reply);
      },
    };
  });
}

function* sendResult(task: Task<Body>, send: (body: Body) => void): Task<void> {
  send(yield* task);
}

function paymentService(host: Host, recordsEffects: () => boolean): Service {
  const requests: KeyedRequests<Body> = new Map();
  let ids = 0;
  function* charge({ idempotency_key: given = null, account = null, amount }: Body): Task<Body> {
    if (!Number.isSafeInteger(amount) || Number(amount) < 1)
      return errorBody('malformed-request', 'expected a positive integer in "amount"');
    const key = given === null ? undefined : canonicalText(given);
    const fingerprint = canonicalText([account, amount]);
    const repeat = key === undefined ? undefined : claimKey(requests, key, fingerprint);
    if (repeat?.kind === 'replayed') return repeat.reply;
    if (repeat?.kind === 'other-parameters')
      return { type: 'error', code: PAYMENT_CODES.keyReused, text: repeat.message };
    if (repeat !== undefined) return errorBody('temporarily-unavailable', repeat.message);
    yield* host.sleep(PROCESSING_MILLIS * MICROS_PER_MILLI);
    const reply = { type: 'charge_ok', id: `ch_${++ids}` };
    if (recordsEffects()) host.observe(effectF('charge'), { id: reply.id, amount, customer: withoutBigints(account) });
    if (key !== undefined) requests.set(key, { fingerprint, reply });
    return reply;
  }
  return (_client, request) => (request['type'] === 'charge' ? charge(request) : undefined);
}

/** Keys and values are any JSON, compared by content. A missing field is `null`, as in Maelstrom. */
function keyValueService(store: Store): Service {
  return (client, request) => {
    const operation = operationOf(request);
    return operation && store.apply(client, canonicalText(request['key']), operation);
  };
}

function operationOf(request: Body): ((value: string | undefined) => Outcome<Body>) | undefined {
  const missing = { reply: errorBody('key-does-not-exist', 'key does not exist') };
  switch (request['type']) {
    case 'read':
      return (value) => (value === undefined ? missing : { reply: { type: 'read_ok', value: parseJson(value) } });
    case 'write':
      return () => ({ reply: { type: 'write_ok' }, write: canonicalText(request['value']) });
    case 'cas':
      return (value) => {
        const from = canonicalText(request['from']);
        if (value === undefined && request['create_if_not_exists'] !== true) return missing;
        if (value === undefined || value === from)
          return { reply: { type: 'cas_ok' }, write: canonicalText(request['to']) };
        return {
          reply: errorBody('precondition-failed', `current value ${excerpt(value)} is not ${excerpt(from)}`),
        };
      };
    default:
      return undefined;
  }
}

function errorBody(name: keyof typeof ERROR_CODES, text: string): Body {
  return { type: 'error', code: ERROR_CODES[name].code, text };
}

/** The result of a request on one key. Values are canonical JSON texts; undefined stands for a missing key. */
interface Outcome<Reply> {
  readonly reply: Reply;
  /** The value to store; undefined if the request does not write. */
  readonly write?: string;
}

/** The state of a key-value service, which decides what each request observes. */
interface Store {
  /** Applies a client's request to a key. `request` must be a pure function of the key's value. */
  apply<Reply>(client: string, key: string, request: (value: string | undefined) => Outcome<Reply>): Reply;
}

/** Returns a uniform random integer in [0, bound). */
type RandomBelow = (bound: number) => number;

/** Each request observes the latest state. */
function linearizableStore(): Store {
  const values = new Map<string, string>();
  return {
    apply(_client, key, request) {
      const { reply, write } = request(values.get(key));
      if (write !== undefined) values.set(key, write);
      return reply;
    },
  };
}

/** The number of states that a sequential store can serve, as in Maelstrom. */
const KEPT_STATES = 32;

/**
 * A sequentially consistent store. Each request sees a random state that is no older than the last state its client
 * saw. A request that would change that state runs on the latest state instead.
 */
export function sequentialStore(randomBelow: RandomBelow): Store {
  const values = new Map<string, string>();
  /** Undo records of the latest writes, oldest first. State `n` is the result of the first `n` writes. */
  const recent: { readonly key: string; readonly before: string | undefined }[] = [];
  const observed = new Map<string, number>();
  let latest = 0;
  return {
    apply(client, key, request) {
      const oldest = latest - recent.length;
      const earliest = Math.max(oldest, observed.get(client) ?? 0);
      const state = earliest + randomBelow(latest - earliest + 1);
      const overwrite = recent.slice(state - oldest).find((undo) => undo.key === key);
      const value = overwrite === undefined ? values.get(key) : overwrite.before;
      const past = request(value);
      if (past.write === undefined || past.write === value) {
        observed.set(client, state);
        return past.reply;
      }
      const { reply, write } = request(values.get(key));
      if (write !== undefined) {
        if (recent.push({ key, before: values.get(key) }) === KEPT_STATES) recent.shift();
        values.set(key, write);
        latest++;
      }
      observed.set(client, latest);
      return reply;
    },
  };
}

const REPLICAS = 2;

/** A key's replicas always agree once it has gone this long without a write. */
const CONVERGENCE_MICROS = 1_000_000;

interface Version {
  /** A Lamport timestamp, with the replica as the least significant digit, so that no two are equal. */
  readonly timestamp: number;
  readonly value: string | undefined;
}

const MISSING: Version = { timestamp: -1, value: undefined };

/**
 * An eventually consistent store. Each request is served by a random replica, which sometimes first catches up with the
 * key's newest version.
 */
export function lastWriteWinsStore(randomBelow: RandomBelow, nowMicros: () => number): Store {
  const keys = new Map<string, { readonly versions: Version[]; writtenMicros: number }>();
  return {
    apply(_client, key, request) {
      const entry = keys.get(key) ?? { versions: Array.from({ length: REPLICAS }, () => MISSING), writtenMicros: 0 };
      keys.set(key, entry);
      const { versions } = entry;
      const newest = versions.reduce((a, b) => (b.timestamp > a.timestamp ? b : a));
      if (nowMicros() - entry.writtenMicros >= CONVERGENCE_MICROS) versions.fill(newest);
      const replica = randomBelow(REPLICAS);
      if (randomBelow(2) === 0) versions[replica] = newest;
      const { timestamp, value } = versions[replica]!;
      const { reply, write } = request(value);
      if (write !== undefined) {
        versions[replica] = { timestamp: (Math.floor(timestamp / REPLICAS) + 1) * REPLICAS + replica, value: write };
        entry.writtenMicros = nowMicros();
      }
      return reply;
    },
  };
}
