import { expect, test } from 'vitest';
import { command, defineTest, workloads } from '../../../src/api/index.ts';
import { contentOf } from '../../../src/services/definition/tests/define-test.ts';
import { completeTest } from '../../../src/services/definition/tests/load-test.ts';
import { secretsOf } from '../../../src/services/runs/with-secrets.ts';

test('the secrets of a test include what the functions of a command compute', () => {
  const [argument, variable] = ['computed-1', 'computed-2'];
  const api = command(() => ['server', '--token', argument], {
    env: ({ host }) => ({ PORT: String(host.port(8000)), SIGNING_KEY: variable }),
  });
  const defined = defineTest({ nodes: { api }, workload: workloads.healthCheck(), client: () => ({ check() {} }) });
  const origin = { file: import.meta.filename, exportName: 'default', overrides: {} };
  expect(secretsOf(completeTest(contentOf(defined), origin))?.values).toEqual(
    expect.arrayContaining([argument, variable]),
  );
});
