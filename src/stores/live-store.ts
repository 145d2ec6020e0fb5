import { checkOptions } from '../support/unknown-name-error.ts';
import type { RoleContext } from '../system/live-role.ts';
import type { NodeDefinition } from '../system/node-definition.ts';
import { command, type CommandOptions } from '../system/nodes/command.ts';
import { ServiceError } from '../system/service-error.ts';

export type ServerSettings = Readonly<Record<string, string | number>>;

/** The options that stores share. An unknown option throws `UnknownNameError`, and an invalid value `TypeError`. */
export interface StoreOptions {
  /** Number of hosts. */
  readonly count?: number;
  /** Settings of each server, in its own names and syntax. They override those that capcheck chooses. */
  readonly settings?: ServerSettings;
}

/** The arguments of `command()`. With `count`, a store has a fixed size; otherwise the default is three hosts. */
type Launcher = CommandOptions & { readonly argv: Parameters<typeof command>[0] };

/** @param others the store's own options, as for `checkOptions` */
export function checkStoreOptions(name: string, options: StoreOptions, others: object = {}): void {
  checkOptions(name, options, { count: undefined, settings: undefined, ...others });
  const { count = 1, settings = {} } = options;
  if (!Number.isInteger(count) || count < 1)
    throw new TypeError(`${name}(): count must be a positive integer, not ${JSON.stringify(count)}`);
  const isValue = (value: unknown): boolean => typeof value === 'string' || Number.isFinite(value);
  if (Object.prototype.toString.call(settings) !== '[object Object]' || !Object.values(settings).every(isValue))
    throw new TypeError(`${name}(): settings must map names to strings or numbers, not ${JSON.stringify(settings)}`);
}

/** The node definition of a store that has no simulated form. `name` is that of its function. */
export function liveStore(name: string, options: StoreOptions, { argv, ...launcher }: Launcher): NodeDefinition {
  if (launcher.count !== undefined) checkOptions<object>(name, options, { settings: undefined });
  checkStoreOptions(name, options);
  return {
    ...command(argv, { cwd: 'data', count: options.count ?? 3, ...launcher }),
    isStore: true,
    prepare: ({ role }) => Promise.reject(simulationError(role, `${name}()`)),
  };
}

/** @throws ServiceError for options that only the live form of a store honours */
export function refuseLiveOptions(role: string, name: string, { count = 1, settings = {} }: StoreOptions): void {
  if (count > 1) throw simulationError(role, `${name}({ count: ${count} })`);
  if (Object.keys(settings).length > 0) throw simulationError(role, `${name}({ settings })`);
}

function simulationError(role: string, node: string): ServiceError {
  return new ServiceError(`${role}: ${node} cannot be simulated. Run this test with "capcheck live".`);
}

/** The text of a configuration file, with one setting on each line. */
export function formatLines(settings: ServerSettings, separator: string): string {
  return Object.entries(settings).reduce((text, pair) => `${text}${pair.join(separator)}\n`, '');
}

export function formatFlags(settings: ServerSettings = {}, prefix = '--'): readonly string[] {
  return Object.entries(settings).map(([name, value]) => `${prefix}${name}=${value}`);
}

/** For stores whose nodes must listen on the addresses under which their peers know them. */
export function requireNamespaces({ hosts }: RoleContext): void {
  if (hosts.some(({ address, bind }) => address !== bind))
    throw new Error('this store does not work behind proxies; it requires network namespaces (see --doctor)');
}
