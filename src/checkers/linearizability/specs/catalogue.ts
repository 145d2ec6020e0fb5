import type { Spec } from '../spec.ts';
import { markPure } from '../states.ts';
import { appendOnlyLogSpec } from './append-only-log.ts';
import { bagSpec, fifoQueueSpec, priorityQueueSpec, stackSpec } from './collections.ts';
import { counterSpec } from './counter.ts';
import { keyValueSpec, versionedKeyValueSpec } from './key-value.ts';
import { fencedLeaseSpec, mutexSpec, ownerMutexSpec, semaphoreSpec } from './locks.ts';
import { multiRegisterSpec } from './multi-register.ts';
import { objectStoreSpec } from './object-store.ts';
import { casRegisterSpec, registerSpec } from './register.ts';
import { setSpec } from './set.ts';
import { uniqueIdsSpec } from './unique-ids.ts';
import { versionedRegisterSpec } from './versioned-register.ts';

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

const catalogue: Readonly<Record<SpecName, Spec>> = {
  register: registerSpec,
  'cas-register': casRegisterSpec,
  'versioned-register': versionedRegisterSpec,
  'object-store': objectStoreSpec,
  'multi-register': multiRegisterSpec,
  'key-value': keyValueSpec,
  'versioned-key-value': versionedKeyValueSpec,
  mutex: mutexSpec,
  'owner-mutex': ownerMutexSpec,
  semaphore: semaphoreSpec,
  'fenced-lease': fencedLeaseSpec,
  'fifo-queue': fifoQueueSpec,
  stack: stackSpec,
  'priority-queue': priorityQueueSpec,
  bag: bagSpec,
  set: setSpec,
  counter: counterSpec,
  'unique-ids': uniqueIdsSpec,
  'append-only-log': appendOnlyLogSpec,
};

for (const spec of Object.values(catalogue)) markPure(spec);

/** The names of all specs, for messages and options. */
export const specNames: readonly SpecName[] = Object.keys(catalogue) as SpecName[];

/** The names of the specs that support all of the given operations. */
export function specsWith(operations: readonly string[]): readonly SpecName[] {
  return specNames.filter((name) => operations.every((f) => catalogue[name].operations.includes(f)));
}

export function isBuiltInSpec(spec: Spec): boolean {
  return Object.values(catalogue).includes(spec);
}

/** Looks up a spec by name. */
export function specOf(name: SpecName): Spec {
  return catalogue[name];
}
