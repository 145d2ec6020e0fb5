import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { RunThread } from '../../../../src/services/simulated/run-thread.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

test('a thread stays alive while it loads a test, and reports an error that ends it', () => {
  const file = join(temporaryFolder(), 'test.mjs');
  // This timer fires only if something else keeps the event loop running.
  writeFileSync(file, `await new Promise(() => setTimeout(() => { throw new RangeError('late'); }, 50).unref());`);
  const thread = new RunThread({ file, exportName: 'default', overrides: {} });

  expect(() => thread.survey()).toThrow('the thread that runs the test exited with code 1: RangeError: late');
  expect(thread.isAlive).toBe(false);
});
