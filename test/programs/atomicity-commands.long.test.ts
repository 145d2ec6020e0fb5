import { expect, test } from 'vitest';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { hasRealPostgres } from '../../src/stores/postgres/server.ts';
import { CAUSES, copyCourses } from '../helpers/courses.ts';

test('a case still finds its race when the statements have changed', async ({ skip }) => {
  skip(!hasRealPostgres(), 'needs PostgreSQL');
  const { cli, read, write } = copyCourses();
  const { failures, results } = JSON.parse(
    (await cli('campaign --seeds 1..2 --workers 1 --faults none --json')).out,
  ) as RunDocument;
  expect(failures.map(({ cause, runs }) => [cause, runs])).toEqual(CAUSES.map((cause) => [cause, 2]));
  expect(results[0]!.guarantees[0]!.exercised['interruptions']).toBe(0);
  expect((await cli('report reports')).code).toBe(0);
  write(
    'server.mjs',
    read('server.mjs').replace('title = $1, room = $2', () => 'room = $2, title = $1'),
  );
  expect(await cli(`replay ${failures[0]!.caseFile}`)).toMatchObject({
    code: 1,
    out: expect.stringContaining('lost-update'),
  });
});

test('PGlite, which hides the races, gives no pass', async () => {
  expect(await copyCourses('embedded').cli('run')).toMatchObject({
    code: 2,
    out: expect.stringContaining('transactions cannot race'),
  });
});

test.each(['--ops 5', '--clients 3', '--faults crash'])('%s is refused', async (flag) => {
  expect(await copyCourses().cli(`run ${flag}`)).toMatchObject({
    code: 254,
    err: expect.stringContaining('an atomicity test'),
  });
});
