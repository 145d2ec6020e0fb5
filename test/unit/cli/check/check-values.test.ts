import { describe, expect, test } from 'vitest';
import { checkContent, linesOf, readBack } from '../../../helpers/check-content.ts';

describe('values that a spec rejects are reported with the line of the invocation or the completion', () => {
  test.each<readonly [spec: string, operations: readonly string[], line: number, message: string]>([
    ['cas-register', ['0 invoke cas 3', '0 ok cas 3'], 1, 'invalid value 3: cas takes a pair [old, new]'],
    ['cas-register', ['0 invoke cas [1,2,3]'], 1, 'invalid value [ 1, 2, 3 ]: cas takes a pair [old, new]'],
    [
      'cas-register',
      ['0 invoke cas [1,2]', '0 ok cas false'],
      2,
      'invalid value false: ok means that the cas took effect. If it was refused, record it as fail',
    ],
    [
      'versioned-register',
      ['0 invoke read', '0 ok read 5'],
      2,
      'invalid value 5: read returns a pair [version, value] whose version is a non-negative integer (for ETags, use the object-store spec)',
    ],
    [
      'versioned-register',
      ['0 invoke write 5'],
      1,
      'invalid value 5: write takes [expected, value]; the expected version is an integer, 0 for a key that must not exist, or null for any',
    ],
    [
      'multi-register',
      ['0 invoke txn [["append","x",1]]'],
      1,
      `invalid value [ [ 'append', 'x', 1 ] ]: txn takes a list of ["r", register, value] and ["w", register, value]`,
    ],
    [
      'multi-register',
      ['0 invoke txn [["w","x",1]]', '0 ok txn 1'],
      2,
      'invalid value 1: txn returns a list of ["r", register, value] and ["w", register, value]',
    ],
    [
      'fenced-lease',
      ['0 invoke acquire', '0 ok acquire 0'],
      2,
      'invalid value 0: acquire returns a token (a positive integer)',
    ],
    ['fenced-lease', ['0 invoke use "a"'], 1, 'invalid value "a": use takes a token (a positive integer)'],
    [
      'fifo-queue',
      ['0 invoke enqueue'],
      1,
      'invalid value null: enqueue takes an item other than null, which means that the collection is empty',
    ],
    [
      'stack',
      ['0 invoke push'],
      1,
      'invalid value null: push takes an item other than null, which means that the collection is empty',
    ],
    [
      'bag',
      ['0 invoke add'],
      1,
      'invalid value null: add takes an item other than null, which means that the collection is empty',
    ],
    [
      'priority-queue',
      ['0 invoke insert "a"'],
      1,
      'invalid value "a": insert takes a number, or a list that begins with one',
    ],
    ['set', ['0 invoke read', '0 ok read 3'], 2, 'invalid value 3: read returns a list of items'],
    ['set', ['0 invoke contains 1', '0 ok contains 1'], 2, 'invalid value 1: contains returns true or false'],
    ['counter', ['0 invoke add "1"'], 1, 'invalid value "1": add takes an exact amount, such as whole cents'],
    [
      'counter',
      ['0 invoke read', '0 ok read "9007199254740993"'],
      2,
      'invalid value "9007199254740993": read returns an exact number',
    ],
    [
      'unique-ids',
      ['0 invoke generate', '0 ok generate'],
      2,
      'invalid value null: generate returns the issued identifier',
    ],
    ['append-only-log', ['0 invoke read', '0 ok read "ab"'], 2, 'invalid value "ab": read returns a list of entries'],
  ])('%s %j', async (spec, operations, line, message) => {
    const nemesis = '{"process":"nemesis","type":"info","f":"kill"}\n\n';
    const { code, out, err } = await checkContent('h.jsonl', nemesis + linesOf(...operations), '--spec', spec);
    expect({ code, out, err }).toEqual({
      code: 254,
      out: '',
      err: `capcheck: h.jsonl, line ${line + 2}, field "value": ${message} (spec ${spec})\n`,
    });
  });

  test('the first one in the file, in every format', async () => {
    const edn =
      '[{:process 0 :type :invoke :f :read :value nil}\n {:process 1 :type :invoke :f :cas :value 2}\n' +
      ' {:process 0 :type :ok :f :read :value 1}\n {:process 2 :type :invoke :f :cas :value 3}]';
    const text = '0\t:invoke\t:read\tnil\n1\t:invoke\t:cas\t2\n2\t:invoke\t:cas\t3\n';
    const log = text.replace(/^/gm, 'INFO  jepsen.util - ');
    for (const [name, content] of [
      ['h.edn', edn],
      ['history.txt', text],
      ['console.log', log.trimEnd().replace(/INFO {2}jepsen.util - $/, '')],
    ] as const) {
      const { err } = await checkContent(name, content, '--spec', 'cas-register');
      expect(err).toBe(
        `capcheck: ${name}, line 2, field "value": invalid value 2: cas takes a pair [old, new] (spec cas-register)\n`,
      );
    }
  });

  test('a failed call is not validated, since it never took effect', async () => {
    const { code } = await checkContent(
      'h.jsonl',
      readBack + linesOf('0 invoke cas 3', '0 fail cas 3'),
      '--spec',
      'cas-register',
    );
    expect(code).toBe(2);
  });
});

test.each([
  [[], 0],
  [['--no-renumber'], 254],
])('a client that continues after info, with %j, exits with %i', async (flags, code) => {
  const content = linesOf('0 invoke write 1', '0 info write 1', '0 invoke read', '0 ok read 1');
  expect(await checkContent('h.jsonl', content, '--spec', 'register', ...flags)).toMatchObject({ code });
});
