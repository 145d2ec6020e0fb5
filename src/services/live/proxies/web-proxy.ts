import { createServer, request as send } from 'node:http';
import type { Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { abort } from './pipe.ts';
import { listenAnywhere, LOOPBACK } from './ports.ts';
import { connectDirectly } from './redirect.ts';

/**
 * Opens an HTTP proxy for one host. SDKs hard-code their service's host name, and would otherwise reach the real
 * service instead of the fake. Returns the variables that make most HTTP clients use the proxy.
 *
 * @param route returns the real port for a host's port, or undefined for an unknown name
 */
export function openWebProxy(
  route: (name: string, port: number) => number | undefined,
): Readonly<Record<string, string>> {
  const dial = (url: string): Socket | undefined => {
    if (!URL.canParse(url)) return undefined;
    const { hostname, port } = new URL(url);
    const real = route(hostname, Number(port || 80));
    return real === undefined ? undefined : connectDirectly({ address: LOOPBACK, port: real });
  };
  const proxy = createServer((request, response) => {
    const { url = '', method, headers, socket } = request;
    const server = dial(url);
    if (server === undefined) return abort(socket);
    const forwarded = send(
      url.replace(/^\w+/, 'http'),
      { method, headers, createConnection: () => server },
      (reply) => {
        pipeline(reply, response.writeHead(reply.statusCode!, reply.rawHeaders), () => server.destroy());
      },
    );
    request.pipe(forwarded.on('error', () => abort(socket)));
  });
  proxy.on('connect', ({ url, socket }, _socket, firstBytes) => {
    const server = dial(`http://${url}`);
    if (server === undefined) return abort(socket);
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    if (firstBytes.length > 0) server.write(firstBytes);
    pipeline(socket, server, socket, () => undefined);
  });
  const url = `http://${LOOPBACK}:${listenAnywhere(proxy)}`;
  const variables = Object.entries({ http_proxy: url, https_proxy: url, no_proxy: `localhost,${LOOPBACK}` });
  return Object.fromEntries([...variables, ...variables.map(([name, value]) => [name.toUpperCase(), value] as const)]);
}
