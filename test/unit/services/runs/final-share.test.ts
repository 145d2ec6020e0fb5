import { expect, test } from 'vitest';
import { command } from '../../../../src/services/definition/nodes/command.ts';
import { implementationOf } from '../../../../src/services/definition/nodes/node-definition.ts';
import { finalShareOf } from '../../../../src/services/runs/final-share.ts';
import { listChecks, type ListStep } from '../../../../src/services/stores/clients/lists.ts';
import { Random } from '../../../../src/workloads/random.ts';

const OPERATIONS = 400;
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);
const keysOf = ([, steps]: readonly unknown[]): number[] => (steps as readonly ListStep[]).map(([, key]) => key);

test.each([
  [1, 10],
  [3, 7],
  [3, 30],
])('each of %i hosts is asked for every key by %i clients, in few final reads', (count, clients) => {
  const nodes = { db: implementationOf(command(['db'], { count })) };
  const generator = listChecks({}).workload.generator(new Random('final'));
  const used = new Set(range(OPERATIONS).flatMap((id) => keysOf(generator.next(id, id % clients))));
  const finals = range(clients).map((client) => generator.final(client, finalShareOf({ nodes }, client, clients)));
  for (const host of range(count)) {
    const read = finals.filter((_, client) => client % count === host).flatMap((own) => own.flatMap(keysOf));
    expect(read).toEqual(expect.arrayContaining([...used]));
  }
  expect(finals.every((own) => own.length > 0)).toBe(true);
  expect(finals.flat().length / (OPERATIONS + finals.flat().length)).toBeLessThan(1 / 3);
});
