import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

function folderWith(files: Readonly<Record<string, string>>): string {
  const root = temporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return root;
}

describe('a Maelstrom run', () => {
  const RUN = '20260101T000000.000Z';

  /** Sequential operations `[f, argument, result]`, each of its own process. */
  const history = (...calls: readonly (readonly [string, string, string?])[]): string =>
    calls
      .map(
        ([f, value, result = value], process) =>
          `{:process ${process}, :type :invoke, :f :${f}, :value ${value}}\n` +
          `{:process ${process}, :type :ok, :f :${f}, :value ${result}}\n`,
      )
      .join('');
  const log = (workload: string, models = ':strict-serializable'): string =>
    `INFO jepsen.core: Running test:\n{:args []\n :workload :${workload}\n :consistency-models [${models}]\n :topology :grid}\n`;

  const lostMessage = history(['broadcast', '1'], ['read', 'nil', '[]']);
  const staleTransaction = history(
    ['txn', '[[:append 1 1]]'],
    ['txn', '[[:r 1 nil]]', '[[:r 1 []]]'],
    ['txn', '[[:r 1 nil]]', '[[:r 1 [1]]]'],
  );

  test.each([
    ['broadcast', lostMessage],
    ['g-set', history(['add', '1'], ['read', 'nil', '[]'])],
    ['pn-counter', history(['add', '1'], ['read', 'nil', '0'])],
    ['unique-ids', history(['generate', 'nil', '7'], ['generate', 'nil', '7'])],
    ['lin-kv', history(['write', '[0 1]'], ['write', '[0 2]'], ['read', '[0 nil]', '[0 1]'])],
    [
      'kafka',
      history(['send', '[[:send "k" 1]]', '[[:send "k" [0 1]]]'], ['send', '[[:send "k" 2]]', '[[:send "k" [0 2]]]']),
    ],
  ])('the workload %s is inferred from the operations', async (workload, content) => {
    const { code, out } = await runCliHere('check', folderWith({ 'history.edn': content }));
    expect(out).toContain(`assumed: --workload ${workload}, from the operations`);
    expect(code).toBe(1);
  });

  test('the workload is inferred from the directory name, also through the link to the latest run', async () => {
    const store = folderWith({ [`txn-list-append/${RUN}/history.edn`]: staleTransaction });
    symlinkSync(join('txn-list-append', RUN), join(store, 'latest'));
    for (const path of ['.', 'latest', 'txn-list-append', 'latest/history.edn']) {
      const { code, out } = await runCliHere('check', join(store, path));
      expect(out).toContain(
        "txn-list-append, from the directory name; --isolation strict-serializable, Maelstrom's default",
      );
      expect(code).toBe(1);
    }
  });

  test.each([[[]], [['--workload', 'txn-list-append']]])(
    'the isolation level is read from the log: %j',
    async (flags) => {
      const run = folderWith({
        'history.edn': staleTransaction,
        'jepsen.log': log('txn-list-append', ':serializable'),
      });
      const { code, out } = await runCliHere('check', run, ...flags);
      expect(out).toContain('--isolation serializable, from jepsen.log');
      expect(code).toBe(0);
    },
  );

  describe("a workload of Jepsen's library is recognized", () => {
    const transfer = ['transfer', '{:from 0, :to 1, :amount 2}'] as const;
    const check = (content: string, ...options: readonly string[]) =>
      runCliHere('check', folderWith({ 'history.edn': content, 'jepsen.log': `{${options.join('\n ')}}\n` }));

    test.each([':bank', '"bank"'])('with the total of the bank: %s', async (name) => {
      const { code, out } = await check(
        history(transfer, ['read', 'nil', '{0 7, 1 2}']),
        ':total-amount 10',
        `:workload ${name}`,
      );
      expect(out).toMatch(/wrong-total.*--workload bank, from jepsen.log.*--total 10, from jepsen.log/s);
      expect(code).toBe(1);
    });

    test('a bank may be read stale, unless the log names a level that forbids it', async () => {
      const opening = ['read', 'nil', '{0 10, 1 0}'] as const;
      const stale = history(opening, transfer, ['read', 'nil', '{0 8, 1 2}'], opening);
      expect((await check(stale, ':workload :bank')).code).toBe(0);
      expect((await check(stale, ':workload :bank', ':consistency-models [:strict-serializable]')).code).toBe(1);
    });

    test('a bank may be overdrawn if the log says so', async () => {
      const overdrawn = history(transfer, ['read', 'nil', '{0 -1, 1 2}']);
      const options = [':workload :bank', ':total-amount 1'];
      expect((await check(overdrawn, ...options)).code).toBe(1);
      expect((await check(overdrawn, ...options, ':negative-balances? true')).code).toBe(0);
    });

    test.each([
      [
        'long-fork',
        history(
          ['txn', '[[:w 0 1]]'],
          ['txn', '[[:w 1 1]]'],
          ['txn', '[[:r 0 nil] [:r 1 nil]]', '[[:r 0 1] [:r 1 nil]]'],
          ['txn', '[[:r 0 nil] [:r 1 nil]]', '[[:r 0 nil] [:r 1 1]]'],
        ),
      ],
      ['causal-reverse', history(['write', '1'], ['write', '2'], ['read', 'nil', '[2]'])],
    ])('%s', async (name, content) => {
      expect((await check(content, `:workload :${name}`)).code).toBe(1);
    });
  });

  test('an option replaces the inference', async () => {
    const run = folderWith({ 'history.edn': staleTransaction, 'jepsen.log': log('txn-list-append', ':serializable') });
    const { code, out } = await runCliHere('check', run, '--isolation', 'strict-serializable');
    expect(out).not.toContain('jepsen.log');
    expect(code).toBe(1);
  });

  test('each run gets its own check', async () => {
    const store = folderWith({ 'a/history.edn': lostMessage, 'b/history.edn': history(['generate', 'nil', '7']) });
    const { out } = await runCliHere('check', join(store, 'a'), join(store, 'b'));
    expect(out.match(/--workload [\w-]+/g)).toEqual(['--workload broadcast', '--workload unique-ids']);
  });

  test.each([
    ['transactions of an unknown level', { 'history.edn': staleTransaction }],
    ['several levels', { 'history.edn': staleTransaction, 'jepsen.log': log('txn-list-append', ':a :b') }],
    ["another test's workload", { 'history.edn': lostMessage, 'jepsen.log': log('gossip') }],
  ])('nothing is guessed for %s', async (_, files) => {
    const { code, err } = await runCliHere('check', folderWith(files));
    expect(code).toBe(254);
    expect(err).toContain('--isolation');
  });
});

describe('an etcd robustness report', () => {
  const request = (client: number, at: number, input: object, output: object): string =>
    JSON.stringify(
      { ClientId: client, Input: { Txn: null, ...input }, Call: at * 1e6, Output: output, Return: (at + 1) * 1e6 },
      undefined,
      2,
    );
  const put = (at: number, value: string, lease = 0): string => {
    const operation = { Type: 'put-operation', Put: { Key: 'k', Value: { Value: value }, LeaseID: lease } };
    return request(
      1,
      at,
      { Type: 'txn', Txn: { OperationsOnSuccess: [operation] } },
      { Txn: { Results: [{}] }, Revision: 1 + at / 10 },
    );
  };
  const get = (at: number, value?: string): string => {
    const rows = value === undefined ? [] : [{ Key: 'k', Value: { Value: value } }];
    return request(2, at, { Type: 'range', Range: { Start: 'k', Revision: 0 } }, { Range: { KVs: rows } });
  };
  const revoke = (at: number, lease: number): string =>
    request(
      1,
      at,
      { Type: 'leaseRevoke', LeaseRevoke: { LeaseID: lease } },
      { LeaseRevoke: {}, Revision: lease === 7 ? 3 : 2 },
    );
  const report = (writer: readonly string[], reader: readonly string[]): string =>
    folderWith({
      'client-1/operations.json': writer.join('\n'),
      'client-2/operations.json': reader.join('\n'),
      'client-3/watch.json': '{}',
    });

  test.each([
    ['b', 0],
    ['a', 1],
  ])('is one history, checked for strict serializability: a read of %s', async (value, expected) => {
    const { code, out } = await runCliHere('check', report([put(10, 'a'), put(20, 'b')], [get(30, value)]));
    expect(out).toContain('assumed: --isolation strict-serializable');
    expect(code).toBe(expected);
  });

  test('the files of its clients are not checked separately', async () => {
    const folder = report([put(10, 'a')], [get(30, 'a')]);
    const files = ['client-1/operations.json', 'client-2/operations.json', 'client-2'].map((name) =>
      join(folder, name),
    );
    const { out } = await runCliHere('check', ...files, '--isolation', 'serializable', '--json');
    expect(JSON.parse(out)).toMatchObject({ results: [{ file: folder, verdict: 'holds' }] });
  });

  test.each([
    ['after its lease was revoked', revoke(20, 7), 0],
    ['before its lease was revoked', revoke(40, 7), 1],
    ['after another lease was revoked', revoke(20, 8), 1],
  ])('a key is missing %s', async (_, revocation, expected) => {
    const { code } = await runCliHere('check', report([put(10, 'a', 7), revocation], [get(15, 'a'), get(30)]));
    expect(code).toBe(expected);
  });

  test('an error names the file of the client and its line', async () => {
    const folder = report([put(10, 'a')], ['', '{"ClientId": }']);
    const { err } = await runCliHere('check', folder);
    expect(err).toContain(`${join(folder, 'client-2', 'operations.json')}, line 2: is not JSON`);
  });
});
