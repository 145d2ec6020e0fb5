// Runs the examples of the documentation against the build, each page in a new project.
import { execSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readCaseFile } from '../../src/search/cases/case-file.ts';
import { kindsIn } from '../../src/search/shrink/faults.ts';
import { hasRealPostgres } from '../../src/services/stores/postgres/server.ts';
import { excerptPattern, withDiffOf } from '../helpers/docs-pages.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { IS_FULL } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

type Call = readonly [f: string, argument: unknown, result?: unknown];

/** A history of two clients that take turns, with a second between its entries. */
function sequence(...calls: readonly Call[]): string {
  return calls
    .flatMap(([f, argument, result = argument], call) => [
      { process: call % 2, type: 'invoke', f, value: argument },
      { process: call % 2, type: 'ok', f, value: result },
    ])
    .map((entry, index) => `${JSON.stringify({ time: index * 1e9, ...entry })}\n`)
    .join('');
}

const charge = { idempotencyKey: 'k', amount: 5 };
const document = { id: 'a', doc: 1 };
const fetch: Call = ['fetch', { id: 'a' }, document];
const documents = sequence(['store', document], fetch, fetch, fetch, fetch, fetch);

/** The pages whose `ts` blocks are a program, with the files that it reads. */
const PROGRAMS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'tutorials/check-a-history': {},
  'tutorials/writing-a-system': {},
  'reference/api': {},

  'how-to/writing-a-spec': { 'maxima.jsonl': sequence(['write', 2], ['write', 1], ['read', null, 2]) },
  'reference/linearizability': { 'registers.jsonl': sequence(['write', ['x', 1]], ['read', ['x', null], ['x', 1]]) },
  'reference/isolation': { 'transactions.jsonl': sequence(['txn', [['append', 'x', 1]]]) },

  'reference/exactly-once': {
    'payments.jsonl': sequence(['charge', charge], ['charge', charge], ['listCharges', null, [charge]]),
  },
  'reference/convergence': { 'documents.jsonl': documents },
  'reference/guarantees': {
    'registers.jsonl': sequence(['write', 1], ['read', null, 1]),
  },
};

function blocks(text: string, language: string): string[] {
  return [...text.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, 'gms'))].map(([, code]) => code!);
}

/** A project with capcheck, vitest, the page's code in `example.test.ts`, and each block that follows `<!-- file: NAME -->`. */
function projectOf(text: string, inputs: Readonly<Record<string, string>> = {}): string {
  const cwd = temporaryFolder();
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(ROOT, join(cwd, 'node_modules/capcheck'));
  symlinkSync(join(ROOT, 'node_modules/vitest'), join(cwd, 'node_modules/vitest'));
  const files = { ...inputs, 'package.json': '{"type":"module"}', 'example.test.ts': blocks(text, 'ts').join('\n') };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(cwd, name), content);
  for (const [, name, content] of text.matchAll(/^<!-- file: (\S+) -->\n\n```\w+\n(.*?)^```$/gms))
    writeFileSync(join(cwd, name!), content!);
  return cwd;
}

function expectSuccess(cwd: string, program: string, ...args: readonly string[]): void {
  const { status, stdout, stderr } = spawnSync(join(ROOT, 'node_modules/.bin', program), args, {
    cwd,
    encoding: 'utf8',
  });
  expect(status, stdout + stderr).toBe(0);
}

function runCommand(command: string, cwd: string): ReturnType<typeof runBuiltCli> {
  const words = command.replace(/^.*npx capcheck /, '').matchAll(/"([^"]*)"|\S+/g);
  const argv = Array.from(words, ([word, quoted]) => quoted ?? word);
  return runBuiltCli(argv, { cwd });
}

/** Runs the lines of a script that copy files or call capcheck. The project already has its packages. */
async function expectCommandsPass(script: string, cwd: string): Promise<void> {
  for (const command of script.split('\n')) {
    if (command.startsWith('cp ')) execSync(command, { cwd });
    if (!command.startsWith('npx capcheck ')) continue;
    const { code, out, err } = await runCommand(command, cwd);
    expect(code, `${command}\n${out}${err}`).toBe(0);
  }
}

/** Runs the command of each `console` block, and returns the outputs. */
async function expectShownOutput(text: string, cwd: string): Promise<string[]> {
  const outputs: string[] = [];
  for (const block of blocks(text, 'console')) {
    const [command, ...shown] = block.trimEnd().split('\n');
    const { out, err } = await runCommand(command!, cwd);
    expect(out, `${command}\n${err}`).toMatch(excerptPattern(shown));
    outputs.push(out);
  }
  expect(outputs).not.toEqual([]);
  return outputs;
}

const read = (page: string): string => readFileSync(join(ROOT, `${page}.md`), 'utf8');

test.each(Object.entries(PROGRAMS))('the code of %s runs', (page, inputs) => {
  const text = read(`docs/${page}`);
  expect(blocks(text, 'ts')).not.toEqual([]);
  expectSuccess(projectOf(text, inputs), 'tsx', 'example.test.ts');
});

test('the vitest example passes', () => {
  expectSuccess(projectOf(read('docs/how-to/recording')), 'vitest', 'run', '--testTimeout=0');
});

test.each([
  'README',
  'docs/tutorials/getting-started',
  'docs/tutorials/cap-costs',
  'docs/tutorials/check-a-history',
  'docs/how-to/writing-a-runner',
  'docs/reference/cap',
  'docs/reference/verdicts',
  'docs/reference/guarantees',
  'docs/reference/isolation',
  'docs/reference/workloads',
  'docs/reference/convergence',
  'docs/reference/external-consistency',
  'docs/reference/linearizability',
  'docs/reference/exactly-once',
  'docs/reference/histories',
  'docs/reference/profile',
  'docs/reference/experiments',
])('the commands of %s print what it shows', async (page) => {
  const text = read(page);
  await expectShownOutput(text, projectOf(text));
});

test('the tutorial on services leads from `init` to the double charge and its fix', async ({ skip }) => {
  skip(!hasRealPostgres(), 'needs PostgreSQL');
  const text = read('docs/tutorials/services');
  const cwd = projectOf('');
  const packages = /&& npm install (.*)/.exec(text)![1]!.split(' ');
  for (const name of packages) symlinkSync(join(ROOT, 'node_modules', name), join(cwd, 'node_modules', name));
  const dependencies = Object.fromEntries(packages.map((name) => [name, '*']));
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ type: 'module', dependencies }));

  const [firstTest, fix] = blocks(text, 'sh');
  await expectCommandsPass(firstTest!, cwd);
  writeFileSync(join(cwd, 'capcheck.ts'), blocks(text, 'ts')[0]!);
  const [failure] = await expectShownOutput(text, cwd);
  // The whole run shows the bug in several ways, but the advice must name a fault of its shrunk case.
  const { plan } = readCaseFile(join(cwd, /\S+\.shrunk\.json/.exec(failure!)![0]));
  expect(kindsIn(plan)).toContain(/that do not need ([\w-]+)/.exec(failure!)![1]);
  await expectCommandsPass(fix! + /^reproduce: (.*)/m.exec(failure!)![1]!, cwd);
});

test('the tutorial on replicas leads to the lost update, and to its fix', async () => {
  const text = read('docs/tutorials/replicated-service');
  const cwd = projectOf('');
  for (const name of /&& npm install (.*)/.exec(text)![1]!.split(' '))
    symlinkSync(join(ROOT, 'node_modules', name), join(cwd, 'node_modules', name));
  await expectCommandsPass(blocks(text, 'sh')[0]!, cwd);

  const [failing, fixed] = text.split('## Fix it');
  await expectShownOutput(failing!, cwd);
  const server = join(cwd, 'server.js');
  writeFileSync(server, withDiffOf(text, readFileSync(server, 'utf8')));
  // The last command is a whole search, which takes minutes.
  await expectShownOutput(IS_FULL ? fixed! : fixed!.slice(0, fixed!.lastIndexOf('```console')), cwd);
});
