// Confines the connections of a Node process to the hosts of a run. Both the driver and the preload use it.
import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { isIP, type LookupFunction, Socket } from 'node:net';
import { resolve } from 'node:path';
import { FIRST_EPHEMERAL, LOOPBACK } from './ports.ts';

const LOCAL = /^(localhost|127\.[\d.]+|0\.0\.0\.0|::1?|::ffff:127\.0\.0\.1)$/;
export const STORE_SOCKET: RegExp = /\.s\.PGSQL\.\d+$|(mysql|mariadb|redis|valkey|mongodb)[^/]*\.sock$/;

/** The run as one process sees it. All real ports are on 127.0.0.1. */
export interface Routing {
  /** The run's folder, which contains its stores' Unix sockets. */
  readonly folder: string;
  /** The address of each host name and alias. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The ports on which the machine's own servers listened before the run. Docker publishes stores on high ones. */
  readonly earlierPorts: readonly number[];
  /** Returns the real port for a host's port, or undefined if nothing listens there. */
  remotePort(address: string, port: number): number | undefined;
  /** Like `remotePort`, for a port on `localhost`. */
  localPort(port: number): number | undefined;
  onUnknown(name: string): void;
  /** Called for each connection that is refused since it would leave the test. */
  onForeign?(address: string): void;
}

interface Options {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | null | undefined;
}

const connect = Reflect.get(Socket.prototype, 'connect') as (this: Socket, ...args: unknown[]) => Socket;

/** Connects to a real address. */
export function connectDirectly(to: { address: string; port: number } | { path: string }): Socket {
  const options = 'path' in to ? { path: to.path } : { host: to.address, port: to.port };
  return connect.call(new Socket({ allowHalfOpen: true }).setNoDelay(), options);
}

/** Makes these lowercase host names resolve to these addresses in this process. */
export function resolveNames(addresses: ReadonlyMap<string, string>): void {
  for (const api of [dns, dns.promises])
    Reflect.set(
      api,
      'lookup',
      new Proxy(api.lookup, {
        apply: (lookup, self, [name, ...rest]: unknown[]): unknown =>
          Reflect.apply(lookup, self, [addresses.get(String(name).toLowerCase()) ?? name, ...rest]),
      }),
    );
  syncBuiltinESMExports();
}

export function redirectConnections(routing: Routing): void {
  const addresses = new Map(
    Object.entries(routing.addresses).flatMap(([name, address]) => [
      [name.toLowerCase(), address],
      [address, address],
    ]),
  );
  resolveNames(addresses);

  function foreign(destination: string): object {
    routing.onForeign?.(destination);
    return refused(`${destination} (not part of the test; use a node's name as the host)`);
  }

  function destinationOf({ host, port: given, path }: Options): object {
    if (path) return STORE_SOCKET.test(path) && !resolve(path).startsWith(routing.folder) ? foreign(path) : {};
    const name = host ? host.toLowerCase() : 'localhost';
    const port = Number(given);
    const address = addresses.get(name);
    if (address !== undefined) return via(routing.remotePort(address, port)) ?? refused(`${name}:${port}`);
    // Allow ephemeral ports on localhost, since the service may have a helper process listening on one.
    const mayBeHelper = port >= FIRST_EPHEMERAL && !routing.earlierPorts.includes(port);
    if (LOCAL.test(name)) return via(routing.localPort(port)) ?? (mayBeHelper ? {} : foreign(`${name}:${port}`));
    if (isIP(name) !== 0) return foreign(`${name}:${port}`);
    routing.onUnknown(name);
    return failure('getaddrinfo', 'ENOTFOUND', name);
  }

  interceptConnections((options, socket) => {
    // Disable Nagle's algorithm. It can delay a write by 40 ms, during which the sender would wrongly appear idle.
    socket.setNoDelay();
    return destinationOf(options);
  });
}

/** From now on, this process connects to `substitute` instead of any of these names and addresses. */
export function substituteHost(replaced: readonly string[], substitute: string): void {
  interceptConnections(({ host = '' }) => (replaced.includes(host) ? { host: substitute } : {}));
}

/** Lets `change` override the options of each new connection. */
function interceptConnections(change: (options: Options, socket: Socket) => object): void {
  const next = Reflect.get(Socket.prototype, 'connect') as typeof connect;
  Reflect.set(Socket.prototype, 'connect', function redirected(this: Socket, ...given: unknown[]) {
    // `net.connect` passes its arguments as one list.
    const args = given.flat();
    const options = optionsOf(args);
    const listeners = args.filter((arg) => typeof arg === 'function');
    return next.call(this, { ...options, ...change(options, this) }, ...listeners);
  });
}

function optionsOf([first, second]: readonly unknown[]): Options {
  if (typeof first === 'object') return first ?? {};
  if (typeof first === 'string' && Number.isNaN(Number(first))) return { path: first };
  return { port: first as number, host: typeof second === 'string' ? second : undefined };
}

function via(port: number | undefined): object | undefined {
  return port === undefined ? undefined : { host: LOOPBACK, port, localAddress: undefined };
}

function refused(destination: string): object {
  return failure('connect', 'ECONNREFUSED', destination);
}

/** Returns options that make a socket fail in the same way as for a real connection error. */
function failure(syscall: string, code: string, subject: string): object {
  const error = Object.assign(new Error(`${syscall} ${code} ${subject}`), { syscall, code });
  const lookup: LookupFunction = (_name, _options, done) => void setImmediate(() => done(error, ''));
  return { path: undefined, host: 'localhost', port: 1, lookup };
}
