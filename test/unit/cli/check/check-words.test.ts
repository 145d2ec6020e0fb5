import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkContent } from '../../../helpers/check-content.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';
import { stepsOf } from '../../../helpers/report/html.ts';

/** The first two lines and the page for calls `process|f|argument|result` in EDN, one at a time. */
async function outputOf(flags: string, calls: string): Promise<string> {
  const lines = calls.split('; ').flatMap((call) => {
    const [process, f, argument = 'nil', result = argument] = call.split('|');
    const types = process === ':nemesis' ? ['info', 'info'] : ['invoke', 'ok'];
    return [argument, result].map(
      (value, i) => `{:process ${process}, :type :${types[i]}, :f :${f}, :value ${value}}\n`,
    );
  });
  const folder = temporaryFolder();
  const { code, out, err } = await checkContent('h.edn', lines.join(''), ...flags.split(' '), '--out', folder);
  expect(code, err).toBe(1);
  const page = readFileSync(join(folder, readdirSync(folder)[0]!), 'utf8');
  const [opening = ''] = /<h1.*?<\/header>/s.exec(page) ?? [];
  return `${out.split('\n', 2).join('\n')}\n${opening.replaceAll(/<.*?>/g, '')}\n${stepsOf(page).join(' | ')}`;
}

const SPLIT = ':nemesis|start-partition|nil|[:isolated {"n1" #{"n2" "n3"}, "n2" #{"n1"}, "n3" #{"n1"}}]';

test.each<readonly [what: string, flags: string, calls: string, words: RegExp]>([
  [
    'two elements are no key and value',
    '--workload g-set --last-reads-final',
    '0|add|1; 0|add|2; 0|add|3; 1|read|nil|#{1 2}',
    /addition of 3.*read returned 1 and 2/,
  ],
  [
    'a write is described by its argument, a client by its name',
    '--spec register',
    '"ann"|write|1|"OK"; "bob"|read',
    /ann: write of 1.*bob: read returned nothing/,
  ],
  [
    'both holders of a lock are named',
    '--spec mutex',
    '0|acquire; 1|acquire',
    /A client 0: acquire succeeded \| B client 1: acquire succeeded/,
  ],
  [
    'an untested fault is marked as such',
    '--spec mutex',
    `0|acquire; ${SPLIT}; 1|acquire`,
    /active fault: Partition.*Fault 1 Partition[^|]*It may not matter/s,
  ],
  ['a number that is a key says so', '--workload lin-kv', '0|write|[0 1]; 1|read|[0 nil]', /write of 1 to key 0/],
  [
    'a semaphore may have several holders',
    '--spec semaphore --initial 2',
    '0|acquire; 1|acquire; 2|acquire',
    /no permit was left/,
  ],
  [
    'a queue has a headline',
    '--spec fifo-queue',
    '0|enqueue|1; 0|enqueue|2; 1|dequeue|nil|2',
    /returned out of order.*dequeue returned 2/s,
  ],
  [
    'an unordered queue loses its order only',
    '--spec unordered-queue',
    '0|enqueue|1; 0|enqueue|2; 1|dequeue|nil|2; 1|dequeue|nil|2',
    /only once/,
  ],
  [
    'a session has a headline',
    '--workload read-your-writes',
    '0|write|1; 0|write|2; 0|read|nil|1',
    /did not see its own write/,
  ],
  [
    'an id of two parts is one id',
    '--workload unique-ids',
    '0|generate|nil|["n1" 1]; 1|generate|nil|["n1" 1]',
    /n1\/1 was issued/,
  ],
  [
    'accounts and amounts are distinguished',
    '--workload bank',
    '0|read|nil|{0 5, 1 5}; 1|read|nil|{0 4, 1 5}',
    /account 0 has 4.*read returned \{"0": 4, "1": 5\}/s,
  ],
  [
    'a range is described in words',
    '--isolation :serializable',
    '0|txn|[[:range 1 9 []] [:w 2 1]]; 1|txn|[[:range 1 9 []] [:w 3 1]]',
    /read keys 1 to 9 → no rows/,
  ],
  [
    'a fault between the transactions of a cycle is named',
    '--isolation strict-serializable',
    `0|txn|[[:append 1 1]]; ${SPLIT}; 1|txn|[[:r 1 []]]`,
    /active fault: .*n1 on one side, n2 and n3 on the other\)/,
  ],
  [
    'a search does not count violations',
    '--workload lin-kv',
    '0|write|[0 1]; 0|write|[0 1]; 1|read|[0 nil]',
    /key 0.*\n.*there may be more/,
  ],
  [
    'a cas returns nothing',
    '--spec cas-register',
    '0|cas|[5 6]',
    /cas .* replaced a value that no operation had written/,
  ],
  [
    'one offset has one record',
    '--workload kafka',
    '0|send|[[:send "a" 1]]|[[:send "a" [0 1]]]; 0|send|[[:send "a" 2]]|[[:send "a" [0 2]]]',
    /offset 0/,
  ],
  ['a pattern in a fault is read', '--spec register', ':nemesis|kill|#"db\\d"; 0|read|nil|1', /db\\d/],
])('%s', async (_, flags, calls, words) => {
  expect(await outputOf(flags, calls)).toMatch(words);
});
