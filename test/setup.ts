// Runs before each test file.
import * as fc from 'fast-check';
import { afterAll, beforeEach, type RunnerTestCase, vi } from 'vitest';
import { shellWord } from '../src/support/shell-words.ts';
import { seedFromEnvironment } from './helpers/seeds.ts';

const DEFAULT_PROPERTY_SEED = 20;
const propertySeed = seedFromEnvironment('CAPCHECK_PROPERTY_SEED') ?? DEFAULT_PROPERTY_SEED;

fc.configureGlobal({ seed: propertySeed });

// Test files share a thread and its modules, so each must leave the process as it found it.
const environment = { ...process.env };
afterAll(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  vi.useRealTimers();
  const changed = Object.keys({ ...environment, ...process.env }).filter(
    (name) => process.env[name] !== environment[name],
  );
  if (changed.length > 0) throw new Error(`this file left ${changed.join(', ')} changed; use vi.stubEnv`);
});

beforeEach(({ onTestFailed }) => {
  onTestFailed(({ task }) => {
    for (const error of task.result?.errors ?? []) {
      const message = `${error.message}\nReplay: ${replayCommand(task, error.message)}`;
      // Some reporters print only the stack, which begins with the message.
      if (error.stack !== undefined) error.stack = error.stack.replace(error.message, () => message);
      error.message = message;
    }
  });
});

function replayCommand(test: Readonly<RunnerTestCase>, message: string): string {
  const isProperty = message.startsWith('Property failed');
  const variables = Object.entries({
    CAPCHECK_TEST_SCALE: process.env['CAPCHECK_TEST_SCALE'],
    CAPCHECK_TEST_RELEASE: process.env['CAPCHECK_TEST_RELEASE'],
    CAPCHECK_PROPERTY_SEED: isProperty ? propertySeed : process.env['CAPCHECK_PROPERTY_SEED'],
    CAPCHECK_SEED: test.meta.seed,
  }).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`]));
  const pattern = `^${test.fullTestName.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`)}$`;
  const { projectName, name: path } = test.file;
  const project = projectName ? [`--project ${projectName}`] : [];
  return [...variables, 'npx vitest run', ...project, shellWord(path), '-t', shellWord(pattern)].join(' ');
}
