import type { Experiment, Scenario } from 'capcheck/unstable/simulation';

/** Like long pauses for garbage collection. */
const PAUSED_SHOPS: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'paused-shops',
  description: 'one shop after another is paused for longer than the lease of its locks',
  steps: [
    { at: '0.8s', for: '0.9s', every: '3s', times: 3, fault: 'pause', target: { servers: ['shop-1'] } },
    { at: '1.8s', for: '0.9s', every: '3s', times: 3, fault: 'pause', target: { servers: ['shop-2'] } },
    { at: '2.8s', for: '0.9s', every: '3s', times: 3, fault: 'pause', target: { servers: ['shop-3'] } },
  ],
};

export const EXPERIMENTS: readonly Experiment[] = [
  {
    name: 'check-then-reserve',
    statement: 'To avoid overselling, it is enough to check the stock before reserving it.',
    designs: [{ label: 'one atomic step' }, { label: 'a separate check', variant: 'check-then-reserve' }],
    faults: 'none',
    predictions: [{ guarantee: 'no-oversell', is: 'kept' }],
    expected: 'refuted',
    runs: 20,
  },
  {
    name: 'fencing-tokens',
    statement: 'A distributed lock with a lease is enough to protect the stock, even without fencing tokens.',
    designs: [{ label: 'fencing tokens' }, { label: 'a lock alone', variant: 'no-fencing' }],
    settings: { lockLeaseMicros: '500ms' },
    faults: PAUSED_SHOPS,
    predictions: [{ guarantee: 'linearizable-stock', is: 'kept' }],
    expected: 'refuted',
  },
  {
    name: 'fail-closed',
    statement:
      'The price of never overselling is availability: a shop that is cut off from the store must turn its customers away.',
    designs: [
      { label: 'the majority', situation: 'majority' },
      { label: 'the minority', situation: 'cut-off' },
    ],
    faults: 'long-partition',
    predictions: [
      { measure: 'answered', operation: 'reserve', is: 'zero' },
      { guarantee: 'no-oversell', is: 'kept' },
    ],
  },
];
