// The bundled stores under the supervisor. Runs depend on the installed programs, so no anomaly relies on one seed.
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { requireHosts } from '../helpers/programs.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

test.for([
  ['etcd', 'etcd'],
  ['redis', 'redis-server'],
  ['mariadb', 'mariadbd'],
  ['nats', 'nats-server'],
  ['mongodb', 'mongod'],
] as const)('%s repeats every stop under faults and random interruptions', async ([store, program], context) => {
  requireHosts(context, program);
  const args = ['determinism', store, '--seeds', '1..1', '--ops', '60'];
  const { code, out, err } = await runBuiltCli(args, { cwd: temporaryFolder(), signal: context.signal });
  expect(code, out + err).toBe(0);
});

test.for([
  ['etcd --variant serializable', 'linearizable-cas-register', 'etcd'],
  ['redis', 'no-lost-commit', 'redis-server'],
] as const)('%s violates %s in a partition, and replays', async ([store, guarantee, program], context) => {
  requireHosts(context, program);
  const options = { cwd: temporaryFolder(), signal: context.signal };
  const run = `run ${store} --faults partition --guarantee ${guarantee} --seeds 1..20 --bail --no-shrink --workers 1 --json`;
  const { failures } = JSON.parse((await runBuiltCli(run.split(' '), options)).out) as RunDocument;
  const { code, out, err } = await runBuiltCli(['replay', failures[0]!.caseFile!, '--json'], options);
  expect(code, err).toBe(1);
  expect(JSON.parse(out)).toMatchObject({ isSameRun: true });
});

test('Galera is refused, with the alternative', async (context) => {
  requireHosts(context, 'mariadbd', 'rsync', '/usr/lib/galera/libgalera_smm.so');
  expect(await runBuiltCli(['run', 'galera'], { cwd: temporaryFolder() })).toMatchObject({
    code: 254,
    err: expect.stringMatching(/cannot simulate galera\(\).*\n.*npx capcheck live galera/),
  });
});

test('nats() can place three replicas as soon as it is ready', async (context) => {
  requireHosts(context, 'nats-server');
  const args = ['run', resolve('test/fixtures/services/nats-setup.ts'), '--seeds', '1..4'];
  const { code, out, err } = await runBuiltCli(args, { cwd: temporaryFolder(), signal: context.signal });
  expect(code, out + err).toBe(0);
});
