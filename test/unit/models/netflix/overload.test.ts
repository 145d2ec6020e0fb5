import { expect, test } from 'vitest';
import { drawPlan, simulatePlan } from '../../../helpers/bundled.ts';

test.each([1, 2, 3])('no device starves while half of the gateways are down under load (seed %i)', (seed) => {
  const drawn = drawPlan({ system: 'netflix', preset: 'none', seed, settings: { workMicros: 130_000 } });
  const operations = drawn.topology.clients.flatMap(({ name }, client) =>
    Array.from({ length: 30 }, (_, i) => {
      const id = 30 * client + i;
      const value = { profile: 'ada', title: 'crown', view: `v${id}` };
      return { id, client: name, phase: 'chaos', thinkMicros: 0, f: 'play', value };
    }),
  );
  const faults = [{ id: 1, kind: 'crash', targets: ['east-1', 'west-1'], atMicros: 0, durationMicros: 25_000_000 }];
  const { invocations } = simulatePlan({ ...drawn, durationMicros: 30_000_000, operations, faults }).run.history;
  const seconds = invocations.map(({ invoke, completion }) => (completion.time - invoke.time) / 1e9);

  expect(invocations.filter(({ outcome }) => outcome !== 'ok')).toEqual([]);
  expect(Math.max(...seconds)).toBeGreaterThan(2.5);
  expect(Math.max(...seconds)).toBeLessThan(6);
});
