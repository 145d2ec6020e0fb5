import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test, type TestContext } from 'vitest';
import type { ShrinkDocument } from '../../src/actions/cases/shrink.ts';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { readCaseFile } from '../../src/search/cases/case-file.ts';
import { requireHosts, requireTools } from '../helpers/programs.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const BUILD_C = 'cc -D_GNU_SOURCE -O2 -pthread -o server server.c';

/** Builds a server, and returns its folder. */
function build(context: TestContext, line: string): string {
  const [tool, ...args] = line.split(' ');
  requireHosts(context);
  requireTools(context, tool!);
  const cwd = temporaryFolder();
  cpSync('test/fixtures/services/stalls', cwd, { recursive: true });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(resolve('.'), join(cwd, 'node_modules/capcheck'));
  execFileSync(tool!, args, { cwd });
  return cwd;
}

test.for([
  { language: 'C', line: BUILD_C, place: '(handler) of api in add_element' },
  { language: 'Rust', line: 'rustc -O server.rs', place: '(handler) of api in server::add_element' },
  { language: 'stripped Go', line: 'go build -ldflags=-s server.go', place: 'of api in main.addElement' },
  // Methods are compiled at run time, so only the native function has a name.
  { language: 'Java', line: 'javac Server.java', place: '(handler) of api in Java_java_io_UnixFileSystem_' },
])('a race in $language is found, shrinks to one stall, and replays', async ({ language, line, place }, context) => {
  const cwd = build(context, line);
  const json = async (...args: string[]): Promise<unknown> =>
    JSON.parse((await runBuiltCli([...args, '--workers', '1', '--json'], { cwd })).out);
  const variant = language === 'Java' ? ['--variant', 'java'] : [];
  // Go's runtime has many sites, so only about one run in twenty stalls the right one.
  const flags = [...variant, '--seeds', '1..150', '--bail', '--no-shrink'];
  const { failures } = (await json('run', 'tests.ts', ...flags)) as RunDocument;
  const caseFile = failures[0]!.caseFile!;
  const shrunk = (await json('shrink', caseFile, '--module', 'tests.ts', '--max-runs', '60')) as ShrinkDocument;
  expect(readCaseFile(resolve(cwd, shrunk.caseFile)).plan.faults).toMatchObject([{ site: expect.any(String) }]);
  expect(shrunk.headline).toContain(place);
  expect(readFileSync(resolve(cwd, shrunk.page!), 'utf8')).toContain(place);
  const { code, out } = await runBuiltCli(['replay', shrunk.caseFile, '--module', 'tests.ts'], { cwd });
  expect(code).toBe(1);
  expect(out).toContain('identical to the previous run');
});

test('a live run refuses the fault', async (context) => {
  const cwd = build(context, BUILD_C);
  const { err } = await runBuiltCli(['live', 'tests.ts', '--faults', 'stalled-thread'], { cwd });
  expect(err).toContain('cannot inject stalled-thread: only the simulation controls single threads');
});
