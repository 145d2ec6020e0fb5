import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runCliHere } from '../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

test.each([
  [['live'], 'missing store: expected etcd, redis, postgres, nats, zookeeper, kafka, or a file.'],
  [
    ['live', 'redsi'],
    'unknown store "redsi". Did you mean "redis"? Available: etcd, redis, postgres, nats, zookeeper, kafka.',
  ],
  [['live', './no.ts'], 'file not found: "./no.ts".'],
])('%j is rejected', async (argv, message) => {
  expect(await runCliHere(...argv)).toEqual({ code: 254, out: '', err: `capcheck: ${message}\n` });
});

const WHOLE =
  "name: 'mine', electionMillis: 1000, command: () => ({ run: 'true', args: [] }), connect: async () => ({})";

test.each([
  ['export const store = 1;', 'no store found; expected a default export'],
  ['export default 1;', 'no store found; expected a default export'],
  ['export default { name: "mine" };', 'field "electionMillis" of the store must be a number, but is undefined.'],
  [`export default { ${WHOLE}, nodes: '3' };`, 'field "nodes" of the store must be a number, but is string.'],
  [`export default { ${WHOLE}, setup() {} };`, 'unknown store field "setup". Did you mean "setUp"?'],
  [`export default { ${WHOLE} `, 'cannot load '],
  ['import "not-installed"; export default {};', "store.ts: Cannot find module 'not-installed'"],
])('an invalid store file is rejected by name: %s', async (text, message) => {
  const path = join(temporaryFolder(), 'store.ts');
  writeFileSync(path, text);
  const { code, err } = await runCliHere('live', path);
  expect(code).toBe(254);
  expect(err).toContain(path);
  expect(err).toContain(message);
});
