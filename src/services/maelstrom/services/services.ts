import { canonicalText } from '../../../history/canonical.ts';
import { parseJson } from '../../../history/json/exact-json.ts';
import type { Host } from '../../../simulation/host.ts';
import type { Place } from '../../../simulation/node.ts';
import type { Simulation } from '../../../simulation/simulation.ts';
import { abbreviate, type Body, bodyOf, type Envelope, envelopeOf } from '../protocol/envelope.ts';
import { ERROR_CODES, type ErrorName } from '../protocol/error-codes.ts';
import type { Wire } from '../protocol/wire.ts';
import { lastWriteWinsStore, linearizableStore, type Outcome, sequentialStore, type Store } from './store.ts';

/** Returns the reply to a request of `client`; undefined for an unknown type of request. */
type Service = (client: string, request: Body) => Body | undefined;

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

/** The ids of Maelstrom's services. */
export const SERVICE_IDS: readonly string[] = Object.keys(SERVICES);

const PLACE: Place = { rack: 'services', zone: 'services', region: 'region-1' };

/** Adds a node for each service. They are not part of the plan's topology, so no fault affects them. */
export function addServices(simulation: Simulation, wire: Wire): void {
  for (const [id, create] of Object.entries(SERVICES))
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
          const body = reply ?? errorBody('not-supported', `${id} does not support the type ${canonicalText(type)}`);
          wire.send(host, envelopeOf(id, envelope.src, { ...body, in_reply_to: requestId }));
        },
      };
    });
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
          reply: errorBody('precondition-failed', `current value ${abbreviate(value)} is not ${abbreviate(from)}`),
        };
      };
    default:
      return undefined;
  }
}

function errorBody(name: ErrorName, text: string): Body {
  return { type: 'error', code: ERROR_CODES[name].code, text };
}
