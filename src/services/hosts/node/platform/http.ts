import http from 'node:http';
import https from 'node:https';
import type { ProcessContext } from '../process/context.ts';
import { acceptSecurely, connectSecurely } from './net/tls.ts';
import { copyModule, defineLazily, type Patch, patchMethod } from './patch.ts';

/** The fields of an agent that `http.request` uses. */
interface AgentInternals {
  addRequest(...args: unknown[]): void;
}

/** Each process has its own global agent, with Node's settings, so that processes share no connections. */
function withOwnAgent(real: typeof http | typeof https, changes: object): object {
  const module = copyModule(real, changes);
  defineLazily(module, 'globalAgent', () => new real.Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 }));
  return module;
}

export function createHttp(process: ProcessContext): object {
  const module = withOwnAgent(http, {});
  for (const name of ['WebSocket', 'CloseEvent', 'MessageEvent'])
    if (name in http) defineLazily(module, name, () => process.globals[name]);
  return module;
}

export function createHttps(process: ProcessContext): object {
  function createServer(...args: Parameters<typeof http.createServer>): object {
    return acceptSecurely(process, http.createServer(...args));
  }
  return withOwnAgent(https, { createServer, Server: createServer });
}

function hasDate(headers: unknown): boolean {
  const names = Array.isArray(headers) ? headers.flat() : Object.keys(headers ?? {});
  return names.some((name) => typeof name === 'string' && name.toLowerCase() === 'date');
}

export const HTTP_PATCHES: readonly Patch[] = [
  patchMethod(https.Agent.prototype, 'createConnection', (process, _real, [options]) =>
    connectSecurely(process, [options]),
  ),
  patchMethod(http.Agent.prototype, 'addRequest', function (process, real, args) {
    const name = this === http.globalAgent ? 'http' : this === https.globalAgent ? 'https' : undefined;
    if (name === undefined) return real.apply(this, args);
    const agent = process.builtin<{ globalAgent: AgentInternals }>(name).globalAgent;
    Object.assign(args[0] as object, { agent });
    return agent.addRequest(...args);
  }),
  // Node's own `Date` header comes from the real clock, and is cached with a real timer.
  patchMethod(http.OutgoingMessage.prototype, '_storeHeader', function (_process, real, [firstLine, headers]) {
    const date = this.sendDate && !hasDate(headers) ? `Date: ${new Date().toUTCString()}\r\n` : '';
    this.sendDate = false;
    return real.call(this, `${firstLine as string}${date}`, headers);
  }),
];
