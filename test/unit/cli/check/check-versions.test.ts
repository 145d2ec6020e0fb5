import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { checkContent, linesOf } from '../../../helpers/check-content.ts';

const fixture = (name: string): string =>
  readFileSync(new URL(`../../../fixtures/histories/${name}`, import.meta.url), 'utf8');

const check = (content: string, flags: string) => checkContent('history', content, ...flags.split(' '));

describe("the register of Jepsen's etcd tests", () => {
  const history = fixture('versioned-register-with-cas.edn');
  const flags = '--spec versioned-register --independent';

  test.each([
    ['a correct history', history, 0],
    ['a cas from a value that the register did not have', history.replaceAll('[3 4]', '[2 4]'), 1],
    ['a cas that reuses a version', history.replace('[2 [3 4]]', '[1 [3 4]]'), 1],
    ['a read that misses the cas', history.replace('[2 4]', '[1 3]'), 1],
    ['a read that finds no key after a write', history.replace('[2 4]', '[nil nil]'), 1],
  ])('%s', async (_, content, code) => {
    expect((await check(content, flags)).code).toBe(code);
    expect((await check(content, `${flags} --checker porcupine`)).code).toBe(code);
  });

  test('a read of a key that does not exist yet has no version', async () => {
    const content = linesOf('0 invoke read', '0 ok read [null,null]', '0 invoke write [null,3]', '0 ok write [1,3]');
    expect((await check(content, '--spec versioned-register')).code).toBe(0);
  });

  test('a history in which no update succeeded is vacuous', async () => {
    const content = linesOf('0 invoke write [null,3]', '0 info write', '1 invoke read', '1 ok read [null,null]');
    expect((await check(content, '--spec versioned-register')).out).toContain('vacuous');
  });

  test.each([
    '--spec cas-register --independent',
    '--spec cas-register',
    '--spec register --independent',
    '--spec key-value --independent --rename read=get,write=put --only get --only put',
    '--workload lin-kv',
  ])('%s is rejected and names only the right spec', async (wrong) => {
    const { code, err } = await check(history, wrong);
    expect(code).toBe(254);
    expect(err).toMatch(/(Use the|this history:) versioned-register/);
  });
});

describe('puts with an expected version, as in MIT 6.5840', () => {
  type Call = readonly [input: object, output: object];
  const put = (Version: number, Value: string, Err: string): Call => [
    { Op: 1, Value, Version },
    { Value: '', Version: 0, Err },
  ];
  const get = (Version: number, Value: string, Err = 'OK'): Call => [
    { Op: 0, Value: '', Version: 0 },
    { Value, Version, Err },
  ];
  const recorded = (calls: readonly Call[]): string =>
    calls
      .map(([input, Output], i) => ({
        ClientId: 0,
        Input: { Key: 'k', ...input },
        Call: 10 * i,
        Output,
        Return: 10 * i + 5,
      }))
      .map((record) => `${JSON.stringify(record)}\n`)
      .join('');

  test.each(['', ' --rename 0=get,1=put', ' --checker porcupine'])('a correct history holds%s', async (flags) => {
    expect((await check(fixture('put-with-version.jsonl'), `--spec versioned-key-value${flags}`)).code).toBe(0);
  });

  test.each(['key-value', 'key-value --rename 0=get,1=put', 'register --rename 0=read,1=write'])(
    '--spec %s is rejected and names the right spec',
    async (spec) => {
      const { code, err } = await check(fixture('put-with-version.jsonl'), `--spec ${spec}`);
      expect(code).toBe(254);
      expect(err).toContain('in this history: versioned-key-value');
      expect(err).not.toContain('--rename');
    },
  );

  test.each<[string, readonly Call[], number]>([
    ['ErrNoKey before the first put', [get(0, '', 'ErrNoKey'), put(3, 'x', 'ErrNoKey'), put(0, 'a', 'OK')], 0],
    ['ErrMaybe that took effect', [put(0, 'a', 'ErrMaybe'), get(1, 'a'), put(1, 'b', 'OK')], 0],
    ['ErrMaybe that did not', [put(0, 'a', 'ErrMaybe'), put(0, 'b', 'OK'), get(1, 'b')], 0],
    ['a get with another error', [put(0, 'a', 'OK'), get(0, '', 'ErrWrongLeader'), get(1, 'a')], 0],
    ['ErrVersion for the current version', [put(0, 'a', 'OK'), put(1, 'b', 'ErrVersion'), get(1, 'a')], 1],
    ['ErrNoKey for a put after another', [put(0, 'a', 'OK'), put(1, 'b', 'ErrNoKey'), get(1, 'a')], 1],
    ['two puts of one version', [put(0, 'a', 'OK'), put(0, 'b', 'OK')], 1],
    ['a put that skips a version', [put(0, 'a', 'OK'), put(2, 'b', 'OK')], 1],
    ['a get of a rejected put', [put(0, 'a', 'OK'), put(0, 'b', 'ErrVersion'), get(2, 'b')], 1],
    ['a get with the wrong version', [put(0, 'a', 'OK'), get(2, 'a')], 1],
    ['a get that finds no key after a put', [put(0, 'a', 'OK'), get(0, '', 'ErrNoKey')], 1],
  ])('%s', async (_, calls, code) => {
    expect((await check(recorded(calls), '--spec versioned-key-value')).code).toBe(code);
  });

  test('without versions, Err is not a part of the value', async () => {
    const content = recorded([
      [
        { Op: 1, Value: 'a' },
        { Value: '', Err: 'ErrMaybe' },
      ],
      [{ Op: 0 }, { Value: 'a', Err: 'OK' }],
    ]);
    expect((await check(content, '--spec key-value --rename 0=get,1=put')).code).toBe(0);
  });
});

describe('cas as [key, old, new]', () => {
  const history = fixture('cas-as-triple.jsonl');

  test.each([
    [history, 0],
    [history.replaceAll('"k","a","b"', '"k","c","b"'), 1],
  ])('is checked with --independent (%#)', async (content, code) => {
    expect((await check(content, '--spec cas-register --independent')).code).toBe(code);
  });

  test('is also read by the checks of staleness', async () => {
    expect((await check(history, '--max-staleness 1')).code).not.toBe(254);
    expect((await check(history.replace('["k","b"]', '["k","a"]'), '--max-staleness 0')).code).toBe(1);
  });

  test('suggests --independent', async () => {
    expect((await check(history, '--spec cas-register')).err).toContain('--independent');
  });
});
