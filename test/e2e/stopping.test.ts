// The runs here would take hours, so a command that ends at all has stopped them.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

/** A model may not send signals, so the function is taken beforehand. */
const TICKETS = `globalThis.pressCtrlC = process._kill.bind(process, process.pid, 2);
${readFileSync(new URL('../fixtures/tickets.ts', import.meta.url), 'utf8')}`;
const PATIENT = { CAPCHECK_MAX_STEP_SECONDS: '100000' };

const service = (handler: string, rest = '') => ({
  'server.mjs': `import { createServer } from 'node:http'; import { stat } from 'node:fs';
    import { setImmediate as turn } from 'node:timers/promises';
    let requests = 0;
    createServer((request, response) => { if (++requests === 3) {
      ${handler}
    } response.end('null'); }).listen(80);`,
  'test.mjs': `import { defineTest, http, node, workloads } from 'capcheck';
    export default defineTest({ nodes: { api: node('./server.mjs') }, workload: workloads.healthCheck(), ${rest}
      client: () => ({ check: () => http.get('http://api/') }) });`,
});
const slowModel = (atStart = '') => ({
  'test.mjs': `export { tickets } from './model.ts';`,
  'model.ts': TICKETS.replace(
    '*next(): Task<number> {',
    `*next(): Task<number> { if (this.#last === 0) { ${atStart} }
      for (let i = 0; i < 1e5; i++) { for (let j = 0; j < 1e7; j++); yield* this.#host.sleep(1); }`,
  ),
});
const CTRL_C = 'globalThis.pressCtrlC?.(); delete globalThis.pressCtrlC;';
const RUN = 'run test.mjs --faults none';

const capcheck = (files: Record<string, string>, command: string) =>
  runBuiltCli(command.split(' '), { cwd: writeProject(files), env: PATIENT });

test.for(['--seed 1', '--seeds 1..4 --workers 2'])('--max-time ends the runs of a model, with %s', async (flags) => {
  const { code, out } = await capcheck(slowModel(), `${RUN} ${flags} --max-time 1s`);
  expect(code).toBe(2);
  expect(out).not.toContain('holds');
});

test('Ctrl-C ends the run of a model in the main thread, with a report', async () => {
  const { code, err } = await capcheck(slowModel(CTRL_C), `${RUN} --seed 1`);
  expect(code).toBe(130);
  expect(err).toContain('interrupted');
});

test('--max-time ends the first run of a service', async () => {
  const { code, out } = await capcheck(service(`/^(a+)+$/.test('a'.repeat(60) + '!');`), `${RUN} --max-time 1s --json`);
  expect(code).toBe(2);
  expect(JSON.parse(out)).toMatchObject({ verdict: 'unknown' });
});

const withCheck = (check: string) => ({
  'test.mjs': `export { tickets } from './model.ts';`,
  'model.ts': `let checks = 0;\n${TICKETS}`.replace(
    'workload: workloads.uniqueIds(),',
    `workload: ((usual) => ({ ...usual, guarantees: usual.guarantees.map((own) =>
      ({ ...own, check(history) { ${check} return own.check(history); } })) }))(workloads.uniqueIds()),`,
  ),
});

test('--max-time and Ctrl-C end a check', async () => {
  expect(await capcheck(withCheck('for (;;);'), `${RUN} --seed 1 --max-time 1s`)).toMatchObject({ code: 2 });
  // The process ends by the signal.
  expect(await capcheck(withCheck(`${CTRL_C} for (;;);`), `${RUN} --seed 1`)).toMatchObject({ code: null });
});

test('Ctrl-C ends the tracing of a failure, and keeps its case', async () => {
  const files = withCheck('checks++;');
  files['model.ts'] = files['model.ts']
    .replace(
      '*next(): Task<number> {',
      `*next(): Task<number> { if (checks === 1) { checks++; ${CTRL_C} }
      while (checks > 0) { for (let j = 0; j < 1e7; j++); yield* this.#host.sleep(1); }`,
    )
    .replace('step: 1', 'step: 0');
  const { out } = await capcheck(files, `${RUN} --seed 1 --out reports`);
  expect(out).toMatch(/^reproduce: npx capcheck replay reports\/cases\/\S+\.json/m);
});

test('Ctrl-C during the control run of a variant keeps the report', async () => {
  const model = TICKETS.replace(
    '*next(): Task<number> {',
    `*next(): Task<number> {
      while (this.#step > 0) { ${CTRL_C} for (let j = 0; j < 1e7; j++); yield* this.#host.sleep(1); }`,
  );
  const { out } = await capcheck(
    { ...slowModel(), 'model.ts': model },
    `${RUN} --variant stands-still --seed 1 --no-shrink`,
  );
  expect(out).toMatch(/^report: /m);
});

test.for([
  'const again = () => { setTimeout(again, 0); setTimeout(again, 0); }; again();',
  'const again = () => setImmediate(again); again();',
  '(async () => { for (;;) await turn(); })();',
  `const again = () => { stat('.', again); stat('.', again); }; again();`,
])('the loop %s is named with its line', async (loop) => {
  const { code, err } = await capcheck(service(loop), `${RUN} --seed 1 --ops 10`);
  expect(code).toBe(254);
  expect(err).toMatch(/api: endless loop: .*\n.*server\.mjs:5:/);
});

test('requests that multiply are named by their connections', async () => {
  const again = `const again = () => [1, 2].map(() => connect(80, 'api').on('error', () => {}).on('connect', again)); again();`;
  const { code, err } = await capcheck(
    service(`import('node:net').then(({ connect }) => { ${again} });`),
    `${RUN} --seed 1 --ops 10`,
  );
  expect(code).toBe(254);
  expect(err).toContain('api: endless loop: connections multiply');
});

const broadcast = (onStart: string, onGot: string) => ({
  'node.cjs': `const seen = new Set(); let me;
    const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));
    require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, body } = JSON.parse(line);
      const reply = (fields) => send(src, { ...fields, type: body.type + '_ok', in_reply_to: body.msg_id });
      const sync = (peer) => send(peer, { type: 'sync', all: [...seen] });
      if (body.type === 'init') { me = body.node_id; reply(); for (const peer of body.node_ids) if (peer !== me) ${onStart}; }
      else if (body.type === 'broadcast') { seen.add(body.message); reply(); }
      else if (body.type === 'read') reply({ messages: [...seen] });
      else if (body.type === 'sync') { for (const one of body.all) seen.add(one); send(src, { type: 'got' }); }
      else if (body.type === 'got') { ${onGot} }
      else reply();
    });`,
});
const BROADCAST = 'maelstrom -w broadcast --bin ./node.cjs --node-count 5 --rate 5';

test('messages that cause each other are named by their kinds', async () => {
  const { code, err } = await capcheck(broadcast('setTimeout(sync, 100, peer)', 'sync(src);'), BROADCAST);
  expect(code).toBe(254);
  expect(err).toMatch(/messages multiply: .* "(sync|got)", such as from n\d to n\d/);
});

test('gossip on a timer is no storm, however frequent', async () => {
  const gossip = broadcast('setInterval(sync, 2, peer)', '');
  expect(await capcheck(gossip, `${BROADCAST} --time-limit 3 --recovery 1`)).toMatchObject({ code: 0 });
});

test('a command that never waits for Ctrl-C starts no thread to watch for it', async () => {
  const NODE_OPTIONS = `--import=data:text/javascript,process.on('worker',()=>process._rawDebug('thread'))`;
  const { code, err } = await runBuiltCli(['--version'], { cwd: writeProject({}), env: { NODE_OPTIONS } });
  expect([code, err]).toEqual([0, '']);
});
