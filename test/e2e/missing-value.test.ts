// The pages and shrunk cases of services that lose a value.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Plan } from '../../src/definition/plan.ts';
import { between, diagramOf, stepsOf, textOf } from '../helpers/report/html.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const fixture = (name: string) => join(import.meta.dirname, `../fixtures/services/${name}/test.ts`);
const FILE = fixture('mirror');
const add = (client: string, value: number) => ({ after: '100ms', operation: { client, f: 'add', value } });

async function runScenario(file: string, steps: readonly object[], ...flags: readonly string[]) {
  const cwd = temporaryFolder();
  const scenario = { format: 'capcheck-scenario/1', name: 's', description: 's', workload: { operations: 0 }, steps };
  writeFileSync(join(cwd, 's.json'), JSON.stringify(scenario));
  const argv = ['run', file, '--scenario', 's.json', '--seed', '1', '--workers', '1', ...flags];
  return { cwd, ...(await runBuiltCli(argv, { cwd })) };
}

async function run(steps: readonly object[], ...flags: readonly string[]) {
  return failureOf(await runScenario(FILE, steps, ...flags));
}

function failureOf({ cwd, code, out, err }: Awaited<ReturnType<typeof runScenario>>) {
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

test('a page follows a value to the relay that went down before it had written or sent it', async () => {
  const crash = { after: '200ms', for: '100ms', fault: 'crash', target: { servers: ['hub'] } };
  const { page } = failureOf(
    await runScenario(fixture('relay'), [add('c1', 41), crash, { ...add('c2', 42), after: '1s' }], '--no-shrink'),
  );
  const story = stepsOf(page).join('\n');
  expect(diagramOf(page)).toMatch(/Steps of c1, n1, hub, n2\W+(and )?c/);
  expect(story).toContain('n1 to hub: GET /n1/41');
  expect(story).toMatch(
    /Process killed on hub.*\nhub: had written nothing to its disk in the \S+ ms before it went down/,
  );
  expect(story).toMatch(/n1: sends hub .*\n(.*\n)*hub: sends n2 /);
});

test('two requests that look alike show the header in which they differ', async () => {
  const { page } = failureOf(await runScenario(fixture('new-keys'), [add('c1', 41)], '--no-shrink'));
  const requests = stepsOf(page).flatMap((step) => /^api to store: (PUT .*) →/.exec(step)?.[1] ?? []);
  expect(requests).toEqual(['PUT /41 · idempotency-key: first', 'PUT /41 · idempotency-key: second (again)']);
  expect(page).toContain('<tspan class="difference">idempotency-key: first</tspan>');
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

test('if a replica pulls, the page has the reply that lacks the value', async () => {
  // The servers have connected by then, so their exchange is no handshake.
  const steps = [{ ...add('c1', 41), after: '2500ms' }, add('c2', 42)];
  const { page } = failureOf(await runScenario(fixture('puller'), steps, '--no-shrink'));
  const story = stepsOf(page).join('\n');
  expect(story).toMatch(/n1: sends n2 another \d+ messages/);
  expect(stepsOf(page)).toContain('n2 to n1: GET /1 → 200 OK []');
});

test('if two writes race for a file, the page has the one that wins', async () => {
  const cwd = temporaryFolder();
  const argv = ['run', fixture('json-file'), '--faults', 'none', '--seed', '1', '--ops', '30', '--workers', '1'];
  const { page } = failureOf({ cwd, ...(await runBuiltCli(argv, { cwd })) });
  const lost = /is missing (\d+)/.exec(textOf(between(page, '<p class="witness">', '</p>')))![1]!;
  const renamed = stepsOf(page).flatMap((step) => /rename (\d+)\.tmp to set\.json/.exec(step)?.[1] ?? []);
  expect(renamed).toEqual([lost, expect.not.stringMatching(`^${lost}$`)]);
});

test('the stale read of a service that passes is shrunk, and the console names its page', async () => {
  const partition = { at: '1s', for: '1500ms', fault: 'partition', target: { servers: ['n2'] } };
  const read = { after: '100ms', operation: { client: 'c2', f: 'read', value: null } };
  const steps = [partition, add('c1', 41), add('c1', 42), add('c1', 43), read, read];
  const { cwd, out } = await runScenario(fixture('puller'), steps, '--out', 'out');
  const { plan } = JSON.parse(readFileSync(join(cwd, 'out/cases/puller+stale-reads.json'), 'utf8')) as { plan: Plan };
  expect(plan.operations.filter(({ phase }) => phase === 'chaos').map(({ f }) => f)).toEqual(['add', 'read']);
  const page = readFileSync(join(cwd, /^the price of its choice: (.*)$/m.exec(out)![1]!), 'utf8');
  expect(page).toContain('A read missed an acknowledged update; triggered by a partition.');
});
