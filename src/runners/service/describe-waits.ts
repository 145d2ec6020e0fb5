import type { BootedStore, Decoder } from '../../definition/nodes/node-implementation.ts';
import { clipped } from '../../history/text/plain-text.ts';
import type { Endpoint } from '../../hosts/tcp/endpoint.ts';
import type { TcpStack } from '../../hosts/tcp/stack.ts';
import { groupBy } from '../../support/group-by.ts';
import { decodeHttp } from './decode-http.ts';

const MAX_CHARACTERS = 200;
/** Of one host to one peer. A client that retries has a connection for each attempt. */
const MAX_REQUESTS = 3;

/** A host, as far as waits concern it. */
export interface WaitingHost {
  readonly name: string;
  readonly isClient: boolean;
  readonly tcp: TcpStack;
  /** For connections to it. Default: HTTP. */
  readonly decoder: Decoder | undefined;
  /** Set for a store that is running. */
  readonly store: BootedStore | undefined;
}

/**
 * Sentences from the cause to its effects: the locks in stores, then each server with each peer that owes it an answer,
 * then all clients together.
 */
export function describeWaits(hosts: readonly WaitingHost[]): readonly string[] {
  const locks = hosts.flatMap(({ name, store }) =>
    (store?.describeLocks?.() ?? []).map((text) => `In ${name}, ${text}`),
  );
  const waiters = groupBy(hosts, ({ name, isClient }) => (isClient ? 'Clients wait' : `${name} waits`));
  const requests = [...waiters].flatMap(([subject, members]) => {
    const outgoing = members.flatMap(({ tcp }) => tcp.outgoing());
    return hosts.flatMap(({ name, decoder = decodeHttp, store }) => {
      const waits = outgoing
        .filter(([own]) => own.peer === name)
        .flatMap(([own, server]) => describeWait(own, server, decoder, store?.answersEachRequest === true) ?? []);
      return waits.length === 0 ? [] : [`${subject} for ${name}: ${listOf(waits)}`];
    });
  });
  return [...locks, ...requests];
}

/** The first request on a connection that has no answer; undefined if there is none. */
function describeWait(
  own: Endpoint,
  server: Endpoint | undefined,
  decoder: Decoder,
  isCounted: boolean,
): string | undefined {
  if (own.received === 0) return `a connection to port ${own.remotePort}`;
  const decode = (writes: readonly string[], isFromServer: boolean): readonly (readonly string[])[] => {
    const read = decoder(isFromServer);
    return writes.map((data) => read(Buffer.from(data, 'latin1')));
  };
  if (!isCounted && own.answeredWrites === own.writes.length) return undefined;
  const requests = decode(own.writes, false);
  // In a pipeline, the answers to the first requests follow the last one.
  const pipelined = isCounted ? requests.flat()[decode(server?.writes ?? [], true).flat().length] : undefined;
  const request = pipelined ?? requests.slice(own.answeredWrites).flat()[0];
  if (request === undefined) return undefined;
  const remark = server?.isAborted === false ? '' : ' (the peer has forgotten the connection)';
  return `"${clipped(request, MAX_CHARACTERS)}"${remark}`;
}

/** The latest come first, since a client never cancels the requests that faults have left unanswered. */
function listOf(waits: readonly string[]): string {
  const distinct = [...groupBy(waits.toReversed(), (wait) => wait)].map(([wait, { length }]) =>
    length === 1 ? wait : `${wait} on ${length} connections`,
  );
  const rest = distinct.length - MAX_REQUESTS;
  return `${[...distinct.slice(0, MAX_REQUESTS), ...(rest > 0 ? [`${rest} more`] : [])].join(', ')}.`;
}
