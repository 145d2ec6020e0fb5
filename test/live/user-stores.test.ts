import { fileURLToPath } from 'node:url';
import { test } from 'vitest';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { loadTests } from '../../src/services/definition/tests/load-test.ts';
import { missingFor } from '../../src/services/live/doctor.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { fullOnly } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FILE = fileURLToPath(new URL('../fixtures/live/user-stores.ts', import.meta.url));

test.for([...fullOnly([['in-etcd', 'crash']]), ['with-standbys', 'fail-over', '--proxies']] as const)(
  "a user's test %s survives a %s",
  async ([variant, fault, ...flags], { expect, skip, onTestFinished }) => {
    const missing = missingFor((await loadTests(FILE)).get(variant)!);
    skip(missing.length > 0, `needs ${missing.join(', ')}`);
    const cwd = temporaryFolder(onTestFinished);
    const { out, err } = await runBuiltCli(['live', FILE, '--variant', variant, '--json', ...flags], { cwd });
    expect(out, err).not.toBe('');
    const { results, verdict } = JSON.parse(out) as RunDocument;
    expect(results, err).toMatchObject([{ faultEffects: [{ kind: fault }] }]);
    // On a busy machine, clients may not tell the fault from the load.
    expect(['holds', 'vacuous']).toContain(verdict);
  },
);
