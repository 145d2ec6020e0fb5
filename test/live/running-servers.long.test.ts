import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test, type TestContext } from 'vitest';
import { programPath } from '../../src/services/stores/postgres/programs.ts';
import { hasProgram } from '../../src/services/support/machine.ts';
import { type RunningServer, startMysql, startPostgres, startRedis } from '../helpers/live/running-servers.ts';
import { runVariant } from '../helpers/run-variant.ts';
import { inRelease, releaseOnly } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const TESTS = 'test/fixtures/services/running/tests.ts';
const SNAPSHOTS = 'test/fixtures/services/snapshots/sql.ts';
const VIOLATED = /atomicity +violated.*exit 1$/s;
const HOLDS = /atomicity +holds.*exit 0$/s;
const RISK = /may\s+change\s+the\s+whole\s+server/g;
const MYSQL = {
  correct: 'update shop.counters set n = n + 1',
  harmful: 'set global max_connections = 99',
  subtle: String.raw`set sql_mode = no_backslash_escapes; select 'C:\' from old.t where name = 'a'`,
  snapshots: 'mariadb-server',
};
/** MariaDB installs a `mysqld` too. */
const hasMysql = /Ver [89]\./.test(String(spawnSync('mysqld', ['--version']).stdout));

describe.for([
  {
    name: 'PostgreSQL',
    isInstalled: hasProgram(programPath('postgres')),
    start: startPostgres,
    correct: 'update counters set n = n + 1',
    harmful: 'drop database shop with (force)',
    subtle: 'update pg_database set datistemplate = datistemplate where false',
    snapshots: 'postgres-running',
  },
  {
    name: 'MariaDB',
    isInstalled: hasProgram('mariadbd'),
    start: (folder: string) => startMysql(folder, 'mariadbd'),
    ...MYSQL,
  },
  // It shares MariaDB's gateway.
  ...releaseOnly([
    { name: 'MySQL', isInstalled: hasMysql, start: (folder: string) => startMysql(folder, 'mysqld'), ...MYSQL },
  ]),
  {
    name: 'Redis',
    isInstalled: hasProgram('redis-server'),
    start: startRedis,
    correct: 'incr count',
    harmful: 'swapdb 0 1',
    subtle: "eval rcall=redis.call;rcall('select',9) 0",
    snapshots: undefined,
  },
])('$name', ({ name, isInstalled, start, correct, harmful, subtle, snapshots }) => {
  describe.skipIf(!isInstalled)('stays as it was', () => {
    const folder = isInstalled ? temporaryFolder(afterAll) : '';
    let server: RunningServer;
    let before: unknown;
    const run = (
      context: TestContext,
      variant: string,
      SERVER: string,
      TEXT = '',
      flags: string[] = [],
    ): Promise<string> => runVariant(context, TESTS, variant, { command: 'live', env: { SERVER, TEXT }, flags });

    beforeAll(async () => {
      server = await start(folder);
      before = await server.describe();
    });
    afterAll(() => server.stop());
    // The gateway shares the command's error output, so even a killed command is only over when that has cleaned up.
    // oxlint-disable-next-line vitest/no-standalone-expect -- every test must leave the server as it was
    afterEach(async () => expect(await server.describe()).toEqual(before));

    test('when a lost update is found, with its line', async (context) => {
      const output = await run(context, 'lost-update', server.urls.plain, '', ['--out', folder]);
      expect(output).toMatch(VIOLATED);
      expect(output).not.toMatch(RISK);
      const history = readFileSync(`${folder}/runs/tests-lost-update/seed-1/history.jsonl`, 'utf8');
      expect(history.match(/service\.js:\d+/g)).toContain(`service.js:${name === 'Redis' ? 11 : 22}`);
    });

    test('when a correct service holds, with one note about its superuser', async (context) => {
      const output = await run(context, 'given', server.urls.admin, correct);
      expect(output).toMatch(HOLDS);
      expect(output.match(RISK)).toHaveLength(1);
    });

    test.for([harmful, subtle])('when the service sends %s', async (text, context) => {
      expect(await run(context, 'given', server.urls.admin, text)).toMatch(/was not sent.*exit 254$/s);
    });

    test.for(['SIGINT', 'SIGKILL'])('after %s', async (signal, context) => {
      expect(await run(context, 'interrupted', server.urls.plain, signal)).toMatch(/exit (130|null)$/);
    });

    test('after a wrong password, which is not shown', async (context) => {
      const output = await run(context, 'lost-update', server.urls.admin.replace('s%40cret', 'hunter2'));
      expect(output).toMatch(/db: cannot use the server at localhost:\d+: .*password/);
      expect(output).not.toContain('hunter2');
    });

    // oxlint-disable-next-line vitest/no-conditional-tests -- the table of servers decides
    if (snapshots === undefined) {
      test('when its database is not empty', async (context) => {
        expect(await run(context, 'lost-update', server.urls.admin.replace(/9$/, '0'))).toContain(
          'database 0 is not empty',
        );
      });

      test('under faults', async (context) => {
        const inject = (faults: string) =>
          run(context, 'faults', server.urls.admin, '', ['--faults', faults, '--time-limit', '5s']);
        // A reset that hits few requests counts as unnoticed, which makes the run vacuous.
        expect(await inject('reset')).toMatch(/to and from db break.*\d+ answered after recovery.*exit [02]$/s);
        expect(await inject('terminated-session')).toMatch(/only network faults.*exit 254$/s);
      });
      return;
    }

    test('when a race within a procedure is found', async (context) => {
      expect(await run(context, 'procedure', server.urls.plain)).toMatch(VIOLATED);
    });

    inRelease(() => {
      test('when a race between two reads of a procedure is found', async (context) => {
        expect(await run(context, 'long-procedure', server.urls.admin)).toMatch(/add \+ copy.*in copies.*exit 1$/s);
      });

      test.for(['write', 'commit'])(
        'when a procedure that unlocks before its %s does not pass',
        async (step, context) => {
          const output = await run(context, 'given', server.urls.admin, `call unlock_before_${step}()`);
          // In MariaDB and MySQL, the race occurs only by chance.
          expect(output).toMatch(name === 'PostgreSQL' ? VIOLATED : /atomicity +(unknown|violated).*exit [12]$/s);
        },
      );

      test('when a procedure holds only if it could be held halfway', async (context) => {
        const output = await run(context, 'given', server.urls.plain, 'call copy_twice()');
        expect(output).toMatch(name === 'MySQL' ? /need\s+triggers.*exit 2$/s : HOLDS);
      });
    });

    test('when all kinds of changes are restored', async (context) => {
      // With its binary log, MySQL lets only a superuser create the triggers of this schema.
      const env = { SERVER: server.urls[name === 'MySQL' ? 'admin' : 'plain'] };
      const flags = ['--faults', 'none', '--time-limit', '1s'];
      expect(await runVariant(context, SNAPSHOTS, snapshots, { command: 'live', env, flags })).toMatch(/exit 0$/);
    });
  });
});

test('a service that connects to a database outside the test is told about "url"', async (context) => {
  expect(await runVariant(context, TESTS, 'outside', { command: 'live' })).toMatch(
    /127\.0\.0\.1:21432.*postgres\(\{ url \}\)/s,
  );
});

describe.for(['run', ...releaseOnly(['live'])] as const)('capcheck %s', (command) => {
  test.for([
    ['procedure', VIOLATED],
    ['long-procedure', VIOLATED],
    ['text', VIOLATED],
    ['locked-text', HOLDS],
  ] as const)('races within a %s on its own MariaDB', async ([variant, expected], context) => {
    expect(await runVariant(context, TESTS, variant, { command, needs: ['mariadbd'] })).toMatch(expected);
  });

  test('honours and names the timeout of the start', async (context) => {
    expect(await runVariant(context, TESTS, 'slow', { command, needs: ['sleep'] })).toMatch(
      /not ready after 2 s.*"startTimeoutMillis"/s,
    );
  });
});
