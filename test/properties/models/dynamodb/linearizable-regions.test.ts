import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LINEARIZABLE_REGIONS } from '../../../../src/models/dynamodb/checks/items.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { isRegionalSlowly } from '../../../helpers/slow/regions.ts';
import { scaled } from '../../../helpers/scale.ts';

const checkLinearizableRegions = LINEARIZABLE_REGIONS.check;

const REGIONS = ['east', 'east', 'west'];
const TOPOLOGY = {
  servers: ['east', 'west'].map((name) => ({ name, votes: true, quorum: name })),
  clients: REGIONS.map((quorum, i) => ({ name: `c${i}`, home: quorum, quorum })),
};
const step = fc.record({
  client: fc.nat({ max: REGIONS.length - 1 }),
  f: fc.constantFrom('read', 'read', 'write', 'put', 'delete', 'cas', 'cas'),
  found: fc.nat({ max: 6 }),
  type: fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info'),
});

/** Each step begins an operation of a client, or ends the one that it has open. Values are unique; 0 stands for none. */
function historyOf(steps: readonly (typeof step extends fc.Arbitrary<infer Step> ? Step : never)[]): History {
  const lines: (readonly [Operation['process'], Operation['type'], string, unknown])[] = [
    ['nemesis', 'info', 'topology', TOPOLOGY],
  ];
  const open = new Map<number, readonly [f: string, argument: unknown]>();
  const processes = REGIONS.map((_, client) => client);
  steps.forEach(({ client, f, found, type }, i) => {
    const seen = found === 0 ? null : found;
    const process = processes[client] ?? 0;
    const begun = open.get(client);
    if (begun === undefined) {
      const argument = f === 'read' || f === 'delete' ? null : f === 'cas' ? [seen, i + 1] : i + 1;
      open.set(client, [f, argument]);
      lines.push([process, 'invoke', f, ['x', argument]]);
      return;
    }
    open.delete(client);
    lines.push([process, type, begun[0], ['x', begun[0] === 'read' && type === 'ok' ? seen : begun[1]]]);
    if (type === 'info') processes[client] = process + REGIONS.length;
  });
  return new History(
    lines.map(([process, type, f, value], index) => ({ index, time: index, process, type, f, value })),
  );
}

test('regions are checked as by trying every order in every region', async () => {
  const seen = { right: 0, wrong: 0 };
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
      const history = historyOf(steps);
      const isRight = isRegionalSlowly(history, REGIONS);
      seen[isRight ? 'right' : 'wrong']++;
      expect(checkLinearizableRegions(history).verdict === 'violated').toBe(!isRight);
    }),
    { numRuns: scaled(3000) },
  );
  expect(Math.min(seen.right, seen.wrong)).toBeGreaterThan(scaled(200));
});
