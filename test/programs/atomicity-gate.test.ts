// An atomicity test as the gate of a pull request: shards, workers, --touching, a time limit and a baseline.
import { describe, expect, test } from 'vitest';
import { hasRealPostgres } from '../../src/services/stores/postgres/server.ts';
import { copyProject } from '../helpers/courses.ts';

const FORUM = 'test/fixtures/services/forum';
const findingsIn = (out: string): readonly string[] => out.match(/(?<=^\d+\. )[^;]*/gm) ?? [];

/** The outcome of one JUnit case: the name of its first child element. */
function outcomeOf(xml: string, name: string): string | undefined {
  return /<([\w-]+)/.exec(xml.split(` name="${name}" `)[1] ?? '')?.[1];
}

describe.skipIf(!hasRealPostgres())('a forum with four defects', { timeout: 300_000 }, () => {
  test('has four findings in one run and in merged shards, and its baseline then catches only a removed lock', async () => {
    const { cli, read, write } = copyProject(FORUM);
    const whole = await cli('run --faults none');
    expect(findingsIn(whole.out)).toEqual([
      '[lost or repeated] tag + tag: lost update in tags',
      expect.stringContaining('dislike + dislike: duplicate insert'),
      expect.stringContaining('dislike + like'),
      '[error] pin + remove: unexpected error',
    ]);

    await cli('run --faults none --shard 1/2 --out shards');
    expect(await cli('merge shards --out half --update-baseline')).toMatchObject({
      code: 2,
      err: expect.stringMatching(/shard 2\/2 are missing.*baseline was not updated/s),
    });
    const second = await cli('run --faults none --shard 2/2 --workers 2 --out shards');
    expect(second.err).toContain('copy 2: racing requests');
    const merged = await cli('merge shards --out merged --update-baseline');
    expect([merged.code, findingsIn(merged.out)]).toEqual([0, findingsIn(whole.out)]);
    expect(merged.out).toContain('note: not tested: lost and slow calls');
    expect(merged.out + merged.err).not.toMatch(/runs? failed/);
    expect(JSON.parse(read('atomic.baseline.json'))).toHaveProperty('accept.length', 4);
    expect((await cli('merge shards --out again')).err).toContain('was run with a different baseline');

    const touched = await cli(
      'run --faults none --touching tag --shard 1/1 --reporter console --reporter junit=run.xml',
    );
    expect(touched).toMatchObject({ code: 0, out: expect.stringContaining('except in races with tag') });
    expect(touched.out).not.toContain('fixed');
    expect(read('run.xml')).toContain('<skipped message="accepted: tag + tag: lost update in tags"');
    expect(['like + tag', 'like + like'].map((name) => outcomeOf(read('run.xml'), name))).toEqual([
      'system-out',
      'skipped',
    ]);

    write('server.mjs', read('server.mjs').replace(' FOR UPDATE', ''));
    expect((await cli('merge reports --out stale')).err).toContain('a different version of the test');
    const broken = await cli(
      'live --faults none --touching raise --workers 2 --reporter console --reporter junit=run.xml',
    );
    expect(findingsIn(broken.out)).toEqual(['[lost or repeated] raise + raise: lost update in bounties']);
    expect(outcomeOf(read('run.xml'), 'raise + raise')).toBe('failure');
  });

  test('does not pass while a shard is missing, although the other one holds', async () => {
    const { cli } = copyProject(FORUM);
    expect((await cli('run --faults none --select raise,claim --shard 1/2 --out shards')).code).toBe(0);
    expect((await cli('merge shards --out merged')).code).toBe(2);
  });

  test('keeps the findings of an interrupted update, which a later one completes', async () => {
    const { cli, read } = copyProject(FORUM);
    const stopped = await cli('run --update-baseline', (err, interrupt) => err.includes(' found [') && interrupt());
    expect(stopped).toMatchObject({ code: 130, err: expect.stringContaining('It is partial') });
    expect(stopped.out).toMatch(/note: the experiments did not finish.*note: not tested/s);
    expect(read('atomic.baseline.json')).toContain('"partial": true');

    const completed = await cli('run --faults none --update-baseline');
    expect(completed).toMatchObject({
      code: 0,
      err: expect.stringContaining('0 removed). Commit this file'),
    });
    expect(completed.out).not.toContain('the baseline accepts');
  });

  test('gets no verdict if the time is up before its races', async () => {
    expect(await copyProject(FORUM).cli('live --select raise --max-time 4s')).toMatchObject({
      code: 2,
      err: expect.stringContaining('time limit reached'),
    });
  });

  test.for([
    ['--touching rase', 'unknown operation "rase"'],
    ['--touching raise --select tag', '--select leaves out'],
    ['--shard 1/2 --update-baseline', 'pass it to `capcheck merge`'],
    ['--shard 1/2 --seeds 1..2', 'one seed'],
  ] as const)('refuses %s', async ([flags, message]) => {
    expect(await copyProject(FORUM).cli(`run ${flags}`)).toMatchObject({
      code: 254,
      err: expect.stringContaining(message),
    });
  });
});
