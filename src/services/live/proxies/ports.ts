import { randomInt } from 'node:crypto';
import { type AddressInfo, createServer, type Server } from 'node:net';

export const LOOPBACK = '127.0.0.1';
export const WILDCARD = '0.0.0.0';
/** Linux and macOS assign ephemeral ports at or above this number. */
export const FIRST_EPHEMERAL = 32_768;
const FIRST_RESERVED = 12_000;
const MAX_ATTEMPTS = 1_000;

/** Like `listen`, but synchronous, since command lines need their ports at once. Returns whether it succeeded. */
export function listenNow(server: Server, address: string, port: number): boolean {
  server.on('error', () => undefined);
  (server as unknown as { _listen2(address: string, port: number, family: 4): void })._listen2(address, port, 4);
  return server.listening;
}

/** Listens on a port of 127.0.0.1 that the kernel chooses, and returns it. */
export function listenAnywhere(server: Server): number {
  if (!listenNow(server, LOOPBACK, 0)) throw new Error(`cannot open a proxy on ${LOOPBACK}`);
  return (server.address() as AddressInfo).port;
}

export function canListen(address: string, port: number): boolean {
  const server = createServer();
  const isListening = listenNow(server, address, port);
  server.close();
  return isListening;
}

/**
 * Whether a port is free. Both addresses must be tried, because on macOS a wildcard socket does not conflict with a
 * socket on a specific address.
 */
export function isFree(port: number): boolean {
  return canListen(LOOPBACK, port) && canListen(WILDCARD, port);
}

/**
 * Reserves a port that stays available however long its server takes to start or restart. The port is below the
 * ephemeral range, so the kernel never assigns it. To keep other runs away, this process listens on `port + 1` as a
 * lock.
 */
export function reservePort(): number {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const port = 2 * randomInt(FIRST_RESERVED / 2, FIRST_EPHEMERAL / 2);
    const lock = createServer((socket) => socket.destroy()).unref();
    if (listenNow(lock, LOOPBACK, port + 1) && isFree(port)) return port;
    lock.close();
  }
  throw new Error(`cannot listen on ${LOOPBACK}: no port is free, or it is not permitted`);
}
