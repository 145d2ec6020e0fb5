import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { formatFindings } from '../../../../src/actions/check/findings-text.ts';
import { prose } from '../../../helpers/anomalies.ts';
import { checkContent, linesOf, readBack, written } from '../../../helpers/check-content.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

describe('an invalid file exits with 254 and reports the location', () => {
  test.each<readonly [name: string, content: string | Buffer, spec: string, message: string | RegExp]>([
    [
      'unmatched.jsonl',
      written + linesOf('1 ok write 2'),
      'register',
      'line 3, field "type": process 1 completes (ok) without an invocation',
    ],
    [
      'double.jsonl',
      linesOf('0 invoke write 1', '0 invoke write 2'),
      'register',
      'line 2, field "process": process 0 invokes an operation while operation 0 is pending',
    ],
    [
      'cut.jsonl',
      written.slice(0, -10),
      'register',
      'line 2: the last line is truncated: it has no newline and is not valid JSON',
    ],
    ['nan.jsonl', linesOf('0 invoke write NaN'), 'register', /^line 1: is not JSON: .*NaN/],
    [
      'deep.jsonl',
      linesOf(`0 invoke write ${'['.repeat(600)}${']'.repeat(600)}`),
      'register',
      'line 1, field "value": a value nests deeper than 500 levels',
    ],
    [
      'process.jsonl',
      linesOf('0.5 invoke write 1'),
      'register',
      'line 1, field "process": 0.5 is not a process; expected an integer (a client) or a string (not a client)',
    ],
    [
      'latin.jsonl',
      Buffer.from(written.replace('write', 'wr\u00eete'), 'latin1'),
      'register',
      /^line 1: is not UTF-8; .* --encoding windows-1252/,
    ],
    [
      'cut.json',
      '[{"process":0,"type":"invoke","f":"read"},\n{"process":0,',
      'register',
      'line 2: the operation that begins here is not closed, or the file is truncated',
    ],
    [
      'comma.json',
      '[{"process":0,"type":"invoke","f":"read"},\n]',
      'register',
      'line 2: missing operation before or after a comma',
    ],
    [
      'element.json',
      '[{"process":0,"type":"invoke","f":"read"},\n3]',
      'register',
      'line 2: 3 is not an operation; expected an object with operation fields',
    ],
    [
      'cut.edn',
      '[{:process 0 :type :invoke :f :read}\n{:process 0 :type',
      'register',
      'line 2: "{" is not closed before the end of the file',
    ],
    [
      'type.edn',
      '{:process 0 :type :over :f :read}',
      'register',
      'line 1, field "type": "over" is not a type; expected invoke, ok, fail or info. To translate it, use --rename over=NAME',
    ],
    [
      'history.txt',
      '0\t:invoke\t:read\tnil\nsomething else\n',
      'register',
      'line 2: is not an operation; expected process, type, f, value and an optional error',
    ],
    [
      'console.log',
      'INFO jepsen.core: hello\n',
      'register',
      /^the log contains no operations; expected lines such as "jepsen.util - /,
    ],
    ['table.csv', 'process,type\n0,invoke\n', 'register', /^unknown format; expected one of jsonl, /],
    ['binary.bin', Buffer.from(Array.from({ length: 256 }, (_, i) => i)), 'register', /^unknown format/],
    ['wide.jsonl', Buffer.from(`\ufeff${written}`, 'utf16le'), 'register', /^is UTF-16; .* --encoding utf-16le/],
    ['plain.jsonl.gz', written, 'register', 'is not gzip-compressed, although its name ends in .gz'],
    [
      'cut.jsonl.gz',
      gzipSync(written).subarray(0, 30),
      'register',
      'the file is truncated: unexpected end of gzip data',
    ],
    ['packed.jsonl', gzipSync(written), 'register', 'is gzip-compressed; rename it to end in .gz'],
    [
      'near.jsonl',
      written + linesOf('1 invoke raed'),
      'register',
      'line 3, field "f": unknown operation "raed" for the spec register; expected read, write. A custom spec can define it; see docs/how-to/writing-a-spec.md. To skip operations that change nothing, list the others with --only (`fs`).',
    ],
    [
      'queue.jsonl',
      `\n\n${linesOf('0 invoke enqueue 1')}`,
      'stack',
      'line 3, field "f": unknown operation "enqueue" for the spec stack; expected push, pop. Specs that support all operations in this history: fifo-queue. To skip operations that change nothing, list the others with --only (`fs`).',
    ],
  ])('%s', async (name, content, spec, message) => {
    const { code, out, err } = await checkContent(name, content, '--spec', spec);
    expect({ code, out }).toEqual({ code: 254, out: '' });
    const reported = typeof message === 'string' ? message : (expect.stringMatching(message) as unknown);
    const [, place = ''] = /^capcheck: [^,:]+(?:, |: )([^]*)\n$/.exec(err) ?? [];
    expect(err.startsWith(`capcheck: ${name}`)).toBe(true);
    expect(place).toEqual(reported);
  });

  test('a directory, and a missing file', async () => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, 'runs'));
    expect((await runCliHere('check', join(folder, 'runs'), '--spec', 'set')).err).toMatch(
      /runs: is a directory; expected a history file\n$/,
    );
    expect((await runCliHere('check', join(folder, 'none'), '--spec', 'set')).err).toMatch(/none: no such file\n$/);
  });

  test('JSON that is read as EDN', async () => {
    const { code, err } = await checkContent('a.jsonl', written, '--spec', 'register', '--format', 'edn');
    expect({ code, err }).toEqual({
      code: 254,
      err: 'capcheck: a.jsonl, line 1: ":" is not a valid keyword; the file is read as EDN, but may be JSON\n',
    });
  });
});

describe('other rejections and hints', () => {
  test.each([
    ['fifo-queue', '5', 'invalid initial state for the spec fifo-queue: 5; expected a list of items, oldest first'],
    ['counter', '"1"', 'invalid initial state for the spec counter: "1"; expected an exact number'],
    ['mutex', 'null', 'invalid initial state for the spec mutex: null; expected true (held) or false (free)'],
    [
      'multi-register',
      '[]',
      'invalid initial state for the spec multi-register: []; expected an object that maps registers to values',
    ],
  ])('--spec %s --initial %s', async (spec, initial, message) => {
    expect(await checkContent('h.jsonl', '', '--spec', spec, '--initial', initial)).toEqual({
      code: 254,
      out: '',
      err: `capcheck: ${message}\n`,
    });
  });

  test('--only with a name that the spec does not have', async () => {
    const { code, err } = await checkContent('h.jsonl', written, '--spec', 'register', '--only', 'raed');
    expect({ code, err }).toEqual({
      code: 254,
      err: 'capcheck: unknown register operation "raed". Did you mean "read"? Available: read, write.\n',
    });
  });

  test.each([
    ['', 'the history has no client operations'],
    ['\n \n', 'the history has no client operations'],
    ['[]', 'the history has no client operations'],
    ['{"process":"nemesis","type":"info","f":"kill"}\n', 'the history has no client operations'],
  ])('%j is vacuous', async (content, reason) => {
    const { code, out } = await checkContent('h.jsonl', content, '--spec', 'register');
    expect(code).toBe(2);
    expect(out).toMatch(/: vacuous/);
    expect(out.trimEnd().split('\n').at(-1)).toBe(`    ${reason}`);
  });

  test.each([
    [linesOf('0 invoke write 1', '0 fail write 1'), 'no operation completed with ok, so there is nothing to check'],
    [linesOf('0 invoke write 1', '0 info write 1'), 'no operation completed with ok, so there is nothing to check'],
    [written, 'no read completed, so there is nothing to check'],
  ])('%j is vacuous, too: %s', async (content, reason) => {
    const { code, out } = await checkContent('h.jsonl', content, '--spec', 'register');
    expect(code).toBe(2);
    expect(out.split('\n')[2]).toBe(`    ${reason}`);
  });

  test('accepts a byte order mark, CRLF and a .gz extension', async () => {
    const crlf = readBack.replaceAll('\n', '\r\n');
    for (const [name, content] of [
      ['a.jsonl', `\ufeff${readBack}`],
      ['b.jsonl', crlf],
      ['c.jsonl.gz', gzipSync(`\ufeff${crlf}`)],
      ['d.edn', '\ufeff{:process 0 :type :invoke :f :read}\r\n{:process 0 :type :ok :f :read}\r\n'],
      ['e.txt', '\ufeff0\t:invoke\t:read\tnil\r\n0\t:ok\t:read\tnil\r\n'],
      ['f.json', '\ufeff[\r\n{"process":0,"type":"invoke","f":"read"},\r\n{"process":0,"type":"ok","f":"read"}]'],
    ] as const)
      // Those that only read are vacuous.
      expect(await checkContent(name, content, '--spec', 'register')).toMatchObject({
        code: /^[def]/.test(name) ? 2 : 0,
        err: '',
      });
  });

  test('numbers of any size are exact, and values that JSON lacks keep their names', async () => {
    const [one, other] = ['12345678901234567890123', '12345678901234567890124'];
    const read = (answer: string): string =>
      linesOf(`0 invoke write ${one}`, `0 ok write ${one}`, '0 invoke read', `0 ok read ${answer}`);
    expect(await checkContent('a.jsonl', read(one), '--spec', 'register')).toMatchObject({ code: 0 });
    expect(await checkContent('a.jsonl', read(other), '--spec', 'register')).toMatchObject({ code: 1 });
    const edn = (value: string): string =>
      `{:process 0 :type :invoke :f :write :value ${value}}{:process 0 :type :ok :f :write :value ${value}}` +
      `{:process 0 :type :invoke :f :read}{:process 0 :type :ok :f :read :value ${value}}`;
    for (const value of ['##NaN', '#inst "2020"', '1/3', '[[1 [2 {:a #{1 2}}]]]', '90071992547409931N'])
      expect(await checkContent('a.edn', edn(value), '--spec', 'register')).toMatchObject({ code: 0 });
  });

  test('pairs of key and value are refused with a hint', async () => {
    const stale = linesOf(
      '0 invoke write ["x",1]',
      '0 ok write ["x",1]',
      '0 invoke write ["y",2]',
      '0 ok write ["y",2]',
      '0 invoke read ["x",null]',
      '0 ok read ["x",1]',
    );
    const hint =
      'every operation has a [key, value] pair: use --independent (`independent`) to check each key separately';
    expect((await checkContent('h.jsonl', stale, '--spec', 'register')).err).toMatch(
      /line 5, .*read takes no argument; .*use --independent/,
    );
    expect(await checkContent('h.jsonl', stale, '--spec', 'register', '--independent')).toMatchObject({ code: 0 });
    const counted = linesOf(
      '0 invoke add ["x",1]',
      '0 ok add ["x",1]',
      '0 invoke read ["x",null]',
      '0 ok read ["x",1]',
    );
    expect((await checkContent('h.jsonl', counted, '--spec', 'counter')).err).toBe(
      `capcheck: h.jsonl, line 1, field "value": invalid value [ 'x', 1 ]: add takes an exact amount, such as whole cents (spec counter); ${hint}\n`,
    );
  });

  test('a wrong first response gets a hint about the initial state', async () => {
    const zero = linesOf('0 invoke read', '0 ok read 0') + written + linesOf('0 invoke read', '0 ok read 1');
    const { code, out } = await checkContent('h.jsonl', zero, '--spec', 'register');
    expect(code).toBe(1);
    expect(out).toContain('    hint: this was read before any update succeeded: if the initial state is not null');
    expect(await checkContent('h.jsonl', zero, '--spec', 'register', '--initial', '0')).toMatchObject({ code: 0 });
    const stale = written + linesOf('0 invoke read', '0 ok read');
    expect((await checkContent('h.jsonl', stale, '--spec', 'register')).out).not.toContain('hint');
  });

  test('prints the start and the end of a long explanation', () => {
    const linesOfSteps = (length: number): readonly string[] => {
      const steps = Array.from({ length }, (_, number) => prose(`step ${number}`));
      const anomaly = { kind: 'stale-read', ...prose('it is wrong', []), steps };
      const shown = formatFindings('h', [
        { name: 'x', verdict: { verdict: 'violated', exercised: {}, anomalies: [anomaly] } },
      ]);
      return shown.split('\n').filter((line) => line.startsWith('      '));
    };
    // A line about hidden steps would take as much space as the one step that it hides.
    expect(linesOfSteps(13).join()).not.toContain('more steps');
    const lines = linesOfSteps(30);
    expect(lines).toHaveLength(13);
    expect(lines.slice(0, 3)).toEqual([
      '      step 0',
      '      … 18 more steps (use --json to see all) …',
      '      step 19',
    ]);
    expect(lines.at(-1)).toBe('      step 29');
  });
});
