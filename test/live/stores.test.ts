import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { missingFor } from '../../src/live/doctor.ts';
import { NOBODY } from '../../src/live/machine.ts';
import { openTest } from '../../src/live-search/open-test.ts';
import { killLive, STAGES } from '../helpers/live/kill-live.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

interface Known {
  readonly store: string;
  readonly flags: readonly string[];
  readonly code: number;
  readonly says: RegExp;
  /** Why this cannot run here, other than missing servers and packages. */
  readonly whyNot?: () => string | undefined;
}

const isRoot = process.getuid?.() === 0;
const whyNoPowerLoss = (): string | undefined => (isRoot ? undefined : 'only root can make power fail');

/** The verdicts that these stores' documentation implies. */
const FIRST: readonly Known[] = [
  { store: 'etcd', flags: ['--time', '12s'], code: 0, says: /linearizable cas-register: holds/ },
  {
    store: 'redis',
    // With this seed the master is cut off.
    flags: ['--time', '12s', '--faults', 'partition', '--seed', '3'],
    code: 1,
    says: /no-lost-commit: violated.*Lost [\d,]{3,} acknowledged writes/s,
  },
  {
    store: 'postgres',
    flags: ['--time', '8s', '--setting', 'serializable'],
    code: 0,
    says: /serializable: holds/,
  },
  {
    store: 'postgres',
    flags: ['--time', '8s', '--setting', 'repeatable-read'],
    code: 1,
    says: /serializable: violated.*G2-item/s,
  },
];

const WITHOUT_ROOT: readonly Known[] = [
  {
    store: 'etcd',
    flags: ['--time', '7s', '--setting', 'serializable', '--faults', 'partition'],
    code: 1,
    says: /no-lost-commit: holds.*linearizable cas-register: violated.*stale-read/s,
  },
  {
    store: 'redis',
    flags: ['--time', '12s', '--setting', 'min-replicas', '--faults', 'partition', '--seed', '3'],
    code: 1,
    says: /no-lost-commit: violated.*Lost [\d,]+ acknowledged write/s,
  },
  {
    store: 'postgres',
    flags: ['--time', '8s', '--setting', 'read-committed'],
    code: 1,
    says: /serializable: violated/,
  },
  {
    store: 'postgres',
    flags: ['--time', '8s', '--setting', 'synchronous-standby'],
    code: 0,
    says: /no-lost-commit: holds.*strict-serializable: holds/s,
  },
  {
    store: 'postgres',
    flags: ['--time', '8s', '--setting', 'asynchronous-standby'],
    code: 1,
    says: /no-lost-commit: violated.*Lost [\d,]+ acknowledged write/s,
  },
];

/** A server is cut off for longer than it takes to replace it. */
const CUT_OFF = {
  format: 'capcheck-scenario/1',
  name: 'cut-off',
  description: 'a server is cut off',
  system: 'kafka',
  workload: { operations: 100 },
  steps: [{ at: '2s', for: '7s', fault: 'partition', target: { servers: ['n1'] } }],
};

const FURTHER: readonly Known[] = [
  { store: 'kafka', flags: ['--time', '13s'], code: 0, says: /no-lost-record: holds/ },
  {
    store: 'kafka',
    flags: ['--time', '13s', '--setting', 'acks-1', '--scenario', 'cut-off.json'],
    code: 1,
    says: /no-lost-record: violated.*\d{2} missing.*kafka and its model kafka acks-one:/s,
  },
  {
    // With this seed, n1 no longer hears the others. It never leads, and answers reads from its own data.
    store: 'zookeeper',
    flags: ['--time', '13s', '--seed', '1'],
    code: 1,
    says: /no-lost-commit: holds.*linearizable cas-register: violated.*stale-read/s,
  },
  {
    store: 'zookeeper',
    flags: ['--time', '13s', '--setting', 'write-before-read'],
    code: 0,
    says: /linearizable cas-register: holds/,
  },
  {
    store: 'nats',
    flags: ['--time', '11s'],
    code: 1,
    says: /linearizable set: violated.*lost-item/s,
    whyNot: whyNoPowerLoss,
  },
  {
    store: 'nats',
    flags: ['--time', '11s', '--setting', 'sync-always'],
    code: 0,
    says: /linearizable set: holds/,
    whyNot: () =>
      /v2\.[0-9]\./.test(spawnSync('nats-server', ['--version'], { encoding: 'utf8' }).stdout)
        ? 'nats-server before 2.10 has no such setting'
        : whyNoPowerLoss(),
  },
];

const USERS = [
  { user: 'whoever runs the tests', uid: undefined, known: FIRST },
  { user: 'nobody', uid: NOBODY, known: WITHOUT_ROOT },
  { user: 'whoever runs the tests', uid: undefined, known: FURTHER },
];

describe.each(USERS)('a real store under faults, run by $user', ({ uid, known }) => {
  test.for(known)('$store $flags', async ({ store, flags, code, says, whyNot }, { skip, signal, onTestFinished }) => {
    const missing = missingFor(await openTest(store, undefined));
    skip(missing.length > 0, `${store} needs ${missing.join(', ')}`);
    skip(uid !== undefined && !isRoot, 'only root can run a program as somebody else');
    const reason = whyNot?.();
    skip(reason !== undefined, reason);
    const cwd = temporaryFolder(onTestFinished);
    chmodSync(cwd, 0o777);
    writeFileSync(join(cwd, 'cut-off.json'), JSON.stringify(CUT_OFF));
    const { out, err, ...ended } = await runBuiltCli(['live', store, ...flags], {
      cwd,
      signal,
      ...(uid && { uid }),
    });
    expect(ended.code, err).toBe(code);
    expect(out).toMatch(says);
  });
});

test.for(STAGES)('a run that is killed after it prints "%s" leaves nothing behind', async (stage, { skip }) => {
  const missing = missingFor(await openTest('etcd', undefined));
  skip(missing.length > 0, `etcd needs ${missing.join(', ')}`);
  const killed = await killLive(['etcd', '--time', '3s'], temporaryFolder(), { stage, millis: 300 });
  expect(killed.processes).toBeGreaterThan(1);
  expect(killed.remains).toEqual([]);
});
