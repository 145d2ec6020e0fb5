import type * as Dns from 'node:dns';
import { promisify } from 'node:util';
import type { ProcessContext } from '../process/context.ts';
import { copyModule, refusals, withCallback, withPromise } from './patch.ts';
import { lookupError } from './socket.ts';

const ADVICE = 'Hosts have only names and IPv4 addresses: use dns.lookup';

/** The module `dns` of a process. It knows the hosts of the test and nothing else. */
export function createDns(process: ProcessContext, real: typeof Dns): object {
  const addressOf = (name: string, syscall?: string): string => {
    const address = process.machine.tcp.lookup(name);
    if (address === undefined) throw lookupError(name, syscall);
    return address;
  };
  const find = (name: string, options?: { readonly all?: boolean } | null): object => {
    const found = { address: addressOf(name), family: 4 };
    return options?.all === true ? [found] : found;
  };
  const lookup = (...args: unknown[]): void => {
    const callback = args.pop() as (error: unknown, ...result: unknown[]) => void;
    withCallback(process, find)(...args, (error: unknown, found: { address: string } | undefined) =>
      found === undefined || Array.isArray(found) ? callback(error, found) : callback(null, found.address, 4),
    );
  };
  const resolve4 = (name: string): string[] => [addressOf(name, 'queryA')];
  const resolve6 = (name: string): never => {
    addressOf(name, 'queryAaaa');
    throw Object.assign(new Error(`queryAaaa ENODATA ${name}`), {
      code: 'ENODATA',
      syscall: 'queryAaaa',
      hostname: name,
    });
  };
  const queries = Object.keys(real).filter((name) => /^(resolve|reverse|lookupService)/.test(name));
  /** The functions that the module shares with its `Resolver`, and that class. */
  const queriesWith = (wrap: typeof withCallback | typeof withPromise): object => {
    const methods = {
      ...refusals(process, 'dns', queries, ADVICE),
      resolve4: wrap(process, resolve4),
      resolve6: wrap(process, resolve6),
      setServers: () => undefined,
    };
    class Resolver {
      /** Queries are answered too soon to be cancelled. */
      cancel(): void {}
    }
    Object.assign(Resolver.prototype, methods);
    return { ...methods, Resolver, setDefaultResultOrder: () => undefined };
  };
  const promises = { ...queriesWith(withPromise), lookup: withPromise(process, find) };
  return copyModule(real, {
    ...queriesWith(withCallback),
    lookup: Object.assign(lookup, { [promisify.custom]: promises.lookup }),
    promises: copyModule(real.promises, promises),
  });
}
