// A property test takes its operations from the checker's own declaration, so that none is accepted but never tested.
import { expect } from 'vitest';
import type { History } from '../../src/history/history.ts';
import { catalogueEntry } from '../../src/workloads/catalogue/catalogue.ts';

const REQUIRED = { 'leased-lock': { ttlMillis: 1 }, 'bounded-staleness': { maxStaleness: { versions: 0 } } };

/** The operations that a built-in workload accepts. */
export function operationsOf(workload: string): string[] {
  const { create, alsoChecks = [] } = catalogueEntry(workload);
  return [...Object.keys(create(REQUIRED[workload] ?? {}).operations), ...alsoChecks];
}

/** Fails unless each operation of the workload succeeded in some of the histories. */
export function expectEveryOperation(workload: string, histories: Iterable<History>): void {
  const missing = new Set(operationsOf(workload));
  for (const { invocations } of histories)
    for (const { invoke, outcome } of invocations) if (outcome === 'ok') missing.delete(invoke.f);
  expect([...missing], `operations of ${workload} that are never generated`).toEqual([]);
}
