import { expect, test } from 'vitest';
import { findModules } from '../../../../src/cli/options/find-modules.ts';
import { systems } from '../../../../src/models/index.ts';
import { loadCatalogue } from '../../../../src/services/load-catalogue.ts';
import { BUNDLED_MODULE } from '../../../helpers/bundled.ts';

const load = (names: readonly string[], needsAll = false) =>
  loadCatalogue(findModules({ bundled: BUNDLED_MODULE, file: undefined, names, needsAll }, {}));

test.each(systems.map(({ name }) => name))('a command that names %s loads no other system', async (name) => {
  const catalogue = await load([name]);
  expect(catalogue.systems.map((system) => system.name)).toEqual([name]);
  expect(catalogue.variants.size).toBe(0);
});

test.each([[[]], [['spanner', 'dynamo']], [['spaner']], [['parts']]])(
  'the names %j load all systems',
  async (names) => {
    expect((await load(names)).systems).toHaveLength(systems.length);
  },
);

test('a scenario or a guarantee can require all systems', async () => {
  expect((await load(['spanner'], true)).systems).toHaveLength(systems.length);
});
