import { expect, test } from 'vitest';
import { loadTests } from '../../src/services/definition/tests/load-test.ts';
import { missingFor } from '../../src/services/live/doctor.ts';
import { STORE_NAMES, storeFile } from '../../src/services/stores/catalogue.ts';
import { MAIN_STORE_CASES, OTHER_STORE_CASES } from '../helpers/live/store-cases.ts';
import { testStores } from '../helpers/live/test-stores.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

testStores(OTHER_STORE_CASES);

// A variant without a scripted case runs under the faults of its own test.
const scripted = [...MAIN_STORE_CASES, ...OTHER_STORE_CASES];
for (const store of STORE_NAMES)
  for (const [variant, loaded] of await loadTests(storeFile(store))) {
    if (scripted.some((one) => one.store === store && one.variant === variant)) continue;
    test(`${store} ${variant} has its documented verdict`, async ({ skip, signal }) => {
      const missing = missingFor(loaded);
      skip(missing.length > 0, `${store} requires ${missing.join(', ')}`);
      const args = ['live', store, '--variant', variant, '--time-limit', '20s'];
      const { code, out, err } = await runBuiltCli(args, { cwd: temporaryFolder(), signal });
      expect(code, out + err).toBe(loaded.expect === 'violated' ? 1 : 0);
    });
  }
