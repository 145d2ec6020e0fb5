import { labelSource, labelVerdict } from '../../../src/checkers/core/claims/labels.ts';
import type { Anomaly } from '../../../src/checkers/core/verdict.ts';
import type { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import { cite, sentence } from '../../../src/history/text/sentence.ts';
import type { FailureCase } from '../../../src/report/html/report-view.ts';
import type { RunResult } from '../../../src/search/plans/run-result.ts';
import type { Topology } from '../../../src/simulation/topology.ts';
import { HistoryBuilder, indicesWhere } from './history-builder.ts';
import { sampleDynamoResult, sampleClaimResult, sampleResult } from './sample-results.ts';

const ZONES = ['a', 'a', 'b', 'b', 'c'];

export const SAMPLE_TOPOLOGY: Topology = {
  servers: ZONES.map((zone, i) => ({ name: `n${i + 1}`, region: 'r1', zone, rack: `${zone}1`, votes: true })),
  clients: ZONES.map((zone, i) => {
    return { name: `c${i + 1}`, region: 'r1', zone, rack: `${zone}1`, home: `n${i + 1}` };
  }),
};

/** A stale read: `write 3 = 41` is acknowledged, then another client still reads 17. */
function staleReadHistory(): History {
  const history = new HistoryBuilder()
    .topology(SAMPLE_TOPOLOGY)
    .fault(1000, 'crash', 900, 1400, { targets: ['n4'] })
    .fault(2000, 'partition', 2900, 4300, {
      shape: 'halves',
      grudge: { n1: ['n3', 'n4', 'n5'], n2: ['n3', 'n4', 'n5'], n3: ['n1', 'n2'], n4: ['n1', 'n2'], n5: ['n1', 'n2'] },
    })
    .fault(3000, 'clock-offset', 3100, 5200, { targets: ['n5'], amount: -350 })
    .fault(4000, 'delay', 6100, 7000, {
      targets: ['n1', 'n2', 'n3', 'n4', 'n5'],
      perMillion: 1_000_000,
      micros: 40_000,
    })
    .observe(8000, 'nemesis', 'heal', null)
    .operation(3010, 22, 2, 'write', [3, 17], 'ok')
    .operation(3120.5, 31.25, 3, 'write', [3, 41], 'ok')
    .operation(3190, 18.7, 0, 'read', [3, null], 'ok', [3, 17])
    .operation(3060, 600, 1, 'write', [3, 23], 'info', [3, 23], { error: 'timeout' })
    .operation(3140, 15, 4, 'read', [5, null], 'fail', [5, null], { error: 'no quorum' });
  for (let client = 0; client < 5; client++)
    for (let i = 0; i < 18; i++) {
      const millis = 200 + i * 520 + client * 70;
      if (millis > 2950 && millis < 3700) continue;
      addFiller(history, client, i, millis);
    }
  return history.build();
}

function addFiller(history: HistoryBuilder, client: number, i: number, millis: number): void {
  const key = 10 + ((client + i) % 4);
  const value = 100 + client * 20 + i;
  const process = client === 1 && millis > 3600 ? 6 : client;
  if (i % 6 === 5 && process !== 6 && client !== 1)
    history.operation(millis, 9, process, 'read', [key, null], 'fail', [key, null], { error: 'no leader' });
  else if (i % 2 === 0) history.operation(millis, 14 + i, process, 'write', [key, value], 'ok');
  else history.operation(millis, 6 + client, process, 'read', [key, null], 'ok', [key, value - 1]);
}

export function staleReadCase(given: Partial<RunResult> = {}): FailureCase {
  const history = staleReadHistory();
  const on3 = (op: Operation): boolean => Array.isArray(op.value) && op.value[0] === 3 && op.process !== 1;
  const operations = indicesWhere(history, on3);
  const [old, newer, read] = history.invocations.filter(({ invoke }) => operations.includes(invoke.index));
  const anomaly: Anomaly = {
    kind: 'stale-read',
    ...sentence`${read!} returned ${17}, although ${newer!} had been acknowledged before it began.`,
    operations,
    steps: [
      sentence`${newer!} overwrote ${old!}.`,
      sentence`${read!} began later, so it must see ${41} or a newer value.`,
    ],
  };
  return caseOf(
    sampleResult({ variant: 'unsafe-snapshot', preset: 'split-brain', seed: 17, ...given }),
    history,
    'linearizable-registers',
    [anomaly],
    'reports/cases/spanner-unsafe-snapshot-17.json',
  );
}

/** A lost addition: acknowledged in the partition, missing in the final read and on a replica nine seconds later. */
export function lostAdditionCase(): FailureCase {
  const builder = new HistoryBuilder()
    .topology(SAMPLE_TOPOLOGY)
    .fault(1000, 'partition', 1200, 5100, { shape: 'one-way', grudge: { n1: ['n2', 'n3'], n2: ['n4'] } })
    .fault(2000, 'loss', 2000, 3500, { targets: ['n2'], perMillion: 210_000, micros: 0 })
    .fault(3000, 'power-loss', 2100, 2600, { targets: ['n5'] })
    .observe(8000, 'nemesis', 'heal', null)
    .operation(1500, 25, 0, 'add', { cart: 'c2', item: 'item-17' }, 'ok')
    .operation(1490, 44, 2, 'add', { cart: 'c2', item: 'item-18' }, 'ok')
    .operation(10_800, 12, 4, 'cart', { cart: 'c2', items: null }, 'ok', { cart: 'c2', items: ['item-18'] })
    .observe(10_500, 'n3', 'replica-state', {
      keys: { c2: { owners: ['n3', 'n4', 'n5'], siblings: [['item-18']], clock: 'n3:2' } },
    })
    .observe(10_500, 'n4', 'replica-state', {
      keys: { c2: { owners: ['n3', 'n4', 'n5'], siblings: [['item-18']], clock: 'n3:2' } },
    });
  for (let client = 0; client < 5; client++)
    for (let i = 0; i < 16; i++) {
      const millis = 180 + i * 480 + client * 91;
      if (millis > 1300 && millis < 1700) continue;
      builder.operation(
        millis,
        11 + ((i * 7) % 20),
        client,
        'add',
        { cart: `c${(i % 3) + 3}`, item: `item-${client}-${i}` },
        'ok',
      );
    }
  const history = builder.build();
  const cited = indicesWhere(history, (op) => op.process === 'n4' || JSON.stringify(op.value).includes('item-17'));
  const reads = indicesWhere(history, (op) => op.f === 'cart');
  const add = history.invocations.find(({ invoke }) => invoke.index === cited[0])!;
  const anomaly: Anomaly = {
    kind: 'lost-addition',
    ...sentence`${add} was acknowledged, but the item is missing from ${cite.key('c2')} on ${cite.node('n4')}.`,
    operations: [...cited, ...reads],
  };
  const result = sampleDynamoResult({ variant: 'last-writer-wins', seed: 204 });
  return caseOf(result, history, 'no-lost-addition', [anomaly], 'reports/cases/dynamo-last-writer-wins-204.json');
}

/** A failing run whose named guarantee is violated by the given anomalies, and whose other guarantees are as sampled. */
export function caseOf(
  result: RunResult,
  history: History,
  guarantee: string,
  anomalies: readonly [Anomaly, ...Anomaly[]],
  caseFile: string,
): FailureCase {
  const guarantees = result.claimResult.guarantees.map((checked) =>
    checked.name === guarantee
      ? {
          ...checked,
          verdict: labelVerdict(
            { verdict: 'violated', exercised: checked.verdict.exercised, anomalies },
            labelSource(history),
          ),
        }
      : checked,
  );
  const claimResult = sampleClaimResult({ ...result.claimResult, verdict: 'violated', guarantees });
  const { system, variant, preset, outsideFaultModel, seed } = result;
  return {
    caseFile,
    result: { ...result, claimResult },
    run: {
      history,
      trace: undefined,
      isSimulated: true,
      plan: {
        format: 'capcheck-plan/1',
        system,
        variant,
        preset,
        outsideFaultModel,
        seed,
        topology: SAMPLE_TOPOLOGY,
        settings: {},
        operations: [],
        faults: [],
      },
    },
  };
}
