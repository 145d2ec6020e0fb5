import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, expect, test } from 'vitest';
import { MigrationTrace } from '../../src/services/live/migrations/trace.ts';
import { KERNEL_TICK_MILLIS } from '../../src/services/runs/traced-cache.ts';
import { requireHosts } from '../helpers/programs.ts';
import { writeProject } from '../helpers/project.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

beforeEach((context) => requireHosts(context));

test.each([
  ['touch unread', true],
  ['mkdir steps/__pycache__', true],
  ['echo b > steps/1', false],
  ['touch steps/2', false],
  ['rm steps/1', false],
  ['mv old steps', false],
  ['mkdir missing', false],
])('if another process runs "%s" during the migrations, their inputs are known: %s', async (change, areKnown) => {
  const cwd = writeProject({ 'steps/1': 'a', 'old/1': 'a' });
  await sleep(3 * KERNEL_TICK_MILLIS);
  const trace = new MigrationTrace(join(temporaryFolder(), 'host'));
  const [program, ...args] = trace.prefix;
  execFileSync(program, [...args, 'sh', '-c', 'test -e missing; cd steps; cat * > ../own'], { cwd });
  execFileSync('sh', ['-c', change], { cwd });
  expect(trace.inputs(() => false) !== undefined).toBe(areKnown);
});
