import { expect, test } from 'vitest';
import { History } from '../../../../../src/history/history.ts';
import { caseViewOf } from '../../../../../src/report/html/case/case-view.ts';
import { scenarioText } from '../../../../../src/report/html/case/scenario-text.ts';
import { prose } from '../../../../helpers/anomalies.ts';
import { operationsOf } from '../../../../helpers/operations.ts';

const TOPOLOGY = {
  servers: ['n1', 'n2', 'n3'].map((name) => ({ name, votes: true, rack: 'r', zone: 'z', region: 'e' })),
  clients: ['c1', 'c2'].map((name) => ({ name, home: 'n1', rack: 'r', zone: 'z', region: 'e' })),
};

test('lists faults and operations in the order in which they began', () => {
  const cut = { fault: 1, shape: 'halves', grudge: { n1: ['n2', 'n3'], n2: ['n1'], n3: ['n1'] } };
  const rows = operationsOf(
    ['nemesis', 'info', 'topology', TOPOLOGY],
    ['nemesis', 'info', 'start-partition', cut],
    [0, 'invoke', 'write', ['x', 1]],
    ['n1', 'info', 'lease', {}],
    [0, 'ok', 'write', ['x', 1]],
    [1, 'invoke', 'read', ['x', null]],
    ['nemesis', 'info', 'stop-partition', cut],
    [1, 'ok', 'read', ['x', null]],
    [2, 'invoke', 'read', ['x', null]],
    ['nemesis', 'info', 'heal', null],
  );
  const history = new History(rows.map((row) => ({ ...row, time: row.index * 1_000_000 })));
  expect(scenarioText(caseViewOf({ name: 'run', history, guarantees: [] }, undefined))).toMatchInlineSnapshot(`
    [
      "1. 0.001 s  Partition (halves): n1 on one side, n2 and n3 on the other. It lasts 5 ms.",
      "2. 0.002 s  c1 (at n1): write of 1 to x succeeded after 2 ms.",
      "3. 0.005 s  c2 (at n1): read of x returned nothing after 2 ms.",
      "4. 0.008 s  c1 (at n1): read of x never completed.",
      "5. 0.009 s  All faults end.",
    ]
  `);
});

/** The text of a run of reads, which take two entries each, and two observations. */
function textOfReads(count: number, cited: readonly number[]): readonly string[] {
  const reads = Array.from({ length: count }).flatMap(
    () =>
      [
        [0, 'invoke', 'read', ['x', null]],
        [0, 'ok', 'read', ['x', 1]],
      ] as const,
  );
  const rows = operationsOf(...reads, ['n1', 'info', 'lease', 7], ['n2', 'info', 'lease', 8]);
  const history = new History(rows.map((row) => ({ ...row, time: row.index * 1_000_000 })));
  const anomaly = { kind: 'stale', ...prose('it is stale', cited) };
  const verdict = { verdict: 'violated', exercised: {}, anomalies: [anomaly] } as const;
  return scenarioText(caseViewOf({ name: 'run', history, guarantees: [{ name: 'fresh', verdict }] }, undefined));
}

test('lists the observations that the anomaly cites', () => {
  expect(textOfReads(1, [3])).toEqual([expect.stringContaining('read of x'), '2. 0.003 s  n2 reports lease: 8.']);
});

test('lists only the cited operations of a long run', () => {
  expect(textOfReads(60, [111])).toEqual([
    expect.stringMatching(/^1\. 0\.110 s .* read of x/),
    'The report shows 59 more events.',
  ]);
});
