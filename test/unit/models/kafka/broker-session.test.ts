import { expect, test } from 'vitest';
import { drawPlan, simulate } from '../../../helpers/bundled.ts';

const CUT_FROM_MICROS = 2_000_000;

/** The final leader of orders-0, whose preferred leader is n1, if a server stops receiving messages at some point. */
function leaderWhenCut(server: string): unknown {
  const request = {
    system: 'kafka',
    variant: null,
    seed: 1,
    preset: 'none',
    outsideFaultModel: null,
    operations: 20,
  } as const;
  const others = ['n1', 'n2', 'n3'].filter((name) => name !== server);
  const plan = drawPlan(request);
  const { history } = simulate({
    ...plan,
    faults: [
      {
        kind: 'partition',
        id: 1,
        atMicros: CUT_FROM_MICROS,
        durationMicros: 6_000_000,
        shape: 'one-way',
        grudge: { [server]: others },
      },
    ],
  });
  const stop = history.nemesis().find(({ f }) => f === 'stop-partition')?.index ?? Infinity;
  const statements = history
    .observations('in-sync-replicas')
    .filter(({ index, value }) => index < stop && (value as { partition: string }).partition === 'orders-0');
  return statements.at(-1)?.process;
}

test('a broker that can be heard but hears nothing leads no longer', () => {
  expect(leaderWhenCut('n2')).toBe('n1');
  expect(['n2', 'n3']).toContain(leaderWhenCut('n1'));
});
