import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { checkContent } from '../../../helpers/check-content.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

/**
 * JSON lines of operations that do not overlap, separated by semicolons. Each is `process f argument`, then its result,
 * or `fail` with an optional error, or `info` with an optional value. `final` at its end marks a final read.
 */
function historyOf(text: string): string {
  const parse = (json: string): unknown => JSON.parse(json.replaceAll("'", '"'));
  const entries = text.split('; ').flatMap((operation) => {
    const [process, f, argument = 'null', result = argument, detail] = operation.replace(/ final$/, '').split(' ');
    const common = { process: Number(process), f, ...(operation.endsWith(' final') && { 'final?': true }) };
    const invoke = { ...common, type: 'invoke', value: parse(argument) };
    if (result === 'fail') return [invoke, { ...invoke, type: 'fail', error: detail }];
    if (result === 'info') return [invoke, { ...common, type: 'info', value: parse(detail ?? argument) }];
    return [invoke, { ...common, type: 'ok', value: parse(result) }];
  });
  return entries.map((entry) => `${JSON.stringify(entry)}\n`).join('');
}

async function check(flags: string, history: string): Promise<{ readonly code: number; readonly out: string }> {
  return checkContent('h.jsonl', historyOf(history), ...flags.split(' '));
}

const CODES = { holds: 0, violated: 1, vacuous: 2 };
const PUBLISHED = '0 publish 1; 0 publish 2; 0 publish 3';

describe('verdicts', () => {
  // prettier-ignore
  test.each<readonly [name: string, flags: string, history: string, verdict: keyof typeof CODES]>([
    ['a final read between two possible sums', '--workload pn-counter', '0 add 10; 1 add 5 info; 0 read null 12 final', 'violated'],
    ['a final read with some unknown additions', '--workload pn-counter', '0 add 10; 1 add 5 info; 2 add -7 info; 3 add 100 info; 0 read null 8 final', 'holds'],
    ['a lagging read of a key without a final read', '--workload g-counter --independent', "0 add ['a',1]; 0 add ['b',2]; 1 read ['b',null] ['b',0]; 1 read ['a',null] ['a',1] final", 'vacuous'],
    ['a lagging read before a last read that timed out', '--workload g-counter', '0 add 1; 1 read null 0; 1 read null info; 2 read null 1', 'holds'],
    ['an element that a later read returns', '--workload set-full', '0 add 1; 1 read null []; 2 read null [1]', 'holds'],
    ['an element that a marked read lacks', '--workload set-full', '0 add 1; 1 read null [] final; 2 read null [1] final', 'violated'],
    ['an element before its addition', '--workload set-full', '1 read null [5]; 0 add 5; 1 read null [5]', 'violated'],
    ['a queue that reports itself empty by failing', '--workload queue --last-reads-final', '0 enqueue 1; 0 enqueue 2; 1 dequeue null 1; 1 dequeue null fail empty', 'violated'],
    ['a dequeue that fails for another reason', '--workload queue', '0 enqueue 1; 0 enqueue 2; 1 dequeue null 1; 1 dequeue null fail refused', 'vacuous'],
    ['the items of an interrupted drain', '--workload queue --at-least-once', '0 enqueue 1; 0 enqueue 2; 1 drain null info [1]; 2 drain null [2]', 'holds'],
    ['a gap after resuming', '--workload stream', `${PUBLISHED}; 1 fetch null [1]; 1 fetch {'after':1} [3]`, 'violated'],
    ['a gap after subscribing at the end', '--workload stream', `1 fetch {'from':'end'} []; ${PUBLISHED}; 1 fetch null [2,3]`, 'violated'],
    ['a missing tail after resuming', '--workload stream', `${PUBLISHED}; 1 fetch {'after':1} [2]; 1 fetch null [] final`, 'violated'],
    ['a gap after a publish of unknown outcome', '--workload stream', `4 publish 0 info; ${PUBLISHED}; 1 fetch null [2,3]`, 'violated'],
    ['a consumer that continues as a new process', '--workload stream --allow-unread-writes', `${PUBLISHED}; 1 fetch null [1]; 1 fetch null info; 2 fetch null [3]`, 'holds'],
    ['transactions of which no write succeeded', '--isolation serializable', "0 txn [['w','x',1]] info; 1 txn [['r','x',null]]", 'vacuous'],
    ['appends of which none succeeded', '--isolation serializable', "0 txn [['append','x',1]] fail; 1 txn [['r','x',null]] [['r','x',[]]]", 'vacuous'],
    ['a counter to which nothing was added', '--workload counter', '0 add 1 info; 1 read null 0', 'vacuous'],
    ['a counter that is read only at first', '--workload counter', '1 read null 0; 0 add 1', 'vacuous'],
    ['a register that is read only at first', '--workload register', '1 read null null; 0 write 1', 'vacuous'],
    ['reads of other keys than were written', '--workload lin-kv', "0 write ['a',1]; 1 read ['b',null] ['b',null]", 'vacuous'],
    ['a bank that is read only at first', '--workload bank --total 10', "0 read null {'a':5,'b':5}; 0 transfer {'from':'a','to':'b','amount':2}", 'vacuous'],
    ['a bank in which nothing moved', '--workload bank', "0 read null {'a':5,'b':5}; 0 transfer {'from':'a','to':'b','amount':2} info; 1 read null {'a':5,'b':5}", 'vacuous'],
    ['a write of unknown outcome that was read', '--isolation serializable', "0 txn [['w','x',1]] info; 1 txn [['r','x',null]] [['r','x',1]]", 'holds'],
  ])('%s (%s)', async (_name, flags, history, verdict) => {
    expect((await check(flags, history)).code).toBe(CODES[verdict]);
  });
});

const OVERWRITTEN = '0 write 1; 0 write 2; 1 read null 1';
const MISSED = "client 1's read → 1 (operation 4)";
const WRITE = "client 0's write 2 (operation 2)";

describe('the first line', () => {
  // prettier-ignore
  test.each<readonly [flags: string, history: string, first: string]>([
    ['--spec register', `${OVERWRITTEN}; 2 read null 1`, `${WRITE} was acknowledged and then lost: ${MISSED} missed it, and so did every later read`],
    ['--spec cas-register', `${OVERWRITTEN}; 2 cas [1,3]`, `${WRITE} was acknowledged and then lost: ${MISSED} missed it, and client 2's cas [1,3] (operation 6) was applied to a state without that update`],
    ['--spec cas-register', '0 write 1; 0 write 2; 1 cas [1,3]', `${WRITE} was acknowledged and then lost: client 1's cas [1,3] (operation 4) was applied to a state without that update`],
    ['--spec append-only-log', '0 append 1; 0 append 2; 0 append 3; 1 read null [1,2,3]; 1 read null [1,3,2]', "client 1's read → [1,3,2] (operation 8) is impossible: considering only 2 and 3, it returned [3,2], but after client 0's append 3 (operation 4) the state can only be [2,3], and no pending operation explains the result"],
    ['--isolation strict-serializable --initial 0', "0 txn [['inc','x',1]]; 1 txn [['inc','x',1]]; 2 txn [['r','x',null]] [['r','x',1]]", 'No order of the transactions explains why T5 read key x as 1.'],
    ['--spec register', OVERWRITTEN, `${MISSED} is stale: ${WRITE} had completed before it began`],
    ['--spec register', `${OVERWRITTEN}; 2 read null 1; 0 write 3; 2 read null 3`, `${MISSED} is stale: ${WRITE} had completed before it began; no later read shows that write, so it may be lost`],
    ['--spec register', `${OVERWRITTEN}; 2 read null 2`, `${MISSED} is stale: ${WRITE} had completed before it began`],
    ['--spec register', `${OVERWRITTEN}; 0 write 3; 2 read null 3`, `${MISSED} is stale: ${WRITE} had completed before it began`],
    ['--spec register', `${OVERWRITTEN}; 0 write 1; 2 read null 1`, `${MISSED} is stale: ${WRITE} had completed before it began`],
    ['--spec append-only-log', '0 append 1; 0 append 2; 1 read null [2]', "client 0's append 1 (operation 0) was acknowledged and then lost: client 1's read → [2] (operation 4) missed it, and client 0's append 2 (operation 2) was applied to a state without that update"],
    ['--workload set-full', '1 read null [2]; 0 add 2 fail', "client 1's read (operation 0) returned 2 before client 0's addition of 2 (operation 2) began."],
    ['--workload set-full', "0 add 5; 1 read null [5,'5']", `client 1's read (operation 2) returned "5", which no client added; client 0's addition of 5 (operation 0) differs only in its type.`],
    ['--isolation read-committed', "1 txn [['r','x',null]] [['r','x',0]]; 0 txn [['w','x',0]] fail", 'T1 (client 1) read key x as 0, although T3 (client 0, failed) wrote 0 to key x only later'],
    ['--workload stream', `${PUBLISHED}; 1 fetch {'after':1} [3]`, "client 0's publish of 2 (operation 2) was acknowledged, but client 1 skipped 2: it was reading from an earlier position, and client 1's fetch with after 1 (operation 6) returned the later item 3."],
  ])('%s: %s', async (flags, history, first) => {
    const [line = ''] = (await check(flags, history)).out.split('\n');
    expect(line.split(': ').slice(2).join(': ')).toBe(first);
  });

  test('shows a long list where the lost append is missing, and is not repeated as a warning', async () => {
    const elements = Array.from({ length: 30 }, (_, i) => i + 1);
    const appends = elements.map((element) => `0 txn [['append','x',${element}]]`).join('; ');
    const read = `1 txn [['r','x',null]] [['r','x',[${elements.filter((element) => element !== 17).join()}]]]`;
    const { out } = await check('--isolation strict-serializable', `${appends}; ${read}`);
    expect(out.split('\n')[0]).toMatch(/append of 17 to key x was acknowledged and then lost: .* 15, 16, 18, 19, /);
    expect(out).not.toContain('warning');
  });
});

test('the second line dates several anomalies by their last operations', async () => {
  const { out } = await check(
    '--workload queue',
    '0 enqueue 1; 0 enqueue 2; 1 drain null [1,2]; 1 dequeue null 1; 1 dequeue null 2',
  );
  expect(out.split('\n')[1]).toContain('2 occurrences, the first on line 8, the last on line 10');
});

describe('a level that allows the loss of a write', () => {
  const writes = "0 txn [['w','x',1]]; 0 txn [['w','x',2]]; 1 txn [['r','x',null]] [['r','x',1]]";

  test('warns if the last read misses it', async () => {
    const { code, out } = await check('--isolation read-committed', writes);
    expect(code).toBe(0);
    expect(out).toContain(
      "warning: Transaction T3's write of 2 to key x was acknowledged, but is missing from the last read of that key: T5 began later and read key x as 1.",
    );
  });

  test('does not warn of a row that a query returned twice', async () => {
    const { out } = await check(
      '--isolation read-committed',
      "0 txn [['w',1,5]]; 1 txn [['range',0,9]] [['range',0,9,[[1,5],[1,5]]]]",
    );
    expect(out).toContain('duplicate-rows');
    expect(out).not.toContain('warning');
  });

  test('does not warn if a later read returns it', async () => {
    const { out } = await check('--isolation read-committed', `${writes}; 2 txn [['r','x',null]] [['r','x',2]]`);
    expect(out).not.toContain('warning');
  });
});

test.each([
  ['--spec register', `${OVERWRITTEN}; 2 read null 1`, 'An acknowledged write was lost.'],
  [
    '--isolation serializable',
    "0 txn [['w','x',1]]; 1 txn [['r','x',null]]",
    'The write is lost, unless that read was stale.',
  ],
])('the page of %s reports a lost write', async (flags, history, text) => {
  const folder = temporaryFolder();
  await checkContent('h.jsonl', historyOf(history), ...flags.split(' '), '--out', folder);
  const [page] = readdirSync(folder);
  expect(readFileSync(join(folder, page!), 'utf8')).toContain(text);
});

describe('hints', () => {
  // prettier-ignore
  test.each<readonly [flags: string, history: string, hint: string | undefined]>([
    ['--spec register', '0 read null 0; 0 write 0; 1 read null 0', '--initial 0'],
    ['--spec cas-register', '0 cas [0,1]; 0 read null 1', '--initial 0'],
    ['--spec register', '0 read null null; 0 read null 7; 1 write 3', undefined],
    ['--spec register --independent', "0 read ['a',null] ['a',1]; 0 read ['b',null] ['b',2]", undefined],
    ['--spec cas-register', "0 write 1; 0 cas [1,2]; 0 read null '2'", '2 was written and "2" was read'],
    ['--spec set', "0 add 5; 0 read null ['5']", '5 was written and "5" was read'],
  ])('%s: %s', async (flags, history, hint) => {
    const { code, out } = await check(flags, history);
    expect(code).toBe(1);
    expect(/hint: (.*)/.exec(out)?.[1]).toEqual(hint && expect.stringContaining(hint));
  });
});
