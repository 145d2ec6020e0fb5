import { fileURLToPath } from 'node:url';
import { defaultExclude, defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { packageFile, publicEntries } from './src/support/package-files.ts';

/** A suffix assigns a file to a tier, whatever its folder. test/README.md describes the tiers. */
const SIM = 'test/**/*.sim.test.ts';
const LONG = 'test/**/*.long.test.ts';
const SIMULATION = ['test/{properties,determinism,variants}/**/*.test.ts', SIM];
const CORPORA = ['test/conformance/**/*.test.ts', 'vendor/*/test/conformance.test.ts'];

/** Projects don't extend the root: its `maxWorkers` would then override that of the command line. */
function tier(name: string, test: NonNullable<TestProjectInlineConfiguration['test']>): TestProjectInlineConfiguration {
  return {
    // Systems and examples import the package by its name.
    resolve: {
      alias: Object.entries(publicEntries()).map(([specifier, entry]) => ({
        find: new RegExp(`^${specifier}$`),
        replacement: fileURLToPath(packageFile(`src/${entry}.ts`)),
      })),
    },
    test: {
      name,
      setupFiles: ['test/setup.ts'],
      // Only a test that hangs may reach these limits, however slow the machine is.
      testTimeout: 600_000,
      hookTimeout: 600_000,
      pool: 'threads',
      // Each worker loads a module once, not once per test file.
      isolate: false,
      // Tiers and later runs reuse transformed modules.
      fsModuleCache: true,
      ...test,
      exclude: [...defaultExclude, ...(test.exclude ?? [])],
      // Some environments ask for colours, and texts are compared as they are.
      // By default, the engine of a store would depend on what is installed.
      // Each Node process would parse further certificates at its start, and no test leaves the machine.
      env: { NO_COLOR: '1', NODE_EXTRA_CA_CERTS: '', CAPCHECK_REDIS: 'embedded', ...test.env },
    },
  };
}

export default defineConfig({
  test: {
    projects: [
      tier('unit', {
        include: ['test/unit/**/*.test.ts', 'vendor/*/test/**/*.test.ts'],
        exclude: [SIM, LONG, ...CORPORA],
      }),
      tier('mission', { include: ['test/mission/**/*.test.ts'] }),
      tier('simulation', { include: SIMULATION, exclude: [LONG] }),
      // Processes, because these tests change the working directory.
      tier('e2e', { include: ['test/e2e/**/*.test.ts'], exclude: [SIM, LONG], pool: 'forks' }),
      tier('corpora', { include: CORPORA }),
      tier('browser', {
        include: ['test/browser/**/*.test.ts'],
        exclude: [LONG],
        expect: { poll: { timeout: 120_000 } },
      }),
      tier('site', { include: ['test/site/**/*.test.ts'] }),
      tier('programs', { include: ['test/programs/**/*.test.ts'], exclude: [LONG], pool: 'forks' }),
      tier('long', { include: [LONG], exclude: ['test/live/**'], pool: 'forks' }),
      // Real servers run in real time, so they get the machine to themselves.
      tier('live', { include: ['test/live/**/*.test.ts'], exclude: [LONG], sequence: { groupOrder: 1 } }),
      tier('long-live', { include: ['test/live/**/*.long.test.ts'], sequence: { groupOrder: 1 } }),
    ],
    globalSetup: ['test/global-setup.ts'],
    // Otherwise a run leaves one core idle.
    maxWorkers: '100%',
    reporters: ['default', './test/reporters/skip-reporter.ts'],
    coverage: {
      provider: 'v8',
      include: ['src/**', 'vendor/porcupine-ts/src/**'].map((folder) => `${folder}/*.{ts,tsx}`),
      reporter: ['text-summary', 'html'],
    },
  },
});
