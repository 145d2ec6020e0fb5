// Packs the package and uses it in other projects, with npm and pnpm, and with the oldest and newest peers that
// package.json allows. Needs a complete build, redis-server and a package registry.
// Run: npx tsx scripts/package/check-package.ts [--all-peers]     without the flag, only the first setup
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { packageFile, readManifest } from '../../src/support/package-files.ts';
import { Project } from './project.ts';
import {
  useCommand,
  useDeterminism,
  useEmbeddedRedis,
  useLibrary,
  useMatchers,
  useQueue,
  useRunner,
  useService,
} from './uses.ts';

/** These are not development dependencies, which every `npm ci` would install. */
const TOOLS = { '@arethetypeswrong/cli': '0.18.6', publint: '0.3.25', pnpm: '10.34.10' };

/** pnpm also warns about a slow or failed request, which is unrelated to the package. */
const WARNING = /warn(?!\s+(?:Request took|Tarball download|GET ))|unmet|ignored build/i;

type Use = (project: Project) => void | Promise<void>;

interface Setup {
  readonly peers: Readonly<Record<string, string>>;
  readonly npm: readonly Use[];
  readonly pnpm: readonly Use[];
}

/** Both package managers install each setup; to save time, they divide its uses between them. */
const SETUPS: readonly Setup[] = [
  {
    peers: {},
    npm: [useRunner],
    pnpm: [useLibrary, useCommand, useService, useDeterminism('1..1')],
  },
  { peers: {}, npm: [useLibrary, useCommand], pnpm: [useDeterminism('2..3')] },
  {
    peers: { vitest: '3.2.0', ioredis: '5.4.1', bullmq: '5.50.0' },
    npm: [useMatchers],
    pnpm: [useQueue],
  },
  {
    peers: { vitest: '4.1.12', ioredis: '5.11.1', bullmq: '6.0.0' },
    npm: [useQueue],
    pnpm: [useMatchers],
  },
  {
    peers: { vitest: '5.1.2', ioredis: '6.2.0', bullmq: '6.9.14' },
    npm: [useMatchers, useEmbeddedRedis],
    pnpm: [useQueue],
  },
];

const { values } = parseArgs({ options: { 'all-peers': { type: 'boolean' } } });
const folder = mkdtempSync(join(tmpdir(), 'capcheck-package-'));
try {
  const tools = new Project(join(folder, 'tools'), TOOLS);
  tools.run('npm', ['install', '--no-bin-links']);
  const tool = (path: string): string => join(tools.folder, 'node_modules', path);

  tools.run('npm', ['pack', '--ignore-scripts', fileURLToPath(packageFile(''))]);
  const tarball = join(tools.folder, `capcheck-${readManifest().version}.tgz`);
  tools.run('node', [tool('publint/src/cli.js'), '--strict', tarball]);
  tools.run('node', [tool('@arethetypeswrong/cli/dist/index.js'), '--profile', 'esm-only', tarball]);
  console.log('ok: publint, attw');

  for (const [index, setup] of (values['all-peers'] === true ? SETUPS : SETUPS.slice(0, 1)).entries()) {
    for (const manager of ['npm', 'pnpm'] as const) {
      const project = new Project(join(folder, `${manager}-${index}`), setup.peers);
      const install = (...args: readonly string[]): string =>
        manager === 'npm' ? project.run('npm', args) : project.run('node', [tool('pnpm/bin/pnpm.cjs'), ...args]);
      // The peers come first, since their own warnings do not count.
      if (Object.keys(setup.peers).length > 0) install('install');
      assert.doesNotMatch(install('add', '--save-dev', tarball), WARNING);
      for (const use of setup[manager]) await use(project);
      const peers = Object.entries(setup.peers).map((peer) => peer.join(' '));
      console.log(`ok: ${[manager, ...peers].join(', ')}: ${setup[manager].map(({ name }) => name).join(', ')}`);
    }
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
