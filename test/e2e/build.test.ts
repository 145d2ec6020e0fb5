import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageFile } from '../../src/support/package-files.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** Dynamo with settings that throw when its code reads them. A revoked proxy adds no frame of its own to the stack. */
const BROKEN = `
import { systemNamed } from 'capcheck/unstable/search';
import { systems as bundled } from 'capcheck/systems';
const dynamo = systemNamed(bundled, 'dynamo');
const { proxy, revoke } = Proxy.revocable({}, {});
revoke();
export const systems = [
  { ...dynamo, name: 'broken', build: (simulation, plan) => dynamo.build(simulation, { ...plan, settings: proxy }) },
];
`;

test.each([
  ['the main thread', '1'],
  ['a worker thread', '2'],
])('an exception in a model shows its .ts file and line, in %s', async (_, workers) => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'broken.js'), BROKEN);
  const args = ['run', 'broken', '--module', 'broken.js', '--seeds', '1..2', '--workers', workers];
  const { code, out, err } = await runBuiltCli(args, { cwd });
  expect(code).toBe(255);
  const frame = /(src\/models\/\S+\.ts):(\d+):\d+/;
  expect(out + err).toMatch(frame);
  const [, file, line] = frame.exec(out + err)!;
  expect(readFileSync(packageFile(file!), 'utf8').split('\n')[Number(line) - 1]).toMatch(/settings|config/i);
});
