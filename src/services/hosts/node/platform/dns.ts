import dns from 'node:dns';
import { isIP } from 'node:net';
import realProcess from 'node:process';
import { promisify } from 'node:util';
import { LOOPBACK_ADDRESS } from '../../tcp/addresses.ts';
import type { ProcessContext } from '../process/context.ts';
import { copyModule, type Patch, patchMethod, withCallback, withPromise } from './patch.ts';
import { closed } from './refusals.ts';

const FAILED_LOOKUP_MICROS = 100;

type LookupOptions = dns.LookupOptions | number | null | undefined;
type Found = dns.LookupAddress | dns.LookupAddress[];
type LookupCallback = (error: unknown, ...result: unknown[]) => void;

function fail(code: 'ENOTFOUND' | 'ENODATA', hostname: string, syscall: string): never {
  throw Object.assign(new Error(`${syscall} ${code} ${hostname}`), { code, syscall, hostname });
}

function findAddress({ machine }: ProcessContext, name: string, options: LookupOptions): Found {
  const {
    family,
    all,
    hints = 0,
  }: dns.LookupOptions = typeof options === 'number' ? { family: options } : (options ?? {});
  let address = isIP(name) ? name : (machine.tcp.lookup(name) ?? fail('ENOTFOUND', name, 'getaddrinfo'));
  if (address !== name && (family === 6 || family === 'IPv6')) {
    if (address === LOOPBACK_ADDRESS) address = '::1';
    else if (hints & dns.V4MAPPED) address = `::ffff:${address}`;
    else {
      machine.noteLimit('ipv6');
      fail('ENOTFOUND', name, 'getaddrinfo');
    }
  }
  const found = { address, family: isIP(address) };
  return all === true ? [found] : found;
}

function answer(callback: LookupCallback, found: Found): void {
  if (Array.isArray(found)) callback(null, found);
  else callback(null, found.address, found.family);
}

/**
 * Handles the DNS lookups made by `net` and `dgram`. A known name resolves on the next tick, which saves a simulation
 * event.
 */
export const LOOKUP_PATCH: Patch = patchMethod(dns, 'lookup', (process, _real, args) => {
  const callback = args.pop() as LookupCallback;
  try {
    realProcess.nextTick(answer, callback, findAddress(process, args[0] as string, args[1] as LookupOptions));
  } catch (error) {
    process.after(FAILED_LOOKUP_MICROS, () => callback(error));
  }
});

/** Creates a simulated process's `dns` module, which resolves only the test's hosts. */
export function createDns(process: ProcessContext, real: typeof dns): object {
  const addressOf = (name: string, syscall: string): string =>
    process.machine.tcp.lookup(name) ?? fail('ENOTFOUND', name, syscall);
  const find = (name: string, options: LookupOptions): Found => findAddress(process, name, options);
  const lookup = (...args: unknown[]): void => {
    const callback = args.pop() as LookupCallback;
    withCallback(process, find)(...args, (error: unknown, found: Found) =>
      error ? callback(error) : answer(callback, found),
    );
  };
  const resolve4 = (name: string, options?: dns.ResolveOptions): unknown[] => {
    const address = addressOf(name, 'queryA');
    return [options?.ttl ? { address, ttl: 0 } : address];
  };
  const resolve6 = (name: string): never => {
    addressOf(name, 'queryAaaa');
    return fail('ENODATA', name, 'queryAaaa');
  };
  /** Builds the query functions, and a `Resolver` class with the same functions as methods. */
  const queriesWith = (wrap: typeof withCallback | typeof withPromise): object => {
    const methods = {
      resolve4: wrap(process, resolve4),
      resolve6: wrap(process, resolve6),
      getServers: () => [LOOPBACK_ADDRESS],
      setServers: () => process.machine.noteLimit('name-servers'),
    };
    class Resolver {
      /** Queries are answered too soon to be cancelled. */
      cancel(): void {}
    }
    closed('node:dns', real, Object.assign(Resolver.prototype, methods));
    return { ...methods, Resolver, setDefaultResultOrder: () => undefined };
  };
  const promises = { ...queriesWith(withPromise), lookup: withPromise(process, find) };
  return copyModule(real, {
    ...queriesWith(withCallback),
    lookup: Object.assign(lookup, { [promisify.custom]: promises.lookup }),
    promises: copyModule(real.promises, promises),
  });
}
