import { expect, test } from 'vitest';
import { TYPESCRIPT, writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

const FILES = {
  'lib/kind.ts': 'export enum Kind { First = 1 }',
  'server.ts': `import { createServer } from 'node:http';
    import { Kind } from '@lib/kind';
    let n: number = Kind.First;
    createServer((_, response) => response.end(String(++n))).listen(3000);`,
  'library.ts': `import { Kind } from './lib/kind.js';
    let n: number = Kind.First;
    export const generate = (): number => ++n;`,
  'test.mjs': `import { defineTest, http, library, node, noLogLine, workloads } from 'capcheck';
    const common = { workload: workloads.uniqueIds(), recoveryMillis: 100, guarantees: [noLogLine(/./)] };
    export const server = defineTest({ ...common, nodes: { api: node('./server.ts') },
      client: () => ({ generate: () => http.post('http://api:3000/ids', {}) }) });
    export const functions = defineTest({ ...common, nodes: { api: library('./library.ts') } });`,
};

test.for([
  ['server', 'module', false],
  ['server', 'commonjs', false],
  ['server', 'module', true],
  ['server', 'commonjs', true],
  ['functions', 'commonjs', false],
  ['functions', 'commonjs', true],
] as const)('nothing is added to the log of %s in a %s project, with decorators: %s', async (row) => {
  const [variant, type, experimentalDecorators] = row;
  const compilerOptions = { experimentalDecorators, target: 'esnext', paths: { '@lib/*': ['./lib/*'] } };
  const cwd = writeProject({
    ...FILES,
    ...TYPESCRIPT,
    'package.json': JSON.stringify({ type }),
    'tsconfig.json': JSON.stringify({ compilerOptions }),
  });
  const flags = ['--variant', variant, '--faults', 'none', '--time-limit', '1s'];
  const { code, out, err } = await runBuiltCli(['live', 'test.mjs', ...flags], { cwd });
  expect(code, out + err).toBe(0);
});

test('TypeScript that Node itself can load is run as it is', async () => {
  const cwd = writeProject({
    ...FILES,
    'package.json': '{ "type": "module" }',
    'lib/first.ts': 'export const first: number = 1; if (import.meta.main) process.exit(3);',
    'server.ts': `import { createServer } from 'node:http';
      import { first } from './lib/first.ts';
      let n: number = first;
      if (import.meta.main) createServer((_, response) => response.end(String(++n))).listen(3000);`,
  });
  const flags = ['--variant', 'server', '--faults', 'none', '--time-limit', '1s'];
  const { code, out, err } = await runBuiltCli(['live', 'test.mjs', ...flags], { cwd });
  expect(code, out + err).toBe(0);
});
