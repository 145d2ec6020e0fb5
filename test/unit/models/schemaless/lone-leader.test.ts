import { expect, test } from 'vitest';
import { drawPlan, simulatePlan, simulate } from '../../../helpers/bundled.ts';

test('a buffer keeps a cell until a leader without followers has it on disk', () => {
  const place = { rack: 'rack', zone: 'zone', region: 'region' };
  const storage = ['cells-1a', 'cells-2a', 'cells-3a'].map((name) => ({ name, votes: true, quorum: name, ...place }));
  const [row, cell] = ['trip-2a', { column: 'base', ref: 1, body: ['ann', 2] }];
  // A power loss spares some unsynced data, so a single seed may show nothing.
  for (let seed = 1; seed <= 5; seed++) {
    const { history } = simulate({
      format: 'capcheck-plan/1',
      system: 'schemaless',
      variant: null,
      seed,
      preset: 'none',
      outsideFaultModel: null,
      settings: { shards: 8 },
      topology: {
        servers: [...storage, { name: 'worker-1', votes: false, ...place }],
        clients: [{ name: 'c1', home: 'worker-1', ...place }],
      },
      operations: [
        { id: 0, client: 'c1', phase: 'chaos', thinkMicros: 60_000, f: 'write-cell', value: { row, ...cell } },
        { id: 1, client: 'c1', phase: 'final', thinkMicros: 0, f: 'read-row', value: { row } },
      ],
      faults: [{ kind: 'hung-disk', id: 1, atMicros: 50_000, durationMicros: 1_000_000, targets: ['cells-1a'] }],
    });
    expect(history.of('read-row')[0]?.completion?.value).toEqual({ row, cells: [cell] });
  }
});

test('a leader without followers commits its term after a restart, although no write follows', () => {
  const plan = drawPlan({ system: 'schemaless', seed: 1, preset: 'none', operations: 1 });
  // Any request would sync the log, so there are no triggers that poll.
  const servers = plan.topology.servers.filter(({ name, votes }) => (votes ? name.endsWith('a') : name === 'worker-1'));
  const faults = [
    { kind: 'power-loss', id: 1, atMicros: 20_000, durationMicros: 10_000, targets: ['cells-2a'] },
  ] as const;
  const { result } = simulatePlan({ ...plan, topology: { servers, clients: [] }, operations: [], faults });
  expect(result.claimResult.verdict).toBe('holds');
});
