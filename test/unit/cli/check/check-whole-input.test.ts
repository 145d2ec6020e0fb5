// Histories whose verdict depends on a field or an element that a check could overlook.
import { describe } from 'vitest';
import { calls, concurrently } from '../../../helpers/calls.ts';
import { HOLDS, REFUSED, testCases, VACUOUS, VIOLATED } from '../../../helpers/check-cases.ts';

describe('keys', () => {
  const sets = ['add @a 1', 'add @b 2', '1: read final @a → [1]'];
  const bank = (key: string): string[] => [
    `read @${key} → {'x':5,'y':0}`,
    `transfer @${key} {'from':'x','to':'y','amount':2}`,
  ];
  testCases([
    ['two correct sets', '--workload set', calls(...sets, '1: read final @b → [2]'), HOLDS, '2 keys'],
    ['an element in the wrong set', '--workload set', calls(...sets, '1: read final @b → [1,2]'), VIOLATED, 'Key b: '],
    [
      'a set without a final read is named',
      '--workload set',
      calls(...sets),
      VACUOUS,
      'key b: no final read followed 1 acknowledged element',
    ],
    [
      'two correct counters',
      '--workload counter',
      calls('add @a 1', 'add @b 2', 'read @a → 1', 'read @b → 2'),
      HOLDS,
      '2 keys',
    ],
    [
      'items from the wrong queue',
      '--workload queue',
      calls('enqueue @a 1', 'enqueue @b 2', 'drain @a → [2]', 'drain @b → [1]'),
      VIOLATED,
      'Key a: ',
    ],
    [
      'two correct topics',
      '--workload stream',
      calls('publish @a 1', 'publish @b 2', '1: fetch final @a → [1]', '1: fetch final @b → [2]'),
      HOLDS,
      '2 keys',
    ],
    [
      'two banks',
      '--workload bank',
      calls(...bank('a'), ...bank('b'), "read @a → {'x':3,'y':2}", "read @b → {'x':3,'y':2}"),
      HOLDS,
      '2 keys',
    ],
    [
      'a key on the invocation of a read alone',
      '--workload session-guarantees',
      calls('write @a 1', 'write @a 2', 'read @a → 1'),
      VIOLATED,
      'read-your-writes: violated',
    ],
    [
      'single operations among transactions',
      '--isolation strict-serializable',
      calls('write @a 1', 'read @a'),
      VIOLATED,
      'key a',
    ],
    [
      'a transaction with a key',
      '--isolation serializable',
      calls("txn @t [['w',1,1]]"),
      REFUSED,
      'field "key": unexpected key "t"',
    ],
    [
      'a read without a key among sets',
      '--workload set',
      calls('add @a 1', 'read → [1]'),
      REFUSED,
      'line 3, field "key": is missing',
    ],
    [
      'a read without a key among registers',
      '--spec register',
      calls('write @a 1', 'read → 1'),
      REFUSED,
      'line 3, field "key": is missing',
    ],
    [
      'a read that returns another key',
      '--spec register --independent',
      calls("write ['a',1]", "read ['a',null] → ['b',1]"),
      REFUSED,
      'the completion has the key "b", but its invocation has "a"',
    ],
  ]);
});

describe('values that a check would not read', () => {
  testCases([
    [
      'the argument of a read',
      '--workload set',
      calls('add 1', "read {'limit':1} → [1]"),
      REFUSED,
      'line 3, field "value"',
    ],
    [
      'the permits of a semaphore',
      '--spec semaphore',
      calls('acquire 2', '1: acquire 2'),
      REFUSED,
      'acquire takes no argument',
    ],
    [
      'a count instead of a boolean',
      '--spec set',
      calls('add 5 → 1', 'add 5 → 1'),
      REFUSED,
      'add returns true or false',
    ],
    ["Go's zero value is no argument", '--spec key-value', calls("put 'a'", "get '' → 'a'"), HOLDS, 'holds'],
    [
      'a lock that was not granted',
      '--spec mutex',
      calls('acquire', '1: acquire → false'),
      REFUSED,
      'If it was refused, record it as fail',
    ],
    [
      'the reply to a write',
      '--spec register',
      calls("write 1 → 'OK'", 'read → 1'),
      HOLDS,
      'every result of write is an acknowledgement',
    ],
    [
      'a single write whose completion has no value',
      '--isolation strict-serializable',
      calls("write ['x',1] → null", "read ['x',null]"),
      VIOLATED,
      'key x',
    ],
    [
      'an operation that is no transaction',
      '--isolation serializable',
      calls("txn [['w',1,1]]", 'truncate', "txn [['r',1,null]] → [['r',1,1]]"),
      HOLDS,
      'truncate is not a transaction',
    ],
    [
      'an excluded operation',
      '--workload set --only add --only read',
      calls('add 1', 'remove 1', 'read final → []'),
      VIOLATED,
      'the excluded operation remove changed nothing',
    ],
    [
      'a mark that is not a boolean',
      '--workload set',
      calls('add 1').map((one) => ({ ...one, 'final?': 'yes' })),
      REFUSED,
      'line 1, field "final?"',
    ],
    [
      'initial values of lists',
      '--isolation serializable --initial 0',
      calls("txn [['append',1,1]]"),
      REFUSED,
      'every list starts empty',
    ],
    [
      'initial values of lists, with timestamps',
      '--isolation serializable --assume timestamps --initial 0',
      calls("txn [['append',1,1]]"),
      REFUSED,
      'every list starts empty',
    ],
  ]);
});

describe('ranges', () => {
  const level = '--isolation serializable';
  const rows = "txn [['w',1,'a'],['w',2,'b'],['w',3,'c']]";
  const scan = (bounds: string, found: string, options: string): string =>
    `1: txn [['range',${bounds},null,${options}]] → [['range',${bounds},${found},${options}]]`;
  const insertion = (process: number): string => {
    const steps = (found: string): string => `[['range',['p',0],['p',9],${found}],['w',['p',${process}],1]]`;
    return `${process}: txn ${steps('null')} → ${steps('[]')}`;
  };
  testCases([
    [
      'a row that only --initial names',
      `${level} --initial {"1":0,"2":0,"3":0}`,
      calls("txn [['w',1,5]]", scan('1,4', '[[1,5],[2,0]]', 'null')),
      VIOLATED,
      'did not find key 3 in a range query, although its initial value was 0',
    ],
    [
      'such a row in a predicate',
      `${level} --initial {"7":3}`,
      calls("txn [['predicate',{'>':1}]] → [['predicate',{'>':1},[]]]"),
      VIOLATED,
      'did not find key',
    ],
    ['write skew on composite keys', level, concurrently(insertion(1), insertion(2)), VIOLATED, 'G2'],
    [
      'an initial key with a space',
      `${level} --initial {"[1,\\u00203]":0}`,
      calls("txn [['w',[1,2],5]]", scan('[1],[2]', '[[[1,2],5]]', 'null')),
      REFUSED,
      'write it as "[1,3]"',
    ],
    [
      'a number as a string',
      level,
      calls(rows, "txn [['w','5','e']]", scan('4,9', '[]', 'null')),
      REFUSED,
      'cannot contain the key "5"',
    ],
    [
      'a range returns its end',
      level,
      calls(rows, scan('2,3', "[[2,'b'],[3,'c']]", 'null')),
      HOLDS,
      'ranges include their upper bound',
    ],
    [
      'keys in the order of UTF-8',
      level,
      calls("txn [['w','\uff5e',1],['w','\u{10000}',2]]", scan('null,null', "[['\uff5e',1]]", '1')),
      HOLDS,
      'holds',
    ],
    ['a limit', level, calls(rows, scan('1,9', "[[1,'a'],[2,'b']]", '2')), HOLDS, 'holds'],
    ['a gap within the limit', level, calls(rows, scan('1,9', "[[1,'a'],[3,'c']]", '2')), VIOLATED, 'key 2'],
    [
      'more rows than the limit',
      level,
      calls(rows, scan('1,9', "[[1,'a'],[2,'b'],[3,'c']]", '2')),
      VIOLATED,
      /with the limit 2, which is one row too many/,
    ],
    ['a descending scan', level, calls(rows, scan('1,9', "[[3,'c']]", "{'limit':1,'reverse':true}")), HOLDS, 'holds'],
    ['bounds in descending order', level, calls(rows, scan('9,1', "[[3,'c']]", '1')), REFUSED, '"reverse": true'],
    [
      'bounds of another type than the keys',
      level,
      calls(rows, scan("'1','9'", '[]', 'null')),
      REFUSED,
      'cannot contain the key 1',
    ],
  ]);
});
