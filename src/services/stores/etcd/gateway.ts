import type * as Http from 'node:http';
import type { LiveHost, RoleContext } from '../../definition/nodes/live-role.ts';
import { importPackage } from '../../support/machine.ts';
import { classified, findHost } from '../requests.ts';

export const CLIENT_PORT = 2379;
export const PEER_PORT = 2380;

export interface EtcdMember {
  readonly ID: string;
  readonly peerURLs: readonly string[];
}

export interface EtcdReply {
  readonly members?: readonly EtcdMember[];
  readonly kvs?: readonly { readonly value: string }[];
  readonly succeeded?: boolean;
  readonly leader?: string;
  readonly header: { readonly member_id: string; readonly revision: string };
}

/** Sends a request to etcd's JSON gateway, which needs no client library. */
export async function post(host: string, path: string, body: object, port: number = CLIENT_PORT): Promise<EtcdReply> {
  // Use `node:http`, because loading `fetch` in every simulated process would cost more than running etcd itself.
  const { request } = await importPackage<typeof Http>('node:http');
  const sent = new Promise<{ status: number | undefined; text: string }>((resolve, reject) => {
    const receive = (response: Http.IncomingMessage): void => {
      let text = '';
      response.setEncoding('utf8').on('data', (part: string) => (text += part));
      response.on('error', reject).on('end', () => resolve({ status: response.statusCode, text }));
    };
    const headers = { 'content-type': 'application/json' };
    request({ host, port, method: 'POST', path: `/v3/${path}`, headers }, receive)
      .on('error', reject)
      .end(JSON.stringify(body));
  });
  const { status, text } = await classified(sent);
  if (status !== 200) throw new Error(`${status}: ${text}`);
  return JSON.parse(text) as EtcdReply;
}

export function peerUrlOf({ address }: LiveHost): string {
  return `http://${address}:${PEER_PORT}`;
}

export function findLeader({ hosts }: RoleContext): Promise<string | undefined> {
  return findHost(hosts, async (host) => {
    const { leader, header } = await post(host, 'maintenance/status', {});
    return leader === header.member_id;
  });
}
