import { spawnSync } from 'node:child_process';
import { copyFileSync, readFileSync, symlinkSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { WebSocket } from 'undici';
import { expect, test } from 'vitest';
import type { JsonTestResults } from 'vitest/node';
import type { CaseFile } from '../../src/search/cases/case-file.ts';
import { type Finished, runBuiltCli, withoutProgress } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FIXTURES = resolve('test/fixtures/services');

/** A folder with the service, and a test whose `client` returns these functions. */
function project(functions: string): string {
  const cwd = temporaryFolder();
  copyFileSync(join(FIXTURES, 'ids.js'), join(cwd, 'server.mjs'));
  writeFileSync(
    join(cwd, 'test.ts'),
    `import { defineTest, http, node, workloads } from 'capcheck';
    export default defineTest({
      nodes: { api: node('./server.mjs') },
      workload: workloads.uniqueIds(),
      faults: ['crash'],
      clients: 1,
      operations: 8,
      client: () => ({ ${functions} }),
    });`,
  );
  return cwd;
}

function edit(cwd: string, file: string, from: string, to: string): void {
  writeFileSync(join(cwd, file), readFileSync(join(cwd, file), 'utf8').replace(from, to));
}

const GENERATE = "generate: () => http.post('http://api:3000/ids')";

test('a test that does not work without faults is reported once, as bad input', async () => {
  const cwd = project("generate: () => http.post('http://api:4000/ids')");
  const { code, err } = await runBuiltCli(['run', 'test.ts'], { cwd });
  expect(withoutProgress(err)).toMatch(
    /^capcheck: .* without faults:\n  generate never succeeded; .* ECONNREFUSED .*\n  note: .* api listens on port 3000\.\n$/,
  );
  expect(code).toBe(254);
});

test('a pass names the stores to which nothing connected', async () => {
  const cwd = project(GENERATE);
  edit(cwd, 'test.ts', 'node, ', 'node, redis, ');
  edit(cwd, 'test.ts', 'nodes: {', 'nodes: { used: redis(), unused: redis(),');
  edit(cwd, 'server.mjs', 'import ', "import { connect } from 'node:net';\nconnect(6379, 'used');\nimport ");
  const { code, out } = await runBuiltCli(['run', 'test.ts', '--seed', '1', '--faults', 'none'], { cwd });
  expect(out.match(/note: Nothing connected to "\w+"/g)).toEqual(['note: Nothing connected to "unused"']);
  expect(code).toBe(0);
});

test('one node that hangs after a restart is a violation, although the other one answers', async () => {
  const cwd = project("generate: () => http.post(`http://${pick('api')}:3000/ids`)");
  edit(cwd, 'test.ts', 'client: ()', 'client: ({ pick })');
  edit(cwd, 'test.ts', "'./server.mjs'", "'./server.mjs', { count: 2, env: { SAFE: '1' } }");
  edit(cwd, 'server.mjs', '  if (', "  if (process.env.HOSTNAME === 'api2' && process.pid > 100) return;\n  if (");
  const { code, out } = await runBuiltCli(['run', 'test.ts', '--seeds', '1..8', '--workers', '1'], { cwd });
  expect(out).toMatch(/recovery violated.*did not recover/s);
  expect(code).toBe(1);
});

test('a case shrinks, is explained, and holds once the service is fixed', async () => {
  const cwd = project(GENERATE);
  const capcheck = (...args: readonly string[]): Promise<Finished> =>
    runBuiltCli([...args, '--module', 'test.ts'], { cwd });
  const campaign = await capcheck('campaign', '--no-shrink', '--seeds', '1..4', '--workers', '1', '--json');
  const [{ caseFile }] = (JSON.parse(campaign.out) as { failures: [{ caseFile: string }] }).failures;

  expect(await capcheck('shrink', caseFile, '--case', 'small.json', '--workers', '1')).toMatchObject({ code: 1 });
  const { plan } = JSON.parse(readFileSync(join(cwd, 'small.json'), 'utf8')) as CaseFile;
  expect([plan.faults.length, plan.operations.length]).toEqual([1, 2]);
  const explained = await capcheck('explain', 'small.json', '--futures', '2', '--rerun-steps', '2', '--workers', '1');
  expect(explained.out).toContain('Required (the run passes without it)');
  expect(readFileSync(join(cwd, 'small.html'), 'utf8')).toContain('POST /ids');

  edit(cwd, 'server.mjs', '++last', 'randomUUID()');
  expect(await capcheck('replay', 'small.json')).toMatchObject({
    code: 0,
    err: expect.stringContaining('file server.mjs was sha256'),
  });
});

test.for([
  { status: 200, code: 0, message: /recovery +holds/ },
  { status: 404, code: 254, message: /check never succeeded; .*GET \/ returned 404/ },
  { status: 302, code: 254, message: /check never succeeded; .*GET \/ returned 302/ },
])('the test that init writes exits with $code if its route returns $status', async ({ status, code, message }) => {
  const cwd = temporaryFolder();
  writeFileSync(
    join(cwd, 'server.cjs'),
    `require('http').createServer(({ url }, response) => {
      response.writeHead(url === '/' ? ${status} : 200, { location: '/login' }).end();
    }).listen(process.env.PORT);`,
  );
  await runBuiltCli(['init', '--start=node server.cjs', '--port=8123', '--stores=none', '--path=/'], { cwd });
  const result = await runBuiltCli(['run', 'capcheck.ts', '--seed', '1'], { cwd });
  expect(result.out + result.err).toMatch(message);
  expect(result.code).toBe(code);
});

interface DebuggerEvent {
  readonly method?: string;
  readonly params: { readonly callFrames: readonly [{ readonly callFrameId: string }] };
  readonly result?: { readonly result?: { readonly value?: unknown } };
}

/** At the first stop, sets a breakpoint in the service; at the second, reads its counter. */
function debug(url: string, onCounter: (value: unknown) => void): void {
  const socket = new WebSocket(url);
  let [id, stops] = [0, 0];
  const send = (method: string, params = {}): void => socket.send(JSON.stringify({ id: ++id, method, params }));
  socket.addEventListener('open', () =>
    ['Debugger.enable', 'Runtime.runIfWaitingForDebugger'].forEach((method) => send(method)),
  );
  socket.addEventListener('message', ({ data }) => {
    const { method, params, result } = JSON.parse(String(data)) as DebuggerEvent;
    if (result?.result !== undefined) {
      onCounter(result.result.value);
      socket.close();
    } else if (method === 'Debugger.paused' && ++stops === 1) {
      send('Debugger.setBreakpointByUrl', { urlRegex: 'server\\.mjs', lineNumber: 9 });
      send('Debugger.resume');
    } else if (method === 'Debugger.paused')
      send('Debugger.evaluateOnCallFrame', { callFrameId: params.callFrames[0].callFrameId, expression: 'last' });
  });
}

test('replay --inspect stops at the chosen time, and breakpoints in the service work', async () => {
  const seen: unknown[] = [];
  let isAttached = false;
  // At 24 s, the next request is the final one.
  const args = ['replay', 'test.ts', '--seed', '1', '--faults', 'none', '--inspect', '24,000', '--verbose'];
  const finished = await runBuiltCli(args, {
    cwd: project(GENERATE),
    env: { NODE_OPTIONS: '--inspect-port=0' },
    onError(err) {
      const [url] = /ws:\S+(?=\s)/.exec(err) ?? [];
      if (url === undefined || isAttached) return;
      isAttached = true;
      debug(url, (value) => seen.push(value));
    },
  });
  expect(finished).toMatchObject({ code: 0, out: expect.stringContaining('identical to the previous run') });
  expect(finished.out).toContain(`${String(seen[0])} generated`);
  expect(seen[0]).toBeGreaterThan(1);
});

/** Runs these lines as a test file in a project of its own, and returns the status and the message of each test. */
function runInVitest(cwd: string, lines: readonly string[]): readonly (readonly [string, string | undefined])[] {
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(resolve('node_modules/vitest'), join(cwd, 'node_modules/vitest'));
  const source = [`import { simulate, testFile } from '${resolve('dist/api/vitest.js')}';`, ...lines].join('\n');
  writeFileSync(join(cwd, 'ids.test.mjs'), source);
  const vitest = [resolve('node_modules/vitest/vitest.mjs'), 'run', '--reporter=json', '--outputFile=report.json'];
  spawnSync(process.execPath, vitest, { cwd, encoding: 'utf8' });
  const { testResults } = JSON.parse(readFileSync(join(cwd, 'report.json'), 'utf8')) as JsonTestResults;
  return testResults[0]!.assertionResults.map(({ status, failureMessages }) => [status, failureMessages?.[0]]);
}

test('testFile fails for a bug, with a command, and passes for its fix', () => {
  const calls = ['ids', 'ids-fixed'].map((name) => `testFile('${FIXTURES}/${name}.ts', { seeds: [1, 3] });`);
  expect(runInVitest(temporaryFolder(), calls)).toEqual([
    ['failed', expect.stringMatching(/repeated-id.*reproduce: npx capcheck replay \S+ --module \S+ids.ts/s)],
    ['passed', undefined],
  ]);
});

test('testFile and simulate honour `expect`, and fail if no requested fault occurred', () => {
  const cwd = temporaryFolder();
  const declare = (name: string, env: string, fields: string): string => {
    const source = `import { defineTest, http, node, workloads } from 'capcheck';
      export default defineTest({
        nodes: { api: node('${FIXTURES}/ids.js', { env: ${env} }) }, workload: workloads.uniqueIds(), clients: 2, operations: 12,
        client: () => ({ generate: () => http.post('http://api:3000/ids') }), ${fields}
      });`;
    writeFileSync(join(cwd, name), source);
    return `testFile('${name}', { seeds: [1, 3] });`;
  };
  const lines = [
    `import { systems } from '${resolve('dist/models/index.js')}';`,
    declare('found.ts', '{}', "faults: ['crash'], expect: 'violated'"),
    declare('missed.ts', "{ SAFE: '1' }", "faults: ['crash'], expect: 'violated'"),
    declare('skipped.ts', "{ SAFE: '1' }", "faults: ['sync-error']"),
    `import { simulate as run } from '${resolve('dist/api/unstable/search.js')}';`,
    "const dynamo = systems.find(({ name }) => name === 'dynamo');",
    "const system = { ...dynamo, runner: { replay: 'exact', supports: () => 'it is immune', run: (plan) => run(dynamo, plan) } };",
    "simulate('immune', { system, preset: 'split-brain', seeds: [1, 1] }, () => undefined);",
  ];
  expect(runInVitest(cwd, lines)).toEqual([
    ['passed', undefined],
    ['failed', expect.stringContaining('the test expects')],
    ['failed', expect.stringContaining('skipped sync-error')],
    ['failed', expect.stringContaining('none of the requested faults occurred')],
  ]);
});
