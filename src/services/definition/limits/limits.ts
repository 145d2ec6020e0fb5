import { usageNote } from '../../../checkers/core/claims/usage-notes.ts';
import type { Limit } from './limit.ts';
import { LINUX_LIMITS } from './linux.ts';
import { NETWORK_LIMITS } from './network.ts';
import { NODE_LIMITS } from './node.ts';
import { STORE_LIMITS } from './stores.ts';

/** All limits by name, under their headings in docs/reference/limits.md, which is generated from this table. */
export const LIMITS: Readonly<Record<string, Readonly<Record<string, Limit>>>> = {
  'Node services': NODE_LIMITS,
  Commands: LINUX_LIMITS,
  Network: NETWORK_LIMITS,
  Stores: STORE_LIMITS,
};

const BY_NAME = new Map(Object.values(LIMITS).flatMap((group) => Object.entries(group)));

/** @throws Error for an unknown name, which is a bug of capcheck */
export function limitNamed(name: string): Limit {
  const limit = BY_NAME.get(name);
  if (limit === undefined) throw new Error(`unknown limit ${name}`);
  return limit;
}

/** The note for a run in which some hosts have reached a limit. */
export function describeLimit(name: string, hosts: readonly string[]): string {
  const { feature, difference } = limitNamed(name);
  return usageNote(hosts, `${feature}. In the simulation, ${difference}.`);
}
