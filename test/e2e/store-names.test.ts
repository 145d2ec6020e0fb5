import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

test.each([
  ['etcd', /^etcd etcd\/serializable$/],
  ['--module etcd', /^etcd etcd\/serializable$/],
  ['kafka', /^kafka$/],
  ['kafka-cluster', /^kafka-cluster( kafka-cluster\/\S+)+$/],
])('list %s selects its systems', async (args, names) => {
  const { out } = await runBuiltCli(['list', ...args.split(' '), '--json'], { cwd: '.' });
  const { systems } = JSON.parse(out) as { systems: { name: string }[] };
  expect(
    systems
      .map(({ name }) => name)
      .sort()
      .join(' '),
  ).toMatch(names);
});
