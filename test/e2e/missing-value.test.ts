// The pages and shrunk cases of a service that replicates over WebSockets.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Plan } from '../../src/definition/plan.ts';
import { between, diagramOf, textOf } from '../helpers/report/html.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FILE = join(import.meta.dirname, '../fixtures/services/mirror/test.ts');
const add = (client: string, value: number) => ({ after: '100ms', operation: { client, f: 'add', value } });

async function run(steps: readonly object[], ...flags: readonly string[]) {
  const cwd = temporaryFolder();
  const scenario = { format: 'capcheck-scenario/1', name: 's', description: 's', workload: { operations: 0 }, steps };
  writeFileSync(join(cwd, 's.json'), JSON.stringify(scenario));
  const argv = ['run', FILE, '--scenario', 's.json', '--seed', '1', '--workers', '1', ...flags];
  const { code, out, err } = await runBuiltCli(argv, { cwd });
  expect(code, out + err).toBe(1);
  const read = (pattern: RegExp): string => readFileSync(join(cwd, pattern.exec(out)![1]!), 'utf8');
  return { cwd, out, page: read(/^report: (.*)$/m), plan: JSON.parse(read(/replay (\S+\.json)/)).plan as Plan };
}

test('a page shows that a half-open connection carried nothing', async () => {
  const powerLoss = { at: '1s', for: '1s', fault: 'power-loss', target: { servers: ['n2'] } };
  const { cwd, out, page } = await run([powerLoss, { ...add('c2', 41), after: '4s' }], '--max-time', '600');
  const diagram = textOf(diagramOf(page));
  expect(diagram).toContain('n2 loses its connection to n1, and n1 is not told');
  expect(diagram).toMatch(/n2 sends n1 nothing before the read\. Their connection is half open: only n1/);
  expect(out).not.toContain('not compared');

  const shrunk = /replay (\S+\.json)/.exec(out)![1]!;
  for (const file of [shrunk, shrunk.replace('.shrunk', '')])
    await runBuiltCli(['replay', file, '--module', FILE], { cwd });
  expect(readdirSync(join(cwd, 'reports/replays')).filter((name) => name.endsWith('.html'))).toHaveLength(2);
});

test('a fault can wait for a frame that the test names, and the page shows what each replica holds', async () => {
  const when = { event: 'message', node: 'n2', kind: 'addition' };
  const pause = { when, for: '10ms', fault: 'pause', target: { servers: ['n2'] } };
  const powerLoss = { after: '1s', for: '1s', fault: 'power-loss', target: { servers: ['n2'] } };
  const steps = [add('c2', 41), pause, powerLoss, { ...add('c2', 42), after: '4s' }];
  const { plan, page } = await run(steps, '--no-shrink');
  expect(plan.faults.find(({ kind }) => kind === 'pause')).toMatchObject({ when });
  expect(page).toContain('addition (3 bytes)');
  expect(textOf(between(page, 'id="replicas"', '</section>'))).toMatch(/n1\s*41\s*n2\s*41, 42/);
});

test('a missing sync shrinks to its first occurrence, and the first screen has its line', async () => {
  const additions = Array.from({ length: 24 }, (_, i) => add('c1', 10 + i));
  const powerLoss = { after: '100ms', for: '100ms', fault: 'power-loss', target: { servers: ['n1', 'n2'] } };
  const { plan, page } = await run([...additions, powerLoss]);
  expect(plan.faults).toHaveLength(1);
  expect(plan.operations.filter(({ f }) => f === 'add')).toHaveLength(8);
  expect(textOf(between(page, '<p class="where">', '</p>'))).toMatch(/server\.js:21 made the change that n\d lost/);
  expect(textOf(diagramOf(page))).toContain('rename snapshot to log');
});
