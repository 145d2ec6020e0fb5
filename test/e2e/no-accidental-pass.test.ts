import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { fullOnly } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const SERVER = JSON.stringify(resolve('test/fixtures/services/ids.js'));

/** A folder with `ids.ts`, the test of a correct service with these further fields. */
function project(fields: string): string {
  const cwd = temporaryFolder();
  const source = `import { defineTest, http, node, workloads } from 'capcheck';
    export default defineTest({
      nodes: { api: node(${SERVER}, { env: { SAFE: '1' } }) },
      workload: workloads.uniqueIds(), faults: ['crash'], clients: 2, operations: 12,
      client: () => ({ generate: () => http.post('http://api:3000/ids') }),
      ${fields}
    });`;
  writeFileSync(join(cwd, 'ids.ts'), source);
  return cwd;
}

/** Runs that test, and returns the output of each reporter. */
async function run(fields: string, command = 'run') {
  const cwd = project(fields);
  const reporters = ['console', 'json=result.json', 'junit=result.xml'].flatMap((name) => ['--reporter', name]);
  const flags = ['--no-shrink', '--seeds', '1..2', '--workers', '1', '--out', 'out', ...reporters];
  const { code, out } = await runBuiltCli([command, 'ids.ts', ...flags], { cwd });
  const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
  return { cwd, code, out, read, json: JSON.parse(read('result.json')) as RunDocument, junit: read('result.xml') };
}

test('a test whose only fault is skipped does not pass, and every output says why', async () => {
  const { code, out, json, junit, read } = await run("faults: ['sync-error'],");
  expect([code, json.verdict]).toEqual([2, 'vacuous']);
  expect(json.results[0]!.skippedFaults).toMatchObject([{ kind: 'sync-error' }]);
  for (const text of [out, read('out/index.html')]) expect(text).toContain('skipped sync-error: no target synced');
  expect(junit).toMatch(/fault sync-error[^]*<error /);
});

test('a test that expects a violation does not pass without one', async () => {
  const { code, out, json, junit } = await run("expect: 'violated',");
  expect(code).toBe(2);
  for (const text of [out, json.unexpected[0], junit]) expect(text).toContain('unexpected: the test expects');
});

test.each(['run', ...fullOnly(['campaign'])])(
  '%s says of nothing that it holds if a checker threw in some run',
  async (command) => {
    const { cwd, code, out, json, read } = await run(
      `guarantees: [{ name: 'fragile', promise: 'It holds.', evidence: 'black-box', anomalies: {}, check(history) {
      const isFaulty = history.nemesis().some(({ f }) => f === 'start-crash');
      if (isFaulty && !globalThis.hasThrown) { globalThis.hasThrown = true; throw new Error('bug in the checker'); }
      return { verdict: 'holds', exercised: { runs: 1 } };
    } }],`,
      command,
    );
    expect([code, json.verdict, json.broken.length, json.results[0]!.runs]).toEqual([255, 'unknown', 1, 1]);
    expect(read('result.json')).not.toContain('"verdict": "holds"');
    expect(out).toContain('1 of 2 runs ended in an error');
    await runBuiltCli(['report', 'out', '--module', 'ids.ts', '--out', 'again'], { cwd });
    expect(read('again/index.html')).toContain('Incomplete: 1 of 2 runs ended in an error');
  },
);

test.each([
  ['exits', 'process.exit(0)', 'called process.exit(0) before the command finished'],
  ...fullOnly([
    ['misspells its verdict', "({ verdict: 'violation', exercised: {} })", 'the checker for guarantee own returned'],
  ]),
  [
    'holds with an anomaly',
    "({ verdict: 'holds', exercised: {}, anomalies: [{ kind: 'a' }] })",
    'the checker for guarantee own returned',
  ],
] as const)('a run whose checker %s does not pass', async (_, result, message) => {
  const guarantee = `{ name: 'own', promise: 'It holds.', evidence: 'black-box', anomalies: {}, check: () => ${result} }`;
  const cwd = project(`guarantees: [${guarantee}],`);
  const { code, out, err } = await runBuiltCli(['run', 'ids.ts', '--seeds', '1..1', '--workers', '1'], { cwd });
  expect(out + err).toContain(message);
  expect(code).toBe(255);
});

test('an interrupted run does not say that anything holds', async () => {
  const args = ['run', 'dynamo', '--faults', 'none', '--seeds', '1..100000', '--workers', '1', '--json'];
  const { code, out } = await runBuiltCli(args, { cwd: temporaryFolder(), onError: (_, interrupt) => interrupt() });
  expect(code).toBe(130);
  expect(JSON.parse(out)).toMatchObject({ verdict: 'unknown', incomplete: expect.stringMatching(/^interrupted/) });
  expect(out).not.toContain('"verdict": "holds"');
});
