import { expect, test } from 'vitest';
import type { Invocation } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';
import { observedSentence } from '../../../src/text/observed-sentence.ts';
import { operationNoun, operationSentence } from '../../../src/text/operation-sentence.ts';
import { keysOf, operationText } from '../../../src/text/operation-text.ts';

function invocation(f: string, asked: unknown, outcome: 'ok' | 'fail' | 'info', result: unknown = asked): Invocation {
  const line = (index: number, type: Operation['type'], value: unknown): Operation => {
    return { index, time: index, process: 0, type, f, value };
  };
  return { invoke: line(0, 'invoke', asked), completion: line(1, outcome, result), outcome };
}

test.each<[string, Invocation]>([
  ['read 3', invocation('read', [3, null], 'fail')],
  ['read 3 → 17', invocation('read', [3, null], 'ok', [3, 17])],
  ['read 3 → nil', invocation('read', [3, null], 'ok')],
  ['write 3 = 17', invocation('write', [3, 17], 'info')],
  ['cas 3 1 → 2', invocation('cas', [3, [1, 2]], 'ok')],
  ['put "k" = 5', invocation('put', ['k', 5], 'ok')],
  ['get "k" → [5 6]', invocation('get', ['k', null], 'ok', ['k', [5, 6]])],
  ['add "milk" to "c1"', invocation('add', { cart: 'c1', item: 'milk' }, 'ok')],
  ['remove "milk" from "c1"', invocation('remove', { cart: 'c1', item: 'milk' }, 'ok')],
  ['cart "c1" → ["milk"]', invocation('cart', { cart: 'c1', items: null }, 'ok', { cart: 'c1', items: ['milk'] })],
  ['cart "c1"', invocation('cart', { cart: 'c1', items: null }, 'info')],
  ['transfer 5 from 1 to 2', invocation('transfer', { from: 1, to: 2, amount: 5 }, 'fail')],
  ['balances → x 10', invocation('balances', { x: null }, 'ok', { x: 10 })],
  ['balances', invocation('balances', { x: null }, 'info')],
  ['join n6', invocation('join', { server: 'n6' }, 'ok')],
  ['trip t1 → status ended', invocation('trip', { trip: 't1', status: null }, 'ok', { trip: 't1', status: 'ended' })],
  ['read → []', invocation('read', null, 'ok', [])],
])('%s', (expected, given) => {
  expect(operationText(given)).toBe(expected);
});

test('a transaction is its micro-operations, with what they read', () => {
  const asked = [
    ['r', 1, null],
    ['append', 2, 7],
    ['w', 3, 8],
  ];
  const result = [['r', 1, [5, 6]], ...asked.slice(1)];
  expect(operationText(invocation('txn', asked, 'ok', result))).toBe('r 1 → [5 6], append 2 7, w 3 = 8');
  expect(operationText(invocation('txn', asked, 'ok'))).toBe('r 1 → nil, append 2 7, w 3 = 8');
  expect(operationText(invocation('txn', asked, 'info'))).toBe('r 1, append 2 7, w 3 = 8');
});

test('an operation without a completion is what was asked for', () => {
  const { invoke } = invocation('write', [3, 17], 'info');
  expect(operationText({ invoke, completion: undefined, outcome: 'info' })).toBe('write 3 = 17');
});

const sampleLine = (f: string, value: unknown, type: Operation['type'], process: number | string = 0): Operation => {
  return { index: 0, time: 0, process, type, f, value };
};

function succeeded(f: string, asked: unknown, result: unknown = asked): Invocation {
  return { invoke: sampleLine(f, asked, 'invoke'), completion: sampleLine(f, result, 'ok'), outcome: 'ok' };
}

const LEVEL = {
  item: 'hot-0',
  stock: 20,
  available: 18,
  reserved: [
    ['r4', 3],
    ['r11', 1],
  ],
  sold: [],
} as const;

test.each<[string, string, Invocation]>([
  ['reports d1 near airport', 'report of d1 near airport', succeeded('locate', { driver: 'd1', cell: 'airport' })],
  [
    'asks who is near cell 2827 and is shown d1 and d2',
    'look at who is near cell 2827',
    succeeded(
      'nearby',
      { cell: '89283082827ffff' },
      {
        cell: '89283082827ffff',
        drivers: [
          ['d1', 4],
          ['d2', 7],
        ],
      },
    ),
  ],
  [
    'asks who is near airport and is shown nothing',
    'look at who is near airport',
    succeeded('nearby', { cell: 'airport' }, { cell: 'airport', drivers: [] }),
  ],
  [
    'asks for a driver near airport for trip t1 and hears that nobody was free',
    'request for trip t1',
    succeeded(
      'dispatch',
      { trip: 't1', cell: 'airport' },
      { trip: 't1', cell: 'airport', driver: null, status: 'unmatched' },
    ),
  ],
  [
    'plays roma for ada (v1)',
    'view v1 of roma for ada',
    succeeded('play', { profile: 'ada', title: 'roma', view: 'v1' }, { profile: 'ada', title: 'roma', view: 'v1' }),
  ],
  [
    'opens the home page of ada and is shown roma and dark',
    'home page of ada',
    succeeded('browse', { profile: 'ada' }, { profile: 'ada', titles: ['roma', 'dark'] }),
  ],
  [
    'looks up what ada has watched and finds nothing',
    'look at what ada has watched',
    succeeded('activity', { profile: 'ada' }, { profile: 'ada', views: [] }),
  ],
  [
    'ends trip t1 and hears that d1 drove, and it has ended',
    'end of trip t1',
    succeeded('end-trip', { trip: 't1' }, { trip: 't1', driver: 'd1', status: 'ended' }),
  ],
  [
    'looks up trip t1 and hears that d1 is on the way',
    'look at trip t1',
    succeeded('trip', { trip: 't1' }, { trip: 't1', driver: 'd1', status: 'under-way' }),
  ],
  [
    'books trip t1 from west to east',
    'booking of trip t1',
    succeeded('travel', { trip: 't1', from: 'west', to: 'east' }),
  ],
  ['books trip t2 inside west', 'booking of trip t2', succeeded('ride', { trip: 't2', from: 'west', to: 'west' })],
  [
    'reserves 3 units of hot-0 (reservation r4)',
    'reservation r4 of 3 units of hot-0',
    succeeded('reserve', { request: 'r4', item: 'hot-0', units: 3 }),
  ],
  [
    'confirms reservation r4 of 3 units of hot-0',
    'confirmation of r4',
    succeeded(
      'confirm',
      { request: 'q1', reservation: 'r4', item: 'hot-0' },
      { request: 'q1', reservation: 'r4', item: 'hot-0', units: 3 },
    ),
  ],
  [
    'cancels reservation r4 of hot-0',
    'cancellation of r4',
    succeeded('cancel', { request: 'q1', reservation: 'r4', item: 'hot-0' }),
  ],
  [
    'looks at the stock: hot-0 has 18 units free, 4 reserved (r4: 3, r11: 1), none sold, of 20',
    'look at the stock of hot-0',
    succeeded('stock', { item: 'hot-0' }, LEVEL),
  ],
  [
    'writes ann, 12 to trip-0a/base/1',
    'write of ann, 12 to trip-0a/base/1',
    succeeded('write-cell', { row: 'trip-0a', column: 'base', ref: 1, body: ['ann', 12] }),
  ],
  [
    'reads row trip-0a and finds ann, 12 in base/1',
    'read of row trip-0a',
    succeeded(
      'read-row',
      { row: 'trip-0a' },
      { row: 'trip-0a', cells: [{ column: 'base', ref: 1, body: ['ann', 12] }] },
    ),
  ],
  [
    'reads the latest base of trip-0a and finds nothing',
    'read of the latest base of trip-0a',
    succeeded('read-latest', { row: 'trip-0a', column: 'base' }, { row: 'trip-0a', column: 'base', cells: [] }),
  ],
  [
    'looks up ann in the index and finds trip-0a/base/1',
    'search for ann',
    succeeded('find-cells', { driver: 'ann' }, { driver: 'ann', cells: ['trip-0a/base/1'] }),
  ],
  [
    'looks up group 1 in the index and finds cart = 4',
    'query of group 1',
    succeeded('query', { group: 1, groups: 3, items: null }, { group: 1, groups: 3, items: [['cart', 4]] }),
  ],
  [
    'renews the session ann with t1',
    'renewal of the session ann',
    succeeded('put-session', { session: 'ann', token: 't1', lifeMicros: 5 }),
  ],
  [
    'reads the session ann and finds nothing',
    'read of the session ann',
    succeeded('get-session', { session: 'ann', token: null }, { session: 'ann', token: null }),
  ],
  ['has shard 3 moved to cluster 1', 'move of shard 3', succeeded('move-shard', { shard: 3, to: 1 })],
  ['tweets t4', 'tweet t4', succeeded('tweet', { user: 'c1', text: 't4' }, { user: 'c1', text: 't4', id: '488' })],
  ['deletes the tweet t4', 'deletion of t4', succeeded('delete-tweet', { user: 'c1', text: 't4' })],
  ['unfollows c2', 'decision to unfollow c2', succeeded('unfollow', { user: 'c1', author: 'c2' })],
  [
    'reads the timeline on device 1 and sees t4 and t2',
    'look at the timeline',
    succeeded(
      'timeline',
      { user: 'c1', device: 1 },
      {
        user: 'c1',
        device: 1,
        tweets: [
          ['t4', '488'],
          ['t2', '487'],
        ],
      },
    ),
  ],
  ['starts trip-3', 'start of trip-3', succeeded('start-workflow', { workflow: 'trip-3', input: 'rider-3' })],
  [
    'sends the signal rated to trip-3',
    'signal rated to trip-3',
    succeeded('signal-workflow', { workflow: 'trip-3', signal: 'rated', request: 's4' }),
  ],
  [
    'reads the history of trip-3 and finds 1 event',
    'reading of trip-3',
    succeeded('read-history', { workflow: 'trip-3' }, { workflow: 'trip-3', events: [{ type: 'signaled', at: 1 }] }),
  ],
  ['sends m1 to c3', 'message to c3', succeeded('send', { from: 'c2', to: 'c3', bodies: ['m1'] })],
  [
    'sends 5 messages, a to e, to c3',
    'message to c3',
    succeeded('send', { from: 'c2', to: 'c3', bodies: ['a', 'b', 'c', 'd', 'e'] }),
  ],
  ['loses the network for 1.69 s', 'loss of the network', succeeded('offline', { user: 'c3', micros: 1_690_621 })],
  ['puts the app to sleep', 'sleeping app', succeeded('sleep', { user: 'c3' })],
  [
    'looks at the device, which has shown 1 message so far',
    'look at the device',
    succeeded('look', { user: 'c3', owedMicros: 1 }, { user: 'c3', owedMicros: 1, shown: 1 }),
  ],
])('%s; %s', (sentence, noun, given) => {
  expect(operationSentence(given)).toBe(sentence);
  expect(operationNoun(given)).toBe(noun);
});

test.each<[string, string, unknown]>([
  ['sees the first tick (a server has it) on m1', 'tick', { user: 'c1', body: 'm1', id: 'c1.1', tick: 'sent' }],
  ['shows m1 from c2', 'displayed', { user: 'c1', from: 'c2', body: 'm1' }],
  ['states that the session s1 of c3 has crashed', 'session', { session: 's1', user: 'c3', event: 'crashed' }],
  [
    'still has m1 from c4 to c3, in the queue of c3',
    'waiting',
    { items: [{ queue: 'the queue of c3', what: 'm1', from: 'c4', to: 'c3' }] },
  ],
  [
    'takes back 3 units of flash-0 from reservation r4, whose time is over',
    'expired',
    { reservation: 'r4', item: 'flash-0', units: 3 },
  ],
  [
    'counts n1 and n2 in sync for orders-0',
    'in-sync-replicas',
    { partition: 'orders-0', inSync: ['n1', 'n2'], minimum: 2 },
  ],
  ['has n1 and n2 in its ring', 'ring', { members: ['n1', 'n2'], owners: {} }],
  ['declares n4 dead', 'declared-dead', { member: 'n4', toleratedMicros: 800_000 }],
  [
    'does not make call 7 to profiles: its breaker is open',
    'dependency-call',
    { dependency: 'profiles', call: 7, what: 'refused', at: 1 },
  ],
  ['makes call 7 to profiles', 'dependency-call', { dependency: 'profiles', call: 7, what: 'admitted', at: 1 }],
  [
    'sees that call 7 to profiles has failed after 2 attempts',
    'dependency-call',
    { dependency: 'profiles', call: 7, what: 'failed', at: 1, attempts: 2 },
  ],
  ['takes the money for trip-3', 'payment', { entry: 0, token: 'trip-3/2', workflow: 'trip-3' }],
  ['runs the code of trip-3 again', 'replayed', { workflow: 'trip-3', run: 1, decisions: [] }],
  ['runs a trigger for trip-0a/base/1', 'triggered', { shard: 0, position: 0, row: 'trip-0a', column: 'base', ref: 1 }],
  ['has 1 event waiting in its outbox', 'backlog', { queue: 'outbox', pending: 1 }],
  [
    'states that hot-0 has 18 units free, 4 reserved (r4: 3, r11: 1), none sold, of 20',
    'stock-levels',
    { applied: 3, levels: [LEVEL, { ...LEVEL, item: 'shelf-0' }] },
  ],
])('%s', (sentence, f, value) => {
  expect(observedSentence(sampleLine(f, value, 'info', 'n1'), 'about hot-0')).toBe(sentence);
});

test.each([
  [
    'has n1 in its ring, and says that airport belongs to n1',
    'ring',
    { members: ['n1'], owners: { airport: 'n1', harbour: 'n2' } },
  ],
  [
    'has driver d1-2 in cell 2827 by its index, at version 3',
    'locations',
    { indexed: { 'd1-2': [3, '89283082827ffff'] } },
  ],
  ['does not find driver d1-2 in its index', 'locations', { indexed: {} }],
])('%s: what the checker asks about', (sentence, f, value) => {
  const about = 'n1 says that airport belongs to n1; the index of n1 does not find driver d1-2; he is elsewhere.';
  expect(observedSentence(sampleLine(f, value, 'info', 'n1'), about)).toBe(sentence);
});

test.each<[readonly string[], Invocation]>([
  [['hot-0'], succeeded('stock', { item: 'hot-0' })],
  [['order-3'], succeeded('charge', { key: 'order-3', amount: 1 })],
  [['orders-1'], succeeded('send', [['send', 'orders-1', 4]], [['send', 'orders-1', [0, 4]]])],
  // A poll asks for everything; it is about what it got.
  [['orders-2'], succeeded('poll', [['poll']], [['poll', { 'orders-1': [], 'orders-2': [[0, 1]] }]])],
])('the keys %j', (keys, given) => {
  expect(keysOf(given)).toEqual(keys);
});
