// A valid history for each workload and spec, in which every value matters: whatever is written is also read.
import type { SpecName } from '../../src/checkers/linearizability/specs/catalogue.ts';
import type { CheckOptions } from '../../src/cli/check/check-options.ts';
import type { OperationRecord } from '../../src/history/read.ts';
import type { WorkloadOptions } from '../../src/workloads/catalogue/catalogue.ts';
import { timed, calls } from './calls.ts';

export interface Sample {
  readonly options?: CheckOptions;
  readonly history: readonly OperationRecord[];
}

const sample = (...lines: readonly string[]): Sample => ({ history: calls(...lines) });

const register = sample('write 1', 'read → 1');
const casRegister = sample('write 1', 'cas [1,2]', 'read → 2');
const lock = sample("acquire 'a'", "release 'a'", "acquire 'b'", "release 'b'");
const permits = sample('acquire', 'release', 'acquire');
const counter = sample('add 2', 'read → 2', 'add 3', 'read final → 5', '1: read final → 5');
const uniqueIds = sample('generate → 1', 'generate → 2');

const replicated = sample(
  "write ['x',1]",
  "get ['x',null] → ['x',1]",
  "put ['y',2]",
  "1: read ['y',null] → ['y',2]",
  "1: read ['x',null] → ['x',1]",
  "1: cas ['x',[1,3]]",
  "2: read ['x',null] → ['x',3]",
  "2: read ['y',null] → ['y',2]",
  "2: delete ['y',null]",
  "2: read ['y',null] → ['y',null]",
  "2: write ['x',4]",
  "3: read ['x',null] → ['x',4]",
  "3: read ['y',null] → ['y',null]",
);

const transactions = (...lines: readonly string[]): Sample => ({
  options: { isolation: 'strict-serializable' },
  history: calls(...lines),
});

export const SPEC_SAMPLES: Readonly<Record<SpecName, Sample>> = {
  register,
  'cas-register': casRegister,
  'versioned-register': sample(
    "write [0,'a'] → [3,'a']",
    "read → [3,'a']",
    "cas [3,['a','b']] → [7,['a','b']]",
    "read → [7,'b']",
    'delete 7',
    'read → [0,null]',
  ),
  'object-store': sample(
    "write [0,'a'] → ['e1','a']",
    "read → ['e1','a']",
    "write ['e1','b'] → ['e2','b']",
    "read → ['e2','b']",
    "delete 'e2'",
    'read → [0,null]',
  ),
  'versioned-key-value': sample(
    "put-if-version [0,'a'] → 1",
    "get → [1,'a']",
    "put-if-version [1,'b'] → [2,'b']",
    "get → [2,'b']",
  ),
  'multi-register': sample(
    "txn [['w','x',1],['w','y',2]]",
    "txn [['r','x',null],['r','y',null]] → [['r','x',1],['r','y',2]]",
  ),
  'key-value': sample("put 'a'", "append 'b'", "get → 'ab'", 'delete', 'get'),
  mutex: permits,
  'owner-mutex': lock,
  semaphore: permits,
  'fenced-lease': sample('acquire → 1', 'use 1', 'release 1', 'acquire → 2', 'use 2'),
  'fifo-queue': sample('enqueue 1', 'enqueue 2', 'dequeue → 1', 'drain → [2]', 'dequeue'),
  stack: sample('push 1', 'push 2', 'pop → 2', 'pop → 1', 'pop'),
  'priority-queue': sample('insert [2,5]', 'insert 1', 'delete-min → 1', 'delete-min → [2,5]'),
  bag: sample('add 1', 'take → 1', 'take'),
  set: sample('add 1 → true', 'contains 1 → true', 'read → [1]', 'remove 1 → true', 'read → []'),
  counter,
  'unique-ids': uniqueIds,
  'append-only-log': sample('append 1', 'append 2', 'read → [1,2]'),
};

const FINAL_PHASE: OperationRecord = { process: 'nemesis', type: 'info', f: 'final' };
const TOO_HIGH = calls('add 2', 'read final → 3');
const STALE = calls("write ['x',1]", "write ['x',2]", "read ['x',null] → ['x',1]");
const LOST_WRITE = calls("txn [['w','x',1]]", "txn [['r','x',null]]");

/** Each letter is a step of that holder, a second after the previous one. */
const stepsOf = (holders: string): Sample['history'] =>
  holders.split('').map((value, i) => ({ process: 'lib', type: 'info', f: 'effect:held', value, time: i * 1e9 }));

interface WorkloadSample extends Sample {
  /** Histories that violate the workload. */
  readonly violations: readonly [Sample['history'], ...Sample['history'][]];
}

export const WORKLOAD_SAMPLES: Readonly<Record<string, WorkloadSample>> = {
  register: { ...register, violations: [calls('write 1', 'read')] },
  'cas-register': { ...casRegister, violations: [calls('write 1', 'cas [2,3]', 'read → 3')] },
  'lin-kv': {
    history: calls("write ['x',1]", "cas ['x',[1,2]]", "read ['x',null] → ['x',2]"),
    violations: [
      STALE,
      // The key has the expected value, so its precondition cannot fail.
      calls('write [1,3]', "cas [1,[3,4]] fails 'precondition-failed'", 'cas [1,[3,5]]', 'read [1,null] → [1,5]'),
      calls('write [1,3]', "cas [1,[3,4]] fails 'precondition-failed'"),
      calls('write [1,3]', 'cas [1,[3,4]] fails 20'),
    ],
  },
  lock: { ...lock, violations: [calls("acquire 'a'", "1: acquire 'b'")] },
  'leased-lock': {
    history: timed(calls("acquire 'a' → 1", "release 'a'", "1: acquire 'b' → 2", "1: renew 'b'")),
    options: { ttl: '1s' },
    violations: [timed(calls("acquire 'a' → 1", "1: acquire 'b' → 2"))],
  },
  monotonic: { history: calls('generate → 1', 'generate → 2'), violations: [calls('generate → 2', 'generate → 1')] },
  set: {
    history: calls('add 1', 'read → [1]', 'broadcast 2', 'read final → [1,2]'),
    violations: [calls('add 1', 'add 2', 'read final → [1]'), calls('add @a 1', 'add @b 2', 'read final @a → [2]')],
  },
  broadcast: {
    history: calls('broadcast 1', 'read → [1]', 'broadcast 2', 'read final → [1,2]'),
    violations: [calls('broadcast 1', 'broadcast 2', 'read final → [1]')],
  },
  counter: { ...counter, violations: [TOO_HIGH, calls('add 2', 'read → 0', 'read final → 2')] },
  'g-counter': { ...counter, violations: [TOO_HIGH] },
  'pn-counter': { ...counter, violations: [calls('add 2', 'add -1', 'read final → 2')] },
  convergence: {
    history: calls("insert {'text':'a'}", "read → 'a'", "read final → {'text':['a']}", "1: get final → {'text':['a']}"),
    violations: [calls('write 1', "read final → 'a'", "1: read final → 'b'")],
  },
  echo: { history: calls("echo 'a'", "echo 'b'"), violations: [calls("echo 'a' → 'b'")] },
  'unique-ids': { ...uniqueIds, violations: [calls('generate → 1', 'generate → 1')] },
  queue: {
    options: { atLeastOnce: true },
    history: calls(
      'enqueue 1',
      'enqueue 2',
      'dequeue → [1,2]',
      'ack 1',
      'nack [2]',
      'dequeue → 2',
      'ack [2]',
      'enqueue 3',
      'drain final → [3]',
    ),
    violations: [calls('enqueue 1', 'enqueue 2', 'drain final → [1]')],
  },
  stream: {
    history: calls(
      'publish 1',
      'publish 2',
      '1: fetch → [1]',
      "1: fetch {'after':1} → [2]",
      "2: fetch final {'from':'start'} → [1,2]",
      '2: fetch final → []',
    ),
    violations: [calls('publish 1', 'publish 2', '1: fetch → [2,1]')],
  },
  kafka: {
    history: calls(
      "assign ['p']",
      "send [['send','p',1]] → [['send','p',[0,1]]]",
      "txn [['send','p',2]] → [['send','p',[1,2]]]",
      "poll final [['poll']] → [['poll',{'p':[[0,1],[1,2]]}]]",
    ),
    violations: [
      calls("send [['send','p',1]] → [['send','p',[0,1]]]", "send [['send','p',2]] → [['send','p',[0,2]]]"),
      // The server lists a committed offset although no consumer has polled.
      calls(
        "send [['send','p',1]] → [['send','p',[0,1]]]",
        "send [['send','p',2]] → [['send','p',[1,2]]]",
        "assign ['p']",
      ).map((entry) => (entry.f === 'assign' && entry.type === 'ok' ? { ...entry, committed: { p: 1 } } : entry)),
    ],
  },
  payments: {
    history: calls(
      ...Array<string>(2).fill("charge {'idempotencyKey':'k','account':'a','amount':5} → {'id':1}"),
      "list-charges final {'account':'a'} → [{'idempotencyKey':'k','account':'a','amount':5}]",
    ),
    violations: [
      calls(
        "charge {'idempotencyKey':'k','account':'a','amount':5} → {'id':1}",
        "list-charges final {'account':'a'} → []",
      ),
    ],
  },
  limit: {
    history: calls(...Array<string>(2).fill("take {'key':'k','id':1}"), "take {'key':'k','id':2} times out"),
    violations: [calls("take {'key':'k','id':1}", "take {'key':'k','id':2}")],
  },
  'list-append': {
    ...transactions("txn [['append','x',1],['append','x',2]]", "txn [['r','x',null]] → [['r','x',[1,2]]]"),
    violations: [calls("txn [['append','x',1]]", "txn [['r','x',null]] → [['r','x',[]]]")],
  },
  'rw-register': {
    ...transactions(
      "txn [['w','x',1]]",
      "txn [['r','x',null]] → [['r','x',1]]",
      "write ['x',2]",
      "cas ['x',[2,3]]",
      "read ['x',null] → ['x',3]",
    ),
    violations: [LOST_WRITE],
  },
  'key-value': {
    ...transactions(
      "txn [['w',1,5],['w',2,6],['w',4,8]]",
      "txn [['r',1,null],['r',2,null],['r',4,null]] → [['r',1,5],['r',2,6],['r',4,8]]",
      "txn [['inc',1,2],['cas',2,6,9],['delete',4],['not',1,5]]",
      'inc [1,1]',
      "txn [['range',1,5,null,3]] → [['range',1,5,[[1,8],[2,9]],3]]",
      "txn [['range',1,5,null,{'limit':1,'reverse':true}]] → [['range',1,5,[[2,9]],{'limit':1,'reverse':true}]]",
      "txn [['predicate',{'>':8},null]] → [['predicate',{'>':8},[[2,9]]]]",
      'delete [2,null]',
      'read [2,null]',
    ),
    violations: [calls("txn [['w','x',1]]", "txn [['delete','x']]", "txn [['r','x',null]] → [['r','x',1]]")],
  },
  bank: {
    history: calls("read → {'a':5,'b':5}", "transfer {'from':'a','to':'b','amount':2}", "balances → {'a':3,'b':7}"),
    violations: [calls("read → {'a':5,'b':5}", "transfer {'from':'a','to':'b','amount':2}", "read → {'a':5,'b':7}")],
  },
  'long-fork': {
    history: calls(
      "txn [['w',0,1]]",
      "txn [['r',0,null],['r',1,null]] → [['r',0,1],['r',1,null]]",
      "txn [['r',0,null],['r',1,null]] → [['r',0,1],['r',1,null]]",
      "txn [['w',1,1]]",
      "txn [['r',1,null]] → [['r',1,1]]",
    ),
    violations: [
      calls(
        "txn [['w',0,1]]",
        "txn [['w',1,1]]",
        "txn [['r',0,null],['r',1,null]] → [['r',0,1],['r',1,null]]",
        "txn [['r',0,null],['r',1,null]] → [['r',0,null],['r',1,1]]",
      ),
    ],
  },
  'causal-reverse': {
    history: calls('write 1', 'write 2', 'read → [1,2]'),
    violations: [calls('write 1', 'write 2', 'read → [2]')],
  },
  sequential: {
    history: calls('write 1', "read 1 → [1,[null,'1_1','1_0']]"),
    violations: [calls('write 1', "read 1 → [1,['1_2',null,'1_0']]"), calls("read 1 → [1,['1_1','1_0']]")],
  },
  g2: {
    history: calls('insert [0,[1,null]]', "insert [0,[null,2]] fails 'exists'"),
    violations: [calls('insert [0,[1,null]]', 'insert [0,[null,2]]')],
  },
  'bounded-staleness': { ...replicated, options: { maxStaleness: '0' }, violations: [STALE] },
  'session-guarantees': { ...replicated, violations: [STALE] },
  'read-your-writes': { ...replicated, violations: [STALE] },
  'monotonic-reads': {
    history: [...replicated.history, ...calls("1: read ['x',null] → ['x',4]")],
    violations: [
      calls("write ['x',1]", "write ['x',2]", "1: read ['x',null] → ['x',2]", "1: read ['x',null] → ['x',1]"),
    ],
  },
  'monotonic-writes': {
    ...replicated,
    violations: [calls("write ['x',1]", "write ['y',2]", "1: read ['y',null] → ['y',2]", "1: read ['x',null]")],
  },
  'writes-follow-reads': {
    ...replicated,
    violations: [
      calls(
        "write ['x',1]",
        "1: read ['x',null] → ['x',1]",
        "1: write ['y',2]",
        "2: read ['y',null] → ['y',2]",
        "2: read ['x',null]",
      ),
    ],
  },
  semaphore: { history: stepsOf('aaaabbbb'), violations: [stepsOf('ababababab')] },
  'health-check': {
    history: [...calls("check fails 'down'"), FINAL_PHASE, ...calls('check')],
    violations: [[FINAL_PHASE, ...calls(...Array<string>(12).fill("check fails 'down'"))]],
  },
};

/** The options without which a workload is refused, and the same as flags. */
export const REQUIRED_OPTIONS: Readonly<Record<string, readonly [WorkloadOptions, readonly string[]]>> = {
  'bounded-staleness': [{ maxStaleness: { versions: 0 } }, ['--max-staleness', '0']],
  'leased-lock': [{ ttlMillis: 1_000 }, ['--ttl', '1s']],
};
