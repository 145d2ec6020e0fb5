import { clipped } from '../../history/text/plain-text.ts';
import { groupBy } from '../../support/group-by.ts';
import { httpProtocol } from '../definition/calls/http-protocol.ts';
import type { Protocol } from '../definition/calls/protocol.ts';
import { Transcript } from '../definition/calls/transcript.ts';
import type { BootedStore } from '../definition/nodes/node-implementation.ts';
import type { Endpoint } from '../hosts/tcp/endpoint.ts';
import type { TcpStack } from '../hosts/tcp/stack.ts';

const MAX_CHARACTERS = 200;
/**
 * The maximum number of requests listed for each host and peer. A retrying client opens a connection per attempt, so
 * the full list could be long.
 */
const MAX_REQUESTS = 3;

/** The parts of a host that are needed to describe its waits. */
export interface WaitingHost {
  readonly name: string;
  readonly isClient: boolean;
  readonly tcp: TcpStack;
  /** The protocol of incoming connections. Default: HTTP. */
  readonly protocol: Protocol | undefined;
  /** Set for a store that is running. */
  readonly store: BootedStore | undefined;
}

/**
 * Describes waits from cause to effect: locks in stores, then each server's unanswered requests by peer, then all
 * clients together.
 */
export function describeWaits(hosts: readonly WaitingHost[]): readonly string[] {
  const locks = hosts.flatMap(({ name, store }) =>
    (store?.describeLocks?.() ?? []).map((text) => `In ${name}, ${text}`),
  );
  const waiters = groupBy(hosts, ({ name, isClient }) => (isClient ? 'Clients wait' : `${name} waits`));
  const requests = [...waiters].flatMap(([subject, members]) => {
    const outgoing = members.flatMap(({ tcp }) => tcp.outgoing());
    return hosts.flatMap(({ name, protocol = httpProtocol }) => {
      const waits = outgoing
        .filter(([own]) => own.peer === name)
        .flatMap(([own, server]) => describeWait(own, server, protocol) ?? []);
      return waits.length === 0 ? [] : [`${subject} for ${name}: ${listOf(waits)}`];
    });
  });
  return [...locks, ...requests];
}

/** The first request on a connection that has no answer; undefined if there is none. */
function describeWait(own: Endpoint, server: Endpoint | undefined, protocol: Protocol): string | undefined {
  if (own.received === 0) return `a connection to port ${own.remotePort}`;
  const transcript = new Transcript(protocol);
  const writes = [own, server].flatMap((end) => end?.writes.map((write) => ({ ...write, end })) ?? []);
  const lines = writes
    .sort((a, b) => a.micros - b.micros)
    .map(({ data, end }) => ({ end, texts: transcript.read(Buffer.from(data, 'latin1'), end === server) }));
  // If the transcript has no unanswered call, fall back to the latest writes. That covers handshakes, unknown
  // protocols, and replies that were sent but lost.
  const latest = lines.filter(({ end }) => end === own).slice(own.answeredWrites);
  const request = transcript.unanswered ?? latest.flatMap(({ texts }) => texts).find((text) => text !== '');
  if (request === undefined) return undefined;
  const remark = server?.isAborted === false ? '' : ' (the peer has forgotten the connection)';
  return `"${clipped(request, MAX_CHARACTERS)}"${remark}`;
}

/**
 * Lists the waits, newest first. Older waits are often just requests that a fault left unanswered, which clients never
 * cancel.
 */
function listOf(waits: readonly string[]): string {
  const distinct = [...groupBy(waits.toReversed(), (wait) => wait)].map(([wait, { length }]) =>
    length === 1 ? wait : `${wait} on ${length} connections`,
  );
  const rest = distinct.length - MAX_REQUESTS;
  return `${[...distinct.slice(0, MAX_REQUESTS), ...(rest > 0 ? [`${rest} more`] : [])].join(', ')}.`;
}
