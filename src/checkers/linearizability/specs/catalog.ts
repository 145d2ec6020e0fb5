import type { Spec } from '../spec.ts';
import { appendOnlyLog } from './append-only-log.ts';
import { bag, fifoQueue, priorityQueue, stack } from './collections.ts';
import { counter } from './counter.ts';
import { keyValue, versionedKeyValue } from './key-value.ts';
import { fencedLease, mutex, ownerMutex, semaphore } from './locks.ts';
import { multiRegister } from './multi-register.ts';
import { objectStore } from './object-store.ts';
import { casRegister, register } from './register.ts';
import { set } from './set.ts';
import { uniqueIds } from './unique-ids.ts';
import { versionedRegister } from './versioned-register.ts';

/** The name of a built-in spec. */
export type SpecName =
  | 'register'
  | 'cas-register'
  | 'versioned-register'
  | 'object-store'
  | 'multi-register'
  | 'key-value'
  | 'versioned-key-value'
  | 'mutex'
  | 'owner-mutex'
  | 'semaphore'
  | 'fenced-lease'
  | 'fifo-queue'
  | 'stack'
  | 'priority-queue'
  | 'bag'
  | 'set'
  | 'counter'
  | 'unique-ids'
  | 'append-only-log';

const catalog: Readonly<Record<SpecName, Spec>> = {
  register,
  'cas-register': casRegister,
  'versioned-register': versionedRegister,
  'object-store': objectStore,
  'multi-register': multiRegister,
  'key-value': keyValue,
  'versioned-key-value': versionedKeyValue,
  mutex,
  'owner-mutex': ownerMutex,
  semaphore,
  'fenced-lease': fencedLease,
  'fifo-queue': fifoQueue,
  stack,
  'priority-queue': priorityQueue,
  bag,
  set,
  counter,
  'unique-ids': uniqueIds,
  'append-only-log': appendOnlyLog,
};

/** The names of all specs, for messages and options. */
export const specNames: readonly SpecName[] = Object.keys(catalog) as SpecName[];

/** The names of the specs that support all of the given operations. */
export function specsWith(operations: readonly string[]): readonly SpecName[] {
  return specNames.filter((name) => operations.every((f) => catalog[name].operations.includes(f)));
}

export function isBuiltIn(spec: Spec): boolean {
  return Object.values(catalog).includes(spec);
}

/** Looks up a spec by name. */
export function specOf(name: SpecName): Spec {
  return catalog[name];
}
