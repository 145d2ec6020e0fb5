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
  const queries = Object.keys(real).filter((name) => /^(resolve|reverse|lookupService|Resolver)/.test(name));
  const refused = {
    ...refusals(process, 'dns', queries, ADVICE),
    setServers: () => undefined,
    setDefaultResultOrder: () => undefined,
  };
  const promises = { ...refused, lookup: withPromise(process, find), resolve4: withPromise(process, resolve4) };
  return copyModule(real, {
    ...refused,
    lookup: Object.assign(lookup, { [promisify.custom]: promises.lookup }),
    resolve4: withCallback(process, resolve4),
    promises: copyModule(real.promises, promises),
  });
}
