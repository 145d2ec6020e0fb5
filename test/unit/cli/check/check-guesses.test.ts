// What a history leaves untested, or what only a guess would excuse, does not pass.
import { describe, expect, test } from 'vitest';
import { historyFrom, type OperationRecord } from '../../../../src/history/read.ts';
import { listAppend } from '../../../../src/workloads/catalogue/transactions.ts';
import { calls } from '../../../helpers/calls.ts';
import { HOLDS, REFUSED, testCases, UNKNOWN, VACUOUS, VIOLATED } from '../../../helpers/check-cases.ts';

/** One call, with further fields on its completion. */
function stamped(call: string, fields: object): OperationRecord[] {
  const [invoke, completion] = calls(call);
  return [invoke!, { ...completion!, ...fields }];
}

describe('each guarantee of a workload', () => {
  const payment = "{'idempotencyKey':'k','account':'a','amount':5}";
  const charge = `charge ${payment}`;
  const list = `1: list-charges final {'account':'a'} → [${payment}]`;
  const send = "send [['send','p',7]] → [['send','p',[0,7]]]";
  const polls = ["1: assign ['p']", "1: poll final [['poll']] → [['poll',{'p':[[0,7],[1,8]]}]]"];
  const sends = [send, "send [['send','p',8]] → [['send','p',[1,8]]]"];
  testCases([
    [
      'must be exercised',
      '--workload payments',
      calls(charge, list),
      VACUOUS,
      /exactly-once: vacuous[^]*idempotent-replies: vacuous/,
    ],
    ['is exercised by a retry', '--workload payments', calls(charge, charge, list), HOLDS, 'exactly-once: holds'],
    [
      'can be left out by name, and is then listed',
      '--workload payments --guarantee idempotent-replies',
      calls(charge, charge),
      HOLDS,
      'holds; not tested: exactly-once\n',
    ],
    ['has a known name', '--workload payments --guarantee exactly-onec', calls(charge), REFUSED, '"exactly-once"?'],
    ['does not include unused features', '--workload kafka', calls(...sends, ...polls), HOLDS, /^(?![^]*transactions)/],
  ]);
});

describe('final reads of transactions', () => {
  const appends = ["txn [['append','x',1]]", "txn [['append','x',2]]"];
  const read = (mark: string, value: string): string => `1: txn${mark} [['r','x',null]] → [['r','x',${value}]]`;
  const writes = ["txn [['w','x',1]]", "txn [['w','x',2]]"];
  const update = "txn [['r','x',null],['w','x',2]] → [['r','x',1],['w','x',2]]";
  const level = '--isolation serializable';
  testCases([
    ['lack an append', level, calls(...appends, read(' final', '[1]')), VIOLATED, /append of 2 to key x .* lost/],
    [
      'may be declared stale',
      `${level} --allow-stale-final-reads`,
      calls(...appends, read(' final', '[1]')),
      HOLDS,
      'holds',
    ],
    ['have every append', level, calls(...appends, read('', '[1]'), read(' final', '[1,2]')), HOLDS, 'holds'],
    ['are only those that are marked', level, calls(...appends, read('', '[1]')), HOLDS, 'warning: '],
    [
      'may lack an append that timed out',
      level,
      calls(appends[0]!, `2: ${appends[1]} times out`, read(' final', '[1]')),
      HOLDS,
      'holds',
    ],
    ['may lack a later append', level, calls(appends[0]!, read(' final', '[1]'), appends[1]!), HOLDS, 'holds'],
    ['find a register empty', '--isolation read-committed', calls(...writes, read(' final', 'null')), VIOLATED, 'lost'],
    ['may have either of two blind writes', level, calls(...writes, read(' final', '1')), HOLDS, 'holds'],
    ['lack an update of what they return', level, calls(writes[0]!, update, read(' final', '1')), VIOLATED, 'lost'],
    ['may follow a deletion', level, calls(writes[0]!, "txn [['delete','x']]", read(' final', 'null')), HOLDS, 'holds'],
    [
      'lack an append, although they fit their timestamp',
      `${level} --assume timestamps`,
      [
        ...stamped(appends[0]!, { commitTimestamp: 10 }),
        ...stamped(appends[1]!, { commitTimestamp: 20 }),
        ...stamped(read(' final', '[1]'), { readTimestamp: 15 }),
      ],
      VIOLATED,
      'lost',
    ],
  ]);
});

test('a store that need never catch up can say so', () => {
  const history = historyFrom(calls("txn [['append','x',1]]", "1: txn final [['r','x',null]] → [['r','x',[]]]"));
  const verdictWith = (allowStaleFinalReads: boolean) =>
    listAppend({ isolation: 'serializable', allowStaleFinalReads }).guarantees[0]!.check(history).verdict;
  expect([verdictWith(false), verdictWith(true)]).toEqual(['violated', 'holds']);
});

describe('the total of a bank', () => {
  const transfer = "transfer {'from':'a','to':'b','amount':3}";
  const short = "1: read → {'a':7,'b':10}";
  const right = "1: read → {'a':7,'b':13}";
  testCases([
    ['is not assumed', '--workload bank', calls(transfer, short, short), VACUOUS, 'add --total 17'],
    ['can be stated', '--workload bank --total 20', calls(transfer, short, short), VIOLATED, '17 instead of 20'],
    ['holds if stated', '--workload bank --total 20', calls(transfer, right), HOLDS, 'holds'],
    [
      'is that of an opening read',
      '--workload bank',
      calls("1: read → {'a':10,'b':10}", transfer, right),
      HOLDS,
      'holds',
    ],
    ['must not change, known or not', '--workload bank', calls(transfer, short, right), VIOLATED, 'wrong-total'],
  ]);
});

describe('external consistency', () => {
  const flags = '--isolation external-consistency --assume timestamps';
  const commit = stamped("txn [['w','x',1]]", { commitTimestamp: 20 });
  const miss = (f: string, mark = {}) => stamped(`1: ${f} [['r','x',null]]`, { readTimestamp: 15, ...mark });
  const seen = stamped("2: read ['x',null] → ['x',2]", { readTimestamp: 30 });
  testCases([
    ...['snapshot-read', 'stale-get', 'query'].map(
      (f) =>
        [`binds a read named ${f}`, flags, [...commit, ...miss(f)], VIOLATED, `if ${f} may read the past`] as const,
    ),
    ['exempts a read that is declared stale', flags, [...commit, ...miss('query', { strong: false })], HOLDS, 'holds'],
    [
      'allows for a write that timed out',
      flags,
      [...commit, ...calls("1: write ['x',2] times out"), ...seen],
      HOLDS,
      'holds',
    ],
    ...["put ['x',2]", "set {'key':'x','value':2}"].map(
      (call) =>
        [
          `asks what ${call} is`,
          flags,
          [...commit, ...calls(`1: ${call} times out`), ...seen],
          REFUSED,
          'may have written 2',
        ] as const,
    ),
    [
      'blames no unrelated operation',
      flags,
      [...commit, ...calls("1: put ['y',2] times out"), ...seen],
      VIOLATED,
      'nobody wrote',
    ],
  ]);
});

describe('an operation that only ever fails', () => {
  const refused = ['write 4', "cas [4,5] fails 'mismatch'", '1: read → 4'];
  const keyed = ["write ['x',4]", "cas ['x',[4,5]] fails 'mismatch'", "1: read ['x',null] → ['x',4]"];
  testCases([
    ['is not tested', '--spec cas-register', calls(...refused), VACUOUS, 'cas never succeeded'],
    [
      'is not tested by a timeout',
      '--spec cas-register',
      calls(...refused, '2: cas [4,6] times out'),
      VACUOUS,
      'cas never',
    ],
    ['is tested once it succeeds', '--spec cas-register', calls(...refused, 'cas [4,5]'), HOLDS, 'holds'],
    ['can be left out', '--spec cas-register --only read --only write', calls(...refused), HOLDS, 'holds'],
    ['is not tested among transactions', '--workload rw-register', calls(...keyed), VACUOUS, 'cas never succeeded'],
  ]);
});

describe('a duration', () => {
  const history = calls('write 1', 'write 2', '1: read → 1').map((entry, i) => ({ ...entry, time: i * 40 }));
  testCases([
    ['is not compared with times of a guessed unit', '--max-staleness 10ms', history, UNKNOWN, 'add --time-unit ms'],
    ['is compared with times of a stated unit', '--max-staleness 10ms --time-unit ms', history, VIOLATED, 'stale'],
  ]);
});
