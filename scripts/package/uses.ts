// Exercises the installed package as a user would.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ShrinkDocument } from '../../src/actions/cases/shrink.ts';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { packageFile, publicEntries } from '../../src/support/package-files.ts';
import { startRedis } from '../../test/helpers/campaign/redis-server.ts';
import { TSC_6 } from '../build/compilers.ts';
import type { Project } from './project.ts';

const EXIT_VIOLATED = 1;
const EXIT_BAD_INPUT = 254;

/** A write of 1, then a read of the given value. */
const historyOf = (read: number): readonly object[] => [
  { process: 0, type: 'invoke', f: 'write', value: 1 },
  { process: 0, type: 'ok', f: 'write', value: 1 },
  { process: 1, type: 'invoke', f: 'read', value: null },
  { process: 1, type: 'ok', f: 'read', value: read },
];

const MATCHERS_TEST = `
import { checkLinearizability, historyFrom } from 'capcheck';
import { systems } from 'capcheck/systems';
import { systemNamed } from 'capcheck/unstable/search';
import { simulate } from 'capcheck/vitest';
import { expect, test } from 'vitest';

test('toBeLinearizable', () => {
  expect(${JSON.stringify(historyOf(1))}).toBeLinearizable('register');
  expect(() => expect(${JSON.stringify(historyOf(2))}).toBeLinearizable('register')).toThrow('to be linearizable');
});

test('toHaveAnomaly', () => {
  const verdict = checkLinearizability(historyFrom(${JSON.stringify(historyOf(2))}), { spec: 'register' });
  expect(verdict).toHaveAnomaly(verdict.verdict === 'violated' ? verdict.anomalies[0].kind : 'none');
  // @ts-expect-error The matchers have types.
  expect(() => expect(verdict).toHaveAnomaly(1)).toThrow('needs the kind of an anomaly');
});

const system = systemNamed(systems, 'spanner');
simulate('toSatisfyClaim', { system, seeds: [1, 1], operations: 40 }, ({ history }) => {
  expect(history).toSatisfyClaim({ guarantees: system.claim.guarantees.filter(({ name }) => name === 'no-lost-commit') });
});
`;

function compile(project: Project, file: string, source: string): void {
  project.write({ [file]: source });
  // The declarations of vitest 3 import a file without types, which TypeScript 6 rejects by default.
  const flags = ['--strict', '--noEmit', '--skipDefaultLibCheck', '--noUncheckedSideEffectImports', 'false'];
  project.run('node', [TSC_6, ...flags, '--declaration', '--module', 'nodenext', file]);
}

/** Their declarations can be written only if the entry exports each type that they name. */
const EXPORTED_TESTS = `
import { defineTest, defineWorkload, library, maelstromNode, node, workloads } from 'capcheck';
export const program = defineTest({ nodes: { n: maelstromNode('./kv') }, workload: 'lin-kv' });
export const module = defineTest({ nodes: { n: library('./a.js') }, workload: defineWorkload({ add: ({ id }) => id }) });
export const service = defineTest({
  nodes: { api: node('./a.js') },
  workload: workloads.payments(),
  client: () => ({ charge: ({ amount }) => amount, listCharges: () => [] }),
});`;

/** Compiles and loads every entry point that needs no other package. */
export function useLibrary(project: Project): void {
  const specifiers = Object.keys(publicEntries()).filter((specifier) => specifier !== 'capcheck/vitest');
  const source = specifiers.map((specifier, index) => `export * as entry${index} from '${specifier}';`).join('\n');
  compile(project, 'entries.ts', source + EXPORTED_TESTS);
  project.run('node', ['--input-type=module', '--eval', source]);
}

/** Exercises the package's other contents: the Porcupine port, worker threads, schemas, the report's script. */
export function useCommand(project: Project): void {
  const capcheck = project.bin('capcheck');
  const lines = historyOf(2).map((operation) => `${JSON.stringify(operation)}\n`);
  project.write({ 'history.jsonl': lines.join('') });
  for (const checker of [[], ['--checker', 'porcupine']])
    assert.match(
      project.run(capcheck, ['check', 'history.jsonl', '--spec', 'register', ...checker], EXIT_VIOLATED),
      /violated/,
    );
  project.run(capcheck, [
    'run',
    'dynamo',
    '--faults',
    'dead-node',
    '--seeds',
    '1..2',
    '--workers',
    '2',
    '--out',
    'reports',
  ]);
  assert.match(readFileSync(join(project.folder, 'reports/index.html'), 'utf8'), /<script/);
  assert.match(readFileSync(join(project.folder, 'node_modules/capcheck/dist/LICENSES.txt'), 'utf8'), /^commander /m);
  const stored = fileURLToPath(packageFile('histories/spanner/no-commit-wait.case.json'));
  assert.match(project.run(capcheck, ['replay', stored], EXIT_VIOLATED), /violated/);
}

/** Tests a service in its own thread, with the pinned `fetch`. */
export function useService(project: Project): void {
  project.write({
    'server.js': "import http from 'node:http'; http.createServer((_, reply) => reply.end()).listen(3000);",
  });
  project.run(project.bin('capcheck'), ['init', '--start=node server.js', '--port=3000', '--stores=none', '--path=/']);
  assert.match(project.run(project.bin('capcheck'), ['run', 'capcheck.ts', '--seeds', '1..1']), /recovery +holds/);
}

/** A runner outside the package gets presets, seeds, cases, replay, shrinking and pages. */
export function useRunner(project: Project): void {
  const source = readFileSync(join(project.folder, 'node_modules/capcheck/examples/runner.ts'), 'utf8');
  compile(project, 'runner.ts', source);
  const capcheck = (...args: readonly string[]): unknown => {
    const output = project.run(project.bin('capcheck'), [...args, '--module', 'runner.ts', '--json'], EXIT_VIOLATED);
    // The progress on standard error follows the document.
    return JSON.parse(output.slice(0, output.indexOf('\n}\n') + 2));
  };
  const { runs, failures } = capcheck(
    'run',
    '--no-shrink',
    '--faults',
    'chaos-monkey',
    '--seeds',
    '1..10',
  ) as RunDocument;
  assert.equal(runs.finished, 10);
  const { caseFile, after, page } = capcheck('shrink', failures[0]!.caseFile!) as ShrinkDocument;
  // The bug needs a write, a crash and a read.
  assert.deepEqual([after.faults, after.operations], [1, 2]);
  assert.match(readFileSync(join(project.folder, page!), 'utf8'), /linearizable-register/);
  capcheck('replay', caseFile);
}

/** Compares runs of all systems on the project's Node with those on the Node of this script. */
export function useDeterminism(seeds: string): (project: Project) => void {
  return function compareNodes(project) {
    project.run(project.bin('capcheck'), ['determinism', '--seeds', seeds, '--node-binary', process.execPath]);
  };
}

export function useMatchers(project: Project): void {
  compile(project, 'matchers.test.ts', MATCHERS_TEST);
  assert.match(project.run(project.bin('vitest'), ['run']), /Tests +3 passed/);
}

/** Runs a campaign through a queue in Redis. */
export async function useQueue(project: Project): Promise<void> {
  const capcheck = project.bin('capcheck');
  const redis = await startRedis(project.folder);
  const queue = ['--queue', redis.url];
  const worker = spawn(capcheck, ['worker', ...queue, '--workers', '1'], { env: project.env, stdio: 'inherit' });
  const ended = once(worker, 'exit');
  try {
    project.run(capcheck, ['campaign', 'dynamo', '--faults', 'dead-node', '--seeds', '1..4', ...queue]);
    worker.kill('SIGTERM');
    assert.deepEqual(await ended, [0, null]);
  } finally {
    worker.kill('SIGKILL');
    redis.stop();
  }
}

/** Runs a test without js-redis-server, follows the instructions of the error, and runs it again. */
export function useEmbeddedRedis(project: Project): void {
  project.write({ 'redis-ids.ts': readFileSync(packageFile('test/fixtures/services/redis-ids.ts'), 'utf8') });
  const run = (exitCode: number): string =>
    project.run(
      project.bin('capcheck'),
      ['run', 'redis-ids.ts', '--no-shrink', '--seeds', '1..4', '--workers', '1'],
      exitCode,
    );
  const commands = run(EXIT_BAD_INPUT).match(/^ +npm .*/gm);
  assert.ok(commands !== null, 'the error has no install command');
  for (const command of commands) project.run('sh', ['-c', command]);
  assert.match(run(EXIT_VIOLATED), /unique-ids violated/);
}
