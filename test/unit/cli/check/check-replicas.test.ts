import { describe } from 'vitest';
import { calls, concurrently } from '../../../helpers/calls.ts';
import { type Case, HOLDS, REFUSED, testCases, UNKNOWN, VACUOUS, VIOLATED } from '../../../helpers/check-cases.ts';

describe('convergence', () => {
  const edits = ["insert {'at':0,'text':'a'}", '1: remove 3'];
  const finals = (a: string, b: string): string[] => [`read final → ${a}`, `1: read final → ${b}`];
  const convergence = '--workload convergence --conflicts unknown';
  const additions = ['add 1', '3: add 2 times out'];
  const timed = calls('write 1', 'read → 0', '1: read → 1', '2: read → 1').map((one, i) => ({ ...one, time: i * 1e9 }));
  testCases([
    ['replicas of a text differ', convergence, calls(...edits, ...finals("'ab'", "'ba'")), VIOLATED, 'diverged-reads'],
    [
      'replicas of a document agree',
      convergence,
      calls(...edits, ...finals("{'a':1,'b':2}", "{'b':2,'a':1}")),
      HOLDS,
      'these operations are updates: insert, remove',
    ],
    [
      'lists differ in their order',
      convergence,
      calls(...edits, ...finals('[1,2]', '[2,1]')),
      VIOLATED,
      'use --unordered',
    ],
    ['sets do not', `${convergence} --unordered`, calls(...edits, ...finals('[1,2]', '[2,1]')), HOLDS, 'holds'],
    [
      'an earlier round differs',
      convergence,
      calls(...edits, ...finals('1', '2'), ...edits, ...finals('3', '3')),
      VIOLATED,
      'returned 2',
    ],
    ['reads without marks', convergence, calls(...edits, 'read → 1', '1: read → 2'), UNKNOWN, '--last-reads-final'],
    ['reads after a time', `${convergence} --settle 2s --time-unit ns`, timed, HOLDS, '2 final reads'],
    [
      'sets in a document',
      `${convergence} --unordered`,
      calls(...edits, ...finals("{'s':[1,2]}", "{'s':[2,1]}")),
      HOLDS,
      'holds',
    ],
    [
      'pairs in a set',
      `${convergence} --unordered`,
      calls(...edits, ...finals('[[1,2]]', '[[2,1]]')),
      VIOLATED,
      'returned [[2,1]]',
    ],
    [
      'long texts differ late',
      convergence,
      calls(...edits, ...finals(`{'t':['${'a'.repeat(90)}x']}`, `{'t':['${'a'.repeat(90)}y']}`)),
      VIOLATED,
      /at \.t\[0\], character 90: .*"…a{12}x".*"…a{12}y"/,
    ],
    [
      'only an earlier round agrees',
      convergence,
      calls(...edits, ...finals('1', '1'), ...edits, 'read final → 2'),
      VACUOUS,
      'after its last update',
    ],
    [
      'one client reads twice',
      convergence,
      calls(...edits, 'read final → 1', 'read final → 1'),
      VACUOUS,
      'by different processes',
    ],
    [
      'a final read fails',
      convergence,
      calls(...edits, ...finals('1', '1'), "2: read final fails 'gone'"),
      VACUOUS,
      'no final read succeeded at 1 replica',
    ],
    ['one final read', convergence, calls(...edits, 'read final → 1'), VACUOUS, 'no key had two final reads'],
    [
      'nothing was written',
      convergence,
      calls('write 1 times out', '1: read final', '2: read final'),
      VACUOUS,
      'no update succeeded',
    ],
    ['reads with another name', convergence, calls(...edits, 'fetch → 1'), VACUOUS, '--rename NAME=read'],
    ...['counter', 'g-counter', 'pn-counter'].map((name): Case => [
      `final reads of a ${name} differ`,
      `--workload ${name}`,
      calls(...additions, ...finals('3', '1')),
      VIOLATED,
      'The counter did not converge',
    ]),
    [
      'an addition between final reads',
      '--workload g-counter',
      calls('add 1', 'read final → 1', 'add 2', 'read final → 3'),
      HOLDS,
      '2 reads',
    ],
  ]);
});

describe('every final read counts', () => {
  const convergence = '--workload convergence';
  const at = (node: string, line: string) => calls(line).map((one) => (one.type === 'ok' ? { ...one, node } : one));
  const writes = calls('write 1', 'write 2');
  const reading = (f: string, process: number, value: string): string =>
    `${process}: ${f} final [['r','k',null]] → [['r','k',${value}]]`;
  testCases([
    [
      'one process reads three nodes',
      `${convergence} --last-reads-final`,
      [...writes, ...at('a', 'read → 1'), ...at('b', 'read → 2'), ...at('c', 'read → 1')],
      VIOLATED,
      'diverged-reads',
    ],
    [
      'a node catches up',
      convergence,
      [...writes, ...at('a', 'read → 1'), ...at('b', 'read → 2'), ...at('a', 'read → 2')],
      HOLDS,
      '2 final reads',
    ],
    [
      'transactions differ',
      convergence,
      calls("txn [['append','k',1]]", reading('txn', 0, '[1]'), reading('txn', 1, '[]')),
      VIOLATED,
      'Key k did not converge',
    ],
    [
      'transactions of any name agree',
      convergence,
      calls("update [['w','k',1]]", reading('query', 0, '1'), reading('query', 1, '1')),
      HOLDS,
      'converged-values: holds',
    ],
    [
      'a transaction changes the whole value',
      `${convergence} --conflicts unknown`,
      calls('read final → 1', "txn [['r','j',1],['w','k',2]]", '1: read final → 2', 'read final → 2'),
      HOLDS,
      'convergence: holds',
    ],
  ]);
});

describe('converged values', () => {
  const convergence = '--workload convergence';
  const ending = (value: string, ...updates: string[]) =>
    calls(...updates, `read final → ${value}`, `1: read final → ${value}`);
  testCases([
    ['nothing is stored', convergence, ending('null', 'write 1'), VIOLATED, 'lost-write'],
    [
      'nothing is stored, but a deletion explains it',
      convergence,
      ending('null', 'write 1', 'delete'),
      VACUOUS,
      'every read was empty',
    ],
    ['nobody wrote the value', convergence, ending('2', 'write 1'), VIOLATED, 'unwritten-value'],
    ['a set loses an element', convergence, ending('[1]', 'add 1', 'add 2'), VIOLATED, 'lost-write'],
    ['a right value is read only once', convergence, calls('write 1', 'read final → 1'), VACUOUS, 'two final reads'],
    ['a text, or a wrong number', convergence, ending("'12'", 'write 1', 'write 2'), UNKNOWN, 'rule with --conflicts'],
    [
      'writes edit a text',
      `${convergence} --conflicts unknown`,
      ending("'12'", 'write 1', 'write 2'),
      HOLDS,
      'convergence: holds',
    ],
    ['writes edit a list', convergence, ending('[1,2]', 'write 1', 'write 2'), HOLDS, 'converged-values: holds'],
    [
      'one key is odd, and another is lost',
      convergence,
      calls(
        'write @x 1',
        'write @y 2',
        ...['0', '1'].flatMap((p) => [`${p}: read final @x → true`, `${p}: read final @y`]),
      ),
      VIOLATED,
      'lost-write: Key y',
    ],
    ['one odd read of a set', convergence, ending('[1]', 'add 1', 'add 2', "read → 'busy'"), VIOLATED, 'lost-write'],
    ['a set of objects', convergence, ending("[{'id':1}]", "add {'id':1}"), HOLDS, 'convergence: holds'],
    [
      'an object is lost, or replaced',
      convergence,
      ending("[{'id':1,'n':2}]", "add {'id':1,'n':1}", "add {'id':1,'n':2}"),
      UNKNOWN,
      'rule with --conflicts',
    ],
    [
      'an inferred set has no order',
      convergence,
      calls('add 1', 'add 2', 'read final → [1,2]', '1: read final → [2,1]'),
      HOLDS,
      'the rule for conflicts is add-or-remove-wins',
    ],
    [
      'a repeated element is a difference',
      convergence,
      calls('add 1', 'read final → [1,1]', '1: read final → [1]'),
      VIOLATED,
      'diverged-reads',
    ],
    [
      'a list has one',
      convergence,
      calls("txn [['append','k',1],['append','k',2]]", "txn final [['r','k',[1,2]]]", "1: txn final [['r','k',[2,1]]]"),
      VIOLATED,
      'diverged-reads',
    ],
    [
      'keys are not split',
      `${convergence} --conflicts siblings`,
      ending("['k',[3]]", "put ['k',3]"),
      REFUSED,
      'Use --independent',
    ],
    [
      'siblings are pairs',
      `${convergence} --conflicts siblings`,
      ending('[[1,2],[1,3]]', 'put [1,2]', 'put [1,3]'),
      HOLDS,
      'converged-values: holds',
    ],
    [
      'a cas is refused, but ok',
      convergence,
      ending('1', 'write 1', 'cas [7,9] → false'),
      REFUSED,
      'record it as fail',
    ],
    ['a list keeps its brackets', convergence, ending('[2]', 'add 1', 'add 2'), VIOLATED, 'returned [2]'],
    ['an earlier read', convergence, ending('1', 'read → 5', 'write 1'), VIOLATED, 'state it with --initial'],
    ['additions go to a counter', convergence, ending('3', 'add 1', 'add 2'), HOLDS, 'converged-values: holds'],
    ['puts edit a map', convergence, ending("{'a':1}", "put {'key':'a','value':1}"), HOLDS, 'converged-values: holds'],
    [
      'writes are summed',
      `${convergence} --conflicts unknown`,
      ending('3', 'write 1', 'write 2'),
      HOLDS,
      'convergence: holds',
    ],
    ['the last write stays', convergence, ending('2', 'write 1', 'write 2'), HOLDS, 'converged-values: holds'],
    [
      'the first write stays',
      convergence,
      ending('1', 'write 1', 'write 2'),
      UNKNOWN,
      /--clock-error 0.*--timestamps arbitrary/,
    ],
    [
      'any write may win',
      `${convergence} --timestamps arbitrary`,
      ending('1', 'write 1', 'write 2'),
      HOLDS,
      'converged-values: holds',
    ],
    [
      'a counter ignores a write',
      `${convergence} --timestamps logical`,
      ending('1', 'write 1', 'write 2'),
      VIOLATED,
      'replaced-value',
    ],
    [
      'an attempt is applied late',
      `${convergence} --clock-error 0`,
      ending('1', '2: write 1 times out', 'write 1', 'write 2'),
      HOLDS,
      'converged-values: holds',
    ],
    ['a removal loses a race', convergence, ending('[1]', 'add 1', '1: remove 1'), UNKNOWN, 'Under remove-wins'],
    ['an addition loses one', convergence, ending('[2]', '1: remove 1', 'add 1', 'add 2'), UNKNOWN, 'Under add-wins'],
    ['no rule for sets objects', convergence, ending('[2]', 'add 1', 'add 2', '1: remove 1'), HOLDS, 'holds'],
    ['a write is called set', convergence, ending('999', 'set 1', 'set 2'), VIOLATED, 'unwritten-value'],
    ['insertions are all lost', convergence, ending('[]', 'insert 1', 'insert 2'), VIOLATED, 'lost-write'],
    ['insertions are all kept', convergence, ending('[2,1]', 'insert 1', 'insert 2'), HOLDS, 'converged-values: holds'],
    ['an update of any name is lost', convergence, ending('[1]', 'tag 1', 'tag 2'), UNKNOWN, '--conflicts unknown'],
    [
      'one of two equal updates is lost',
      convergence,
      ending('[1]', 'push 1', 'push 1'),
      UNKNOWN,
      'does not show the effect',
    ],
    ['an update is applied twice', convergence, ending('[1,1]', 'push 1'), UNKNOWN, 'no update accounts for 1'],
    [
      'an earlier read has a stranger',
      convergence,
      ending('[1]', 'tag 1', 'read → [9]'),
      UNKNOWN,
      'no update accounts for 9',
    ],
    [
      'an update that timed out is missing',
      convergence,
      ending('[1]', 'tag 1', '2: tag 2 times out'),
      HOLDS,
      'converged-values: holds',
    ],
    ['a removal seems to add', convergence, ending('[1,2]', 'tag 1', 'untag 2'), UNKNOWN, 'may undo another'],
    ['a counter loses an addition', convergence, ending('2', 'add 1', 'add 2'), UNKNOWN, '--conflicts unknown'],
    [
      'a text has every insertion',
      convergence,
      ending("'ba'", "insert {'at':0,'text':'a'}", "insert {'at':0,'text':'b'}"),
      HOLDS,
      'converged-values: holds',
    ],
    ['a wrapped value is kept', convergence, ending("{'value':1}", 'write 1'), HOLDS, 'converged-values: holds'],
    [
      'a wrapped value is lost',
      convergence,
      calls(
        'write @x 1',
        'write @y 2',
        ...['0', '1'].flatMap((p) => [`${p}: read final @x → {'value':1}`, `${p}: read final @y → {'value':null}`]),
      ),
      VIOLATED,
      'lost-write: Key y',
    ],
    [
      'the last object stays',
      convergence,
      ending("{'n':2}", "put {'n':1}", "put {'n':2}"),
      HOLDS,
      'converged-values: holds',
    ],
    [
      'the first object stays',
      convergence,
      ending("{'n':1}", "put {'n':1}", "put {'n':2}"),
      UNKNOWN,
      '--clock-error 0',
    ],
    [
      'clocks are exact',
      `${convergence} --conflicts last-writer-wins --clock-error 0`,
      ending('1', 'write 1', 'write 2'),
      VIOLATED,
      'replaced-value',
    ],
    [
      'a cache misses',
      `${convergence} --conflicts cache`,
      [...ending('1', 'write 1'), ...calls('2: read final')],
      HOLDS,
      'converged-values: holds',
    ],
    [
      'elements may return',
      `${convergence} --conflicts add-wins --allow-resurrection`,
      ending('[1]', 'add 1', 'remove 1'),
      HOLDS,
      'converged-values: holds',
    ],
    [
      'a rule has no such update',
      `${convergence} --conflicts add-wins`,
      ending('1', 'write 1'),
      REFUSED,
      /unknown operation "write".*--rename or --only/,
    ],
    ['an initial value needs a rule', `${convergence} --initial 0`, ending('1', 'write 1'), REFUSED, 'use --conflicts'],
  ]);
});

describe('values that nobody wrote', () => {
  const later = ['write 3', 'read → 3'];
  testCases([
    [
      'a failed write within the staleness bound',
      '--max-staleness 1',
      calls('write 1', "write 2 fails 'aborted'", '1: read → 2', ...later),
      VIOLATED,
      'failed-value',
    ],
    ['an invented value', '--max-staleness 0', calls('read → 7', ...later), VIOLATED, 'set it with --initial'],
    [
      'an initial value is missing',
      '--max-staleness 0 --initial 7',
      calls('read', ...later),
      VIOLATED,
      'no client had deleted it',
    ],
    ['an initial value', '--max-staleness 0 --initial 7', calls('read → 7', ...later), HOLDS, 'holds'],
    [
      'an invented value in a session',
      '--workload session-guarantees',
      calls('1: read → 7', ...later),
      VIOLATED,
      'phantom-value',
    ],
    [
      'written values alone do not test the bound',
      '--max-staleness 5',
      calls(...later),
      VACUOUS,
      'no other guarantee was tested',
    ],
  ]);
});

describe('messages and payments', () => {
  const published = calls('publish 1', 'publish 2', 'publish 3');
  const charge = "charge {'idempotencyKey':'k','account':'a','amount':5} → {'id':1}";
  const listed = "[{'idempotencyKey':'k','account':'a','amount':5}]";
  const list = (process: number, mark: string, found: string): string =>
    `${process}: list-charges${mark} {'account':'a'} → ${found}`;
  testCases([
    [
      'a declined charge is listed',
      '--workload payments',
      calls(
        charge.replace(/→.*/, "fails {'code':'card_declined'}"),
        charge.replace(/→.*/, 'times out'),
        list(1, ' final', listed),
      ),
      VIOLATED,
      'failed',
    ],
    [
      'a watch goes backwards',
      '--workload stream',
      [...published, ...calls('2: fetch → [1]', "1: fetch {'after':3} → [2]")],
      VIOLATED,
      'reordered',
    ],
    [
      'an item is lost across a resumption',
      '--workload stream',
      [
        ...concurrently('publish 1', '3: publish 2'),
        ...calls('publish 3', '1: fetch → [2]', "1: fetch {'after':2} → [3]"),
      ],
      VIOLATED,
      /lost: .* 1 is missing before 3/,
    ],
    [
      'a stream redelivers',
      '--workload stream --at-least-once',
      [...published, ...calls('1: fetch → [1,2]', '1: fetch → [2,3]')],
      HOLDS,
      '1 duplicate',
    ],
    [
      'a batch of items',
      '--workload queue --at-least-once',
      calls('enqueue 1', 'enqueue 2', '1: dequeue → [1,2]', '1: dequeue → []'),
      HOLDS,
      '2 dequeued',
    ],
    [
      'a final read lacks a charge',
      '--workload payments',
      calls(charge, list(1, ' final', '[]'), list(2, ' final', listed)),
      VIOLATED,
      'lost',
    ],
    [
      'a later read without a mark lags',
      '--workload payments --guarantee exactly-once',
      calls(charge, charge, list(1, ' final', listed), list(2, '', '[]')),
      HOLDS,
      'exactly-once: holds',
    ],
  ]);
});

describe('recovery', () => {
  const fault = ['start-partition', 'stop-partition'].map((f) => ({ process: 'nemesis', type: 'info', f }) as const);
  const rounds = Array.from({ length: 5 }, () => calls('write 1', '1: write 2 times out')).flat();
  const history = [...fault, ...rounds].map((one, i) => ({ time: i * 5e8, ...one }));
  testCases([
    [
      'one client times out for good',
      '--max-recovery 5s --time-unit ns',
      history,
      VIOLATED,
      'no operation by client 1 succeeded',
    ],
  ]);
});
