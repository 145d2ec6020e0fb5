// Preloaded into each Node process of a host behind proxies, so that it can use the test's host names and ports.
import { type AddressInfo, Server } from 'node:net';
import { performance } from 'node:perf_hooks';
import { isMainThread } from 'node:worker_threads';
import { HOST_FILES, ProxiedFiles } from './host-files.ts';
import { LOOPBACK } from './ports.ts';
import { redirectConnections } from './redirect.ts';
import { reportSources } from './write-sources.ts';

const TICK_MILLIS = 100;
/** A program counts as started once it has been mostly idle for this many ticks. */
const IDLE_TICKS = 15;

type Listen = (this: Server, address: string | null, port: number, family: number, ...rest: unknown[]) => void;

function redirectClients(files: ProxiedFiles): void {
  const { folder, addresses, earlierPorts, address: own, guards } = files.readTable();
  for (const [name, value] of Object.entries(guards))
    if (process.env[name] === value) Reflect.deleteProperty(process.env, name);
  const localPort = (port: number): number | undefined => {
    const { realPorts, routes } = files.readTable();
    return realPorts.includes(port) ? port : (files.readPorts().get(port) ?? routes[`${own}:${port}`]);
  };
  const reported = new Set<string>();
  const report = (type: 'unresolved' | 'foreign', name: string): void => {
    if (!reported.has(name)) files.notify({ type, name });
    reported.add(name);
  };
  redirectConnections({
    folder,
    addresses,
    earlierPorts,
    localPort,
    remotePort: (address, port) => (address === own ? localPort(port) : files.readTable().routes[`${address}:${port}`]),
    onUnknown: (name) => report('unresolved', name),
    onForeign: (address) => report('foreign', address),
  });
}

function redirectServers(files: ProxiedFiles): void {
  const listen = Reflect.get(Server.prototype, '_listen2') as Listen;
  const redirected: Listen = function (address, port, family, ...rest) {
    // Don't redirect `node:cluster` workers, which already have their socket, or Unix sockets, whose port is -1.
    if (this.listening || !(port > 0)) return listen.call(this, address, port, family, ...rest);
    const [backlog] = rest;
    if (files.readTable().realPorts.includes(port)) return listen.call(this, LOOPBACK, port, 4, backlog);
    listen.call(this, LOOPBACK, 0, 4, backlog);
    const real = this.address() as AddressInfo | null;
    if (real === null) return;
    files.notify({ type: 'listening', port, realPort: real.port });
    // Report the requested port instead of the real one, because that is what the program and `node:cluster` expect.
    Reflect.set(Reflect.get(this, '_handle') as object, 'getsockname', (name: object) => {
      Object.assign(name, real, { port });
      return 0;
    });
  };
  Reflect.set(Server.prototype, '_listen2', redirected);
}

function reportIdleness(files: ProxiedFiles): void {
  let last = performance.eventLoopUtilization();
  let ticks = 0;
  const timer = setInterval(() => {
    if (performance.eventLoopUtilization(last).utilization < 0.5) ticks++;
    last = performance.eventLoopUtilization();
    if (ticks < IDLE_TICKS) return;
    clearInterval(timer);
    files.notify({ type: 'idle' });
  }, TICK_MILLIS).unref();
}

const path = process.env[HOST_FILES];
// The variable may be missing in a worker thread that was given its own environment.
if (path !== undefined) {
  const files = new ProxiedFiles(path);
  redirectClients(files);
  redirectServers(files);
  const { hasCalls, folder } = files.readTable();
  if (hasCalls) reportSources(folder, __filename);
  if (isMainThread) reportIdleness(files);
}
