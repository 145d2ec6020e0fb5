import { expect, test } from 'vitest';
import { workloads } from '../../../../src/api/index.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import type { ServiceTest } from '../../../../src/services/definition/tests/test.ts';
import { compareReplicas } from '../../../../src/services/runs/replica-comparison.ts';

// A live run can have this many keys. Comparing each read with all copies would take hours.
test('of 50,000 final reads, only the outdated one is repeated', () => {
  const keys = Array.from({ length: 50_000 }, (_, key) => key);
  const entries = keys
    .flatMap((key) => [
      { type: 'invoke', value: [key, null], 'final?': true },
      { type: 'ok', value: [key, 1] },
    ])
    .map((entry, index) => ({ index, time: index, process: 0, f: 'read', ...entry }) as Operation);
  const reads = keys.map((key) => ({ f: 'read', argument: [key, null], result: [key, key === 7 ? 2 : 1] }));
  const steps = compareReplicas({ workload: workloads.named('lin-kv') } as ServiceTest, () => entries);
  steps.next();
  const reports = new Map(['n1', 'n2'].map((host) => [host, { role: 'n', reads }]));
  expect(steps.next(reports).value).toEqual({ perform: [['read', [7, null]]] });
});
