import { describe, expect, test } from 'vitest';
import { checkConfiguredReplication } from '../../../../src/models/dynamo/checks/configured-replication.ts';
import { DEFAULT_CONFIG } from '../../../../src/models/dynamo/servers/config.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import type { PlannedOperation } from '../../../../src/workloads/planned-operation.ts';
import {
  completionsOf,
  keyOwnedBy,
  play,
  preferenceList,
  reportedBy,
  TOPOLOGY,
} from '../../../helpers/dynamo-scenario.ts';

const SERVERS = TOPOLOGY.servers.map(({ name }) => name);
const CLIENT = TOPOLOGY.clients[0] ?? { name: '', home: '' };
const HOME = CLIENT.home;
const SECOND = 1_000_000;

function chaos(thinkMicros: number, f: string, value: unknown): Omit<PlannedOperation, 'id'> {
  return { client: CLIENT.name, phase: 'chaos', thinkMicros, f, value };
}

function final(f: string, value: unknown): Omit<PlannedOperation, 'id'> {
  return { client: CLIENT.name, phase: 'final', thinkMicros: 1_000, f, value };
}

function order(f: 'join' | 'leave', server: string, thinkMicros = 3 * SECOND): Omit<PlannedOperation, 'id'> {
  return { client: 'operator', phase: 'chaos', thinkMicros, f, value: server };
}

/** Servers hear only those of their own side, and their clients. Servers on no side form another one. */
function partition(id: number, from: number, until: number, ...sides: readonly (readonly string[])[]): Fault {
  const sideOf = (server: string): number => sides.findIndex((side) => side.includes(server));
  const grudge = Object.fromEntries(SERVERS.map((name) => [name, SERVERS.filter((it) => sideOf(it) !== sideOf(name))]));
  const [atMicros, durationMicros] = [Math.round(from * SECOND), Math.round((until - from) * SECOND)];
  return { kind: 'partition', id, atMicros, durationMicros, shape: 'random-node', grudge };
}

function isolate(server: string): Fault {
  return partition(1, 0.5, 6.5, [server]);
}

describe('a coordinator that can reach no other server', () => {
  const cart = keyOwnedBy(HOME, false);
  const operations = [chaos(SECOND, 'add', { cart, item: 'i1' }), final('cart', { cart, items: null })];
  const outage: Fault = { kind: 'power-loss', id: 2, atMicros: 4 * SECOND, durationMicros: SECOND, targets: [HOME] };
  const faults = [isolate(HOME), outage];

  test('takes a write that it does not own, and brings it to the owners after its own power was lost', () => {
    const run = play({ operations, faults });
    expect(completionsOf(run, 'add')).toMatchObject([{ type: 'ok' }]);
    expect(completionsOf(run, 'add')[0]?.time).toBeLessThan(4e9);
    expect(completionsOf(run, 'cart')).toMatchObject([{ type: 'ok', value: { cart, items: ['i1'] } }]);
    expect([...reportedBy(run, cart).keys()].sort()).toEqual(preferenceList(cart).slice(0, 3).sort());
    expect(run.coverage['a write was acknowledged by fewer than W servers']).toBe(1);
    expect(run.coverage['hints were delivered']).toBeGreaterThan(0);
  });

  test('loses it with its power when hints are in memory only', () => {
    const run = play({ variant: 'hints-in-memory', operations, faults });
    expect(completionsOf(run, 'add')).toMatchObject([{ type: 'ok' }]);
    expect(completionsOf(run, 'cart')).toMatchObject([{ type: 'ok', value: { cart, items: [] } }]);
  });

  test('says that only its own disk has it, and loses it with that', () => {
    const loss: Fault = { kind: 'disk-loss', id: 2, atMicros: 4 * SECOND, durationMicros: SECOND, targets: [HOME] };
    const run = play({ operations, faults: [isolate(HOME), loss] });
    expect(completionsOf(run, 'add')).toMatchObject([{ type: 'ok', durableOn: [HOME] }]);
    expect(completionsOf(run, 'cart')).toMatchObject([{ type: 'ok', value: { cart, items: [] } }]);
  });

  test('refuses when quorums are strict', () => {
    const run = play({ variant: 'strict-quorum', operations, faults });
    expect(completionsOf(run, 'add')[0]?.type).not.toBe('ok');
  });
});

describe('a coordinator that still suspects everybody after a partition', () => {
  test('tries them before it acknowledges a write, and so has W copies', () => {
    // The partition ends at 6.5 s; gossip, every 400 ms, has not yet reached the coordinator.
    const operations = [chaos(6.5 * SECOND + 1_000, 'add', { cart: keyOwnedBy(HOME, true), item: 'i1' })];
    const run = play({ operations, faults: [isolate(HOME)] });
    expect(run.coverage['a hint stayed with its coordinator']).toBeGreaterThan(0);
    expect(completionsOf(run, 'add')).toMatchObject([
      { type: 'ok', durableOn: { length: DEFAULT_CONFIG.writeQuorum } },
    ]);
  });
});

describe('a coordinator whose own disk is late', () => {
  test('keeps a second copy, although the only reachable stand-in could hand it back', () => {
    const cart = Array.from({ length: 50 }, (_, i) => `cart-${i}`).find((key) => preferenceList(key)[0] === HOME)!;
    const standIn = preferenceList(cart)[DEFAULT_CONFIG.replicas]!;
    const faults: Fault[] = [
      partition(1, 0.99, 7, [HOME, standIn]),
      { kind: 'stalled-disk', id: 2, atMicros: SECOND, durationMicros: 0.3 * SECOND, targets: [HOME] },
      { kind: 'disk-loss', id: 3, atMicros: 4 * SECOND, durationMicros: SECOND, targets: [HOME] },
    ];
    const operations = [chaos(SECOND, 'add', { cart, item: 'i1' }), final('cart', { cart, items: null })];
    const run = play({ operations, faults });
    expect(completionsOf(run, 'add')).toMatchObject([{ type: 'ok', durableOn: [HOME, standIn].sort() }]);
    expect(completionsOf(run, 'cart')).toMatchObject([{ type: 'ok', value: { cart, items: ['i1'] } }]);
  });
});

describe('a server that lost its disk', () => {
  const key = keyOwnedBy('n3', true);
  const operations = [chaos(SECOND, 'put', [key, 7])];
  const faults: Fault[] = [
    { kind: 'disk-loss', id: 1, atMicros: 4 * SECOND, durationMicros: SECOND / 2, targets: ['n3'] },
  ];

  test('is filled again by the other owners', () => {
    const run = play({ operations, faults });
    expect(reportedBy(run, key).get('n3')).toMatchObject({
      siblings: [7],
      clock: expect.stringMatching(`^${HOME}-\\w+:1$`),
    });
    expect(run.coverage['a wiped server relearned its membership from its peers']).toBe(1);
  });

  test('stays empty when replicas are never compared', () => {
    expect(reportedBy(play({ variant: 'no-anti-entropy', operations, faults }), key).has('n3')).toBe(false);
  });

  test('takes up its old place although it had joined late', () => {
    const late = keyOwnedBy('n6', true);
    const loss: Fault = { kind: 'disk-loss', id: 1, atMicros: 7 * SECOND, durationMicros: SECOND, targets: ['n6'] };
    const run = play({ operations: [chaos(SECOND, 'put', [late, 7]), order('join', 'n6')], faults: [loss] });
    expect(run.coverage['a server joined the ring']).toBe(1);
    expect(reportedBy(run, late).get('n6')).toMatchObject({ siblings: [7] });
  });
});

describe('an order to a server that has just lost its disk', () => {
  test('counts, whatever others say that it was', () => {
    const loss: Fault = {
      kind: 'disk-loss',
      id: 1,
      atMicros: 2.5 * SECOND,
      durationMicros: 0.499 * SECOND,
      targets: ['n6'],
    };
    const run = play({ operations: [order('join', 'n6')], faults: [loss] });
    expect(run.coverage['a server joined the ring']).toBe(1);
  });

  test('counts, although it believes that it is outside already', () => {
    const loss: Fault = { kind: 'disk-loss', id: 1, atMicros: 4 * SECOND, durationMicros: SECOND, targets: ['n6'] };
    const run = play({ operations: [order('join', 'n6', SECOND), order('leave', 'n6', 4 * SECOND)], faults: [loss] });
    expect(checkConfiguredReplication(run.history)).toMatchObject({ verdict: 'holds', exercised: { orders: 1 } });
  });
});

describe('an order that was acknowledged', () => {
  test('is not undone by a late copy of the one before', () => {
    const operations = [order('join', 'n6', SECOND), order('leave', 'n6', 50_000)];
    const storm = { atMicros: 0.9 * SECOND, durationMicros: SECOND, perMillion: 500_000, micros: 100_000 };
    for (let seed = 1; seed <= 20; seed++) {
      const run = play({ seed, operations, faults: [{ kind: 'duplicate-storm', id: 1, targets: ['n6'], ...storm }] });
      expect(checkConfiguredReplication(run.history)).toMatchObject({ verdict: 'holds', exercised: { orders: 1 } });
    }
  });

  test('is on the disk of a peer that knew the same status before', () => {
    // n5 misses that n6 joins. It is the only one to hear that n6 has left, and so is outside as at first.
    const faults: Fault[] = [
      partition(1, 0.5, 2.875, ['n5']),
      partition(2, 2.75, 5, ['n5'], ['n6']),
      partition(3, 4.875, 10, ['n5', 'n6']),
      { kind: 'disk-loss', id: 4, atMicros: 7 * SECOND, durationMicros: SECOND, targets: ['n6'] },
      { kind: 'crash', id: 5, atMicros: 7 * SECOND, durationMicros: SECOND, targets: ['n5'] },
    ];
    const run = play({ operations: [order('join', 'n6', SECOND), order('leave', 'n6', 2 * SECOND)], faults });
    expect(checkConfiguredReplication(run.history)).toMatchObject({ verdict: 'holds', exercised: { orders: 1 } });
  });

  test('outlives the disk of the server that took it', () => {
    for (let late = 1; late <= 20; late++) {
      const atMicros = 3 * SECOND + late * 5_000;
      const loss: Fault = { kind: 'disk-loss', id: 1, atMicros, durationMicros: SECOND, targets: ['n6'] };
      const run = play({ operations: [order('join', 'n6')], faults: [loss] });
      expect({ late, joined: run.coverage['a server joined the ring'] }).toMatchObject({ joined: expect.any(Number) });
      expect(checkConfiguredReplication(run.history).verdict).toBe('holds');
    }
  });
});

describe('a changing ring', () => {
  test('gives a joining server its keys, and takes them from whom they no longer belong to', () => {
    const key = keyOwnedBy('n6', true);
    const run = play({ operations: [chaos(SECOND, 'put', [key, 7]), order('join', 'n6')] });
    const owners = preferenceList(key).slice(0, 3);
    expect([...reportedBy(run, key).keys()].sort()).toEqual([...owners].sort());
    for (const { owners: believed, siblings } of reportedBy(run, key).values())
      expect({ believed, siblings }).toEqual({ believed: owners, siblings: [7] });
    expect(run.coverage['a range moved to a joining server']).toBeGreaterThan(0);
    expect(run.coverage['a key moved to its new owners']).toBeGreaterThan(0);
  });

  test('leaves three copies of the keys of a server that left', () => {
    const key = keyOwnedBy('n1', true);
    const run = play({ operations: [chaos(SECOND, 'put', [key, 7]), order('leave', 'n1')] });
    const reported = reportedBy(run, key);
    expect(reported.size).toBe(3);
    expect(reported.has('n1')).toBe(false);
    expect(run.coverage['a server left the ring']).toBe(1);
  });

  test('has no owners that leave unaware of each other, hand a key to each other and all delete it', () => {
    const targets = preferenceList('x').slice(0, DEFAULT_CONFIG.replicas);
    const faults: Fault[] = [
      partition(1, 3.42, 3.48, ...SERVERS.map((server) => [server])),
      { kind: 'membership-change', id: 2, atMicros: 3.45 * SECOND, durationMicros: 6 * SECOND, targets },
    ];
    const { history } = play({ operations: [chaos(SECOND, 'put', ['x', 7])], faults });
    const drops = history.observations('copy-dropped').filter(({ process }) => targets.includes(String(process)));
    const heirs = drops.flatMap(({ value }) => (value as { owners: string[] }).owners);
    expect(new Set(heirs)).toEqual(new Set(SERVERS.filter((server) => !targets.includes(server))));
  });

  test('repairs the servers that own keys because all have left', () => {
    const operations = [
      chaos(SECOND / 2, 'put', ['x', 7]),
      ...SERVERS.map((server, i) => order('leave', server, i === 0 ? SECOND : 10_000)),
    ];
    const faults: Fault[] = [
      partition(1, 0.875, 3, ['n1', 'n2'], ['n3', 'n4']),
      { kind: 'disk-loss', id: 2, atMicros: 8 * SECOND, durationMicros: SECOND, targets: ['n1'] },
    ];
    expect([...reportedBy(play({ operations, faults }), 'x').keys()].sort()).toEqual(['n1', 'n2', 'n3']);
  });

  test.each(SERVERS)('outlasts the disk of %s when all servers, or all others, leave at once', (wiped) => {
    const cart = 'cart-a';
    const operations = [chaos(SECOND, 'add', { cart, item: 'i1' }), final('cart', { cart, items: null })];
    for (const targets of [SERVERS, SERVERS.filter((name) => name !== wiped)]) {
      const faults: Fault[] = [
        { kind: 'membership-change', id: 1, atMicros: 2 * SECOND, durationMicros: 7 * SECOND, targets },
        { kind: 'disk-loss', id: 2, atMicros: 7 * SECOND, durationMicros: SECOND, targets: [wiped] },
      ];
      expect(completionsOf(play({ operations, faults }), 'cart')).toMatchObject([{ value: { cart, items: ['i1'] } }]);
    }
  });
});

describe('a put that is sent again', () => {
  const stall: Fault = { kind: 'pause', id: 1, atMicros: SECOND + 1_000, durationMicros: 3 * SECOND, targets: [HOME] };

  test('stays one version, although two coordinators wrote it', () => {
    const run = play({ operations: [chaos(SECOND, 'put', ['x', 7]), final('get', ['x', null])], faults: [stall] });
    expect(run.coverage['a put succeeded after an earlier coordinator timed out']).toBe(1);
    expect(completionsOf(run, 'get')).toMatchObject([{ type: 'ok', value: ['x', [7]] }]);
  });
});

describe('a coordinator that restarts between two writes', () => {
  const operations = [chaos(SECOND, 'put', ['x', 1]), chaos(3 * SECOND, 'put', ['x', 2]), final('get', ['x', null])];

  test.each(['crash', 'disk-loss'] as const)('after a %s must name the second one differently', (kind) => {
    const faults: Fault[] = [{ kind, id: 1, atMicros: 2 * SECOND, durationMicros: SECOND, targets: [HOME] }];
    expect(completionsOf(play({ operations, faults }), 'get')).toMatchObject([{ value: ['x', [2]] }]);
    const reported = reportedBy(play({ variant: 'actor-reused', operations, faults }), 'x');
    expect([...reported.values()].map(({ siblings }) => siblings)).toContainEqual([1]);
  });
});

describe('a deletion that an owner misses', () => {
  const key = keyOwnedBy(HOME, false);
  const operations = [chaos(1_000, 'put', [key, 7]), chaos(SECOND, 'delete', [key, null]), final('get', [key, null])];
  const faults = preferenceList(key).slice(0, 1).map(isolate);

  test('reaches it later', () => {
    const run = play({ operations, faults });
    expect([...reportedBy(run, key).values()].map(({ siblings }) => siblings)).toEqual([[], [], []]);
    expect(completionsOf(run, 'get')).toMatchObject([{ value: [key, []] }]);
  });

  test('is undone by it if the tombstones are gone by then', () => {
    const run = play({ variant: 'tombstones-collected-early', operations, faults });
    expect(completionsOf(run, 'get')).toMatchObject([{ value: [key, [7]] }]);
  });
});

describe('settings', () => {
  test('say how many replicas a key has', () => {
    for (const replicas of [2, 5]) {
      const settings = { replicas, readQuorum: replicas - 1, writeQuorum: 2 };
      const run = play({ settings, operations: [chaos(SECOND, 'put', ['x', 7]), final('get', ['x', null])] });
      expect(reportedBy(run, 'x').size).toBe(replicas);
      expect(completionsOf(run, 'get')).toMatchObject([{ value: ['x', [7]] }]);
    }
  });

  test('that are missing or senseless are refused by name', () => {
    expect(() => play({ settings: { replicas: 0 }, operations: [] })).toThrow(/setting replicas of/);
    expect(() => play({ settings: { gossipMicros: true }, operations: [] })).toThrow(/setting gossipMicros of/);
  });
});

test.each(SERVERS)(
  'a client finds the only running server, %s, although that returns just before its last try',
  (last) => {
    const crash = (id: number, targets: readonly string[], from: number, until: number): Fault => {
      return { kind: 'crash', id, atMicros: from * SECOND, durationMicros: (until - from) * SECOND, targets };
    };
    // The client sends requests from second 1 to second 7.
    const faults = [
      crash(
        1,
        SERVERS.filter((name) => name !== last),
        0.5,
        9,
      ),
      crash(2, [last], 0.5, 6.25),
    ];
    const run = play({ operations: [chaos(SECOND, 'cart', { cart: 'cart-a', items: null })], faults });
    expect(completionsOf(run, 'cart')).toMatchObject([{ type: 'ok' }]);
  },
);
