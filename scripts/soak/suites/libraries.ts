import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageFile } from '../../../src/support/package-files.ts';
import { runHosts } from '../../../test/helpers/service-run.ts';
import type { Result, Results, Suite } from './suite.ts';

/** The paths of the test files in each library's repository. */
const TEST_FILES: Readonly<Record<string, RegExp>> = {
  'fs-extra': /^lib\/.*\.test\.js$/,
  send: /^test\/\w+\.js$/,
  'on-finished': /^test\/\w+\.js$/,
};
const DRIVER = fileURLToPath(packageFile('scripts/soak/suites/mocha.cjs'));
const HOUR_MS = 3_600_000;

/** Returns the output of the driver, and the error that has ended it. */
type Run = (cwd: string, argument: string) => Promise<{ readonly output: string; readonly error?: string }>;

/** Libraries of Node under `node()`. Each is a checkout of its repository, with its dependencies installed. */
export const libraries: Suite = {
  name: 'libraries',
  modules: Object.keys(TEST_FILES),
  open(library, folder) {
    if (folder === undefined || !existsSync(join(folder, library, 'node_modules', 'mocha')))
      throw new Error(
        `check out ${library} in FOLDER/${library}, run "npm install" there, and pass --from libraries=FOLDER`,
      );
    const cwd = realpathSync(join(folder, library));
    const files = readdirSync(cwd, { recursive: true, encoding: 'utf8' })
      .filter((file) => TEST_FILES[library]!.test(file))
      .sort();
    return {
      version: [process.version, readFileSync(DRIVER), readFileSync(join(cwd, 'package.json'))].join(),
      runNatively: () => runFiles(runNatively, cwd, files),
      runSimulated: () => runFiles(runSimulated, cwd, files),
    };
  },
};

/** After a test that ends the process, its file starts again with the remaining ones. */
async function runFiles(run: Run, cwd: string, files: readonly string[]): Promise<Results> {
  const results = new Map<string, Result>();
  for (const file of files)
    for (;;) {
      const skip = [...results.keys()].filter((test) => test.startsWith(file));
      const { output, error } = await run(cwd, JSON.stringify({ file, skip }));
      const reports = (output.match(/(?<=^mocha ).*/gm) ?? []).map(
        (line) => JSON.parse(line) as Result & { test: string },
      );
      for (const { test, ...result } of reports) results.set(test, result);
      if (error === undefined || reports.length === 0) break;
      results.set(reports.at(-1)!.test, { state: 'fail', details: `${error}\n${error.split('\n')[0]}` });
    }
  return results;
}

const runNatively: Run = async (cwd, argument) => {
  const env = { NODE_ENV: 'test', TMPDIR: mkdtempSync(join(tmpdir(), 'capcheck-suite-')) };
  const { stdout, stderr, status } = spawnSync(process.execPath, [DRIVER, argument], { cwd, env, encoding: 'utf8' });
  rmSync(env.TMPDIR, { recursive: true });
  return { output: stdout, ...(status !== 0 && { error: stderr }) };
};

const runSimulated: Run = async (cwd, argument) => {
  let output = '';
  let error: string | undefined = 'it did not exit';
  const onExit = ({ code }: { code: number }): void => void (error = code === 0 ? undefined : `exit code ${code}`);
  const options = { entry: DRIVER, args: [argument], cwd, env: { NODE_ENV: 'test' }, onExit };
  await runHosts(
    { app: { boot: (machine) => void machine.spawn(options) } },
    { untilMs: HOUR_MS, onOutput: (text) => (output += text) },
  ).catch((cause: unknown) => (error = String(cause)));
  return { output, error };
};
