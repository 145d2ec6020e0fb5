import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { drawPlan } from '../../src/search/plans/draw-plan.ts';
import { simulate } from '../../src/search/plans/run-plan.ts';
import { entryFile } from '../../src/support/package-files.ts';
import { tickets } from '../fixtures/tickets.ts';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

const RUNTIME = JSON.stringify(fileURLToPath(entryFile('api/runtime')));

test('a replay does not pass if the event of its fault never comes', async () => {
  const correct = readFileSync(new URL('../fixtures/tickets.ts', import.meta.url), 'utf8');
  const buggy = correct.replace('.at(-1) ?? 0', '.at(0) ?? 0');
  const when = { event: 'message', kind: 'reply to next', node: 'n1', to: 'c1', number: 3 };
  const steps = [{ when, fault: 'crash', target: { servers: ['n1'] }, for: '50ms' }];
  const scenario = JSON.stringify({
    format: 'capcheck-scenario/1',
    name: 'late',
    description: 'a crash after a reply',
    steps,
  });
  const cwd = writeProject({ 'model.ts': buggy, 'late.json': scenario });
  const capcheck = (command: string) => runBuiltCli(command.split(' '), { cwd });
  const { out } = await capcheck('run model.ts --scenario late.json --seed 1 --no-shrink');
  const replay = /^reproduce: npx capcheck (.*)$/m.exec(out)![1]!;

  writeFileSync(join(cwd, 'model.ts'), buggy.replaceAll("'next'", "'take'"));
  const renamed = await capcheck(replay);
  expect(renamed.code).toBe(2);
  expect(renamed.out).toMatch(
    /^not tested: .* "reply to next" from n1.*\n.*npx capcheck run tickets --module model\.ts$/m,
  );

  writeFileSync(join(cwd, 'model.ts'), correct);
  expect(await capcheck(replay)).toMatchObject({ code: 0, out: expect.stringMatching(/^gone in (\d+) of \1 runs/) });
});

test('nor does it if the event that ends a fault never comes', () => {
  const never = { event: 'message', node: 'n1', to: 'c1', kind: 'renamed', round: 0, number: 1 } as const;
  const plan = drawPlan(tickets, { seed: 1, preset: 'pause' });
  const faults = [{ ...plan.faults[0]!, until: never }];
  expect(simulate(tickets, { ...plan, faults }).whyUntested).toContain('the 1st "renamed" from n1 to c1');
});

test('a replay does not pass if the call of its fault is never made', async () => {
  const api = (path: string) => `require('http').createServer(async (_, response) => {
    const get = () => fetch('http://ids${path}').then((reply) => reply.text());
    response.end(await get().catch(() => '0'));
  }).listen(80);`;
  const cwd = writeProject({
    'api.cjs': api('/next'),
    'ids.cjs': `let last = 0; require('http').createServer((_, response) => response.end(String(last++))).listen(80);`,
    'test.mjs': `import { defineTest, http, node, workloads } from 'capcheck';
      export default defineTest({ nodes: { ids: node('./ids.cjs'), api: node('./api.cjs') }, faults: ['lost-call'],
        workload: workloads.uniqueIds(), operations: 20, client: () => ({ generate: () => http.get('http://api/') }) });`,
  });
  const capcheck = (command: string) => runBuiltCli(command.split(' '), { cwd });
  const replay = /^reproduce: npx capcheck (.*)$/m.exec((await capcheck('run test.mjs --bail --workers 1')).out)![1]!;
  writeFileSync(join(cwd, 'api.cjs'), api('/take'));
  const { code, out } = await capcheck(replay);
  // The bug is still there, so it is either found again or not tested.
  expect(`${code} ${out}`).toMatch(/^1 |^2 not tested: .*a call that was not made: .*\/next/);
});

test('an atomicity test refuses assertAgreed, which it cannot check', async () => {
  const cwd = writeProject({
    'server.cjs': `require('http').createServer((_, response) => {
      require(${RUNTIME}).assertAgreed('log', 1, 'a');
      response.end('{}');
    }).listen(80);`,
    'test.mjs': `import { defineTest, http, node, redis, workloads } from 'capcheck';
      export default defineTest({ nodes: { db: redis(), api: node('./server.cjs') },
        workload: workloads.atomic({ set: () => http.post('http://api/') }) });`,
  });
  const { code, err } = await runBuiltCli(['run', 'test.mjs', '--workers', '1'], { cwd });
  expect(code).toBe(254);
  expect(err).toContain('api uses assertAgreed');
});

test('assertAgreed counts in a client too', async () => {
  const cwd = writeProject({
    'server.cjs': `let last = 0; require('http').createServer((_, response) => response.end(String(++last))).listen(80);`,
    'test.mjs': `import { defineTest, http, node, workloads } from 'capcheck';
      import { assertAgreed } from 'capcheck/runtime';
      export default defineTest({ nodes: { api: node('./server.cjs') }, workload: workloads.healthCheck(),
        client: () => ({ check: async () => assertAgreed('log', 1, await http.get('http://api/')) }) });`,
  });
  const { code, out } = await runBuiltCli('run test.mjs --seed 1 --faults none --no-shrink'.split(' '), { cwd });
  expect(code).toBe(1);
  expect(out).toMatch(/invariants/);
});

test('assertAgreed refuses a call that nothing would check', async () => {
  const correct = readFileSync(new URL('../fixtures/tickets.ts', import.meta.url), 'utf8');
  const model = correct.replace('this.#host.append(', "assertAgreed('log', 1, id); this.#host.append(");
  const cwd = writeProject({ 'model.ts': `import { assertAgreed } from 'capcheck/runtime';\n${model}` });
  const { code, err } = await runBuiltCli('run model.ts --seed 1 --faults none'.split(' '), { cwd });
  expect(code).not.toBe(0);
  expect(err).toContain('assertAgreed works only in a node or a client');
});
