import { describe, expect, test } from 'vitest';
import { checkClaim } from '../../../../src/checkers/core/claims/check-claim.ts';
import type { SystemPlan } from '../../../../src/definition/systems/system.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { PUSH_GATEWAY } from '../../../../src/models/whatsapp/servers/config.ts';
import { WHATSAPP } from '../../../../src/models/whatsapp/system.ts';
import { makeTopology } from '../../../../src/models/whatsapp/workload.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import type { PlannedOperation } from '../../../../src/workloads/planned-operation.ts';
import { inVariant } from '../../../helpers/models/in-variant.ts';

const SECOND = 1_000_000;

type Step = readonly [client: string, thinkMicros: number, f: string, value: unknown, phase?: 'chaos' | 'final'];

/** When operations of the final phase begin to think. */
const FINAL = 24 * SECOND;

const write = (client: string, thinkMicros: number, to: string, ...tags: readonly string[]): Step => {
  return [client, thinkMicros, 'send', { from: client, to, tags }];
};

function start(variant: string | null, ...steps: readonly Step[]): Simulation {
  const operations = steps.map(([client, thinkMicros, f, value, phase = 'chaos'], id): PlannedOperation => {
    return { id, client, phase, thinkMicros, f, value };
  });
  const settings = { sessionsAtOnce: 50, connectionsPerSecond: 1_000 };
  const plan: SystemPlan = { variant, topology: makeTopology(), settings, operations };
  const simulation = new Simulation(7, { phases: WHATSAPP.phases });
  WHATSAPP.build(simulation, plan);
  simulation.recorder.record('nemesis', 'info', 'topology', plan.topology, { settings });
  simulation.start();
  return simulation;
}

function linesOf(simulation: Simulation, f: string): readonly Operation[] {
  return simulation.recorder.operations.filter((operation) => operation.f === f);
}

function tagsShownTo(simulation: Simulation, user: string): readonly string[] {
  const lines = linesOf(simulation, 'displayed').filter(({ process }) => process === user);
  return lines.map(({ value }) => (value as { tag: string }).tag);
}

function ticksOf(simulation: Simulation, tag: string): readonly string[] {
  const values = linesOf(simulation, 'tick').map(({ value }) => value as { tag: string; tick: string });
  return values.filter((value) => value.tag === tag).map(({ tick }) => tick);
}

function broken(simulation: Simulation): readonly string[] {
  return checkClaim(new History(simulation.recorder.operations), WHATSAPP.claim)
    .guarantees.filter(({ verdict }) => verdict.verdict === 'violated')
    .map(({ name }) => name);
}

test('a message to another region: one tick, shown, two ticks, read, blue ticks', () => {
  const simulation = start(null, write('c1', 2 * SECOND, 'c2', 'hello'), [
    'c2',
    3 * SECOND,
    'open',
    { user: 'c2', with: 'c1' },
  ]);
  simulation.kernel.runUntil(5 * SECOND);
  expect(tagsShownTo(simulation, 'c2')).toEqual(['hello']);
  expect(ticksOf(simulation, 'hello')).toEqual(['sent', 'delivered', 'read']);
});

describe('regions that are cut off from each other', () => {
  test('messages are taken, wait, and come in their order when the link is back', () => {
    const simulation = start(null, write('c1', 2 * SECOND, 'c2', 'a', 'b'), write('c1', 0, 'c2', 'c'));
    simulation.kernel.runUntil(SECOND);
    const { network } = simulation.kernel;
    const sideOf = (region: string) => simulation.nodes.filter(({ place }) => place.region === region);
    const pairs = sideOf('region-1').flatMap((a) => sideOf('region-2').map((b) => [a.name, b.name] as const));
    for (const [a, b] of pairs) {
      network.beginCut(a, b);
      network.beginCut(b, a);
    }
    simulation.kernel.runUntil(6 * SECOND);
    expect(linesOf(simulation, 'send').map(({ type }) => type)).toEqual(['invoke', 'ok', 'invoke', 'ok']);
    expect(tagsShownTo(simulation, 'c2')).toEqual([]);
    for (const [a, b] of pairs) {
      network.endCut(a, b);
      network.endCut(b, a);
    }
    simulation.kernel.runUntil(9 * SECOND);
    expect(tagsShownTo(simulation, 'c2')).toEqual(['a', 'b', 'c']);
    expect(broken(simulation)).toEqual([]);
  });
});

describe('a device that is away', () => {
  const steps: readonly Step[] = [
    ['c3', SECOND, 'offline', { user: 'c3', micros: 3 * SECOND }],
    write('c1', 2 * SECOND, 'c3', 'a', 'b', 'c', 'd', 'e', 'f'),
  ];

  test('gets everything, in order, when it is back', () => {
    const simulation = start(null, ...steps);
    simulation.kernel.runUntil(3 * SECOND);
    expect(tagsShownTo(simulation, 'c3')).toEqual([]);
    expect(ticksOf(simulation, 'a')).toEqual(['sent']);
    simulation.kernel.runUntil(6 * SECOND);
    expect(tagsShownTo(simulation, 'c3')).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
    expect(ticksOf(simulation, 'f')).toEqual(['sent', 'delivered']);
  });

  test('never gets a message that counted as delivered once it was written to the socket', () => {
    const simulation = start('delivered-when-written', ...steps);
    inVariant(WHATSAPP, 'delivered-when-written', () => simulation.kernel.runUntil(6 * SECOND));
    expect(ticksOf(simulation, 'a')).toEqual(['sent', 'delivered']);
    expect(tagsShownTo(simulation, 'c3')).not.toContain('a');
    expect(broken(simulation)).toContain('truthful-ticks');
  });
});

test('a sleeping app is woken by a notification', () => {
  const simulation = start(null, ['c3', 2 * SECOND, 'sleep', { user: 'c3' }], write('c1', 3 * SECOND, 'c3', 'a'));
  simulation.kernel.runUntil(5 * SECOND);
  expect(tagsShownTo(simulation, 'c3')).toEqual(['a']);
});

test('a lost notification is repeated after the primary’s lease has lapsed and was renewed', () => {
  const simulation = start(null, ['c3', 2 * SECOND, 'sleep', { user: 'c3' }], write('c1', 3 * SECOND, 'c3', 'a'));
  const stores = makeTopology().servers.filter(({ votes }) => votes);
  const gateway = simulation.nodeNamed(PUSH_GATEWAY);
  simulation.crash(gateway);
  simulation.kernel.runUntil(4.5 * SECOND);
  simulation.restart(gateway);
  const terms = (): Set<unknown> => new Set(linesOf(simulation, 'lease').map(({ process }) => process));
  const before = terms();
  for (const { name } of stores) simulation.beginPause(simulation.nodeNamed(name));
  simulation.kernel.runUntil(7 * SECOND);
  for (const { name } of stores) simulation.endPause(simulation.nodeNamed(name));
  simulation.kernel.runUntil(11 * SECOND);
  expect(terms()).toEqual(before);
  expect(tagsShownTo(simulation, 'c3')).toEqual(['a']);
});

test('a user who was offline for a long time is notified of a later message immediately', () => {
  const simulation = start(
    null,
    ['c3', SECOND, 'offline', { user: 'c3', micros: 30 * SECOND }],
    ['c3', 20 * SECOND, 'sleep', { user: 'c3' }, 'final'],
    write('c1', 2 * SECOND, 'c3', 'a'),
    ['c1', 30 * SECOND, 'send', { from: 'c1', to: 'c3', tags: ['b'] }, 'final'],
  );
  simulation.kernel.runUntil(FINAL + 35 * SECOND);
  expect(tagsShownTo(simulation, 'c3')).toEqual(['a', 'b']);
});

test('an idle session that its shard has given up registers again when a notification wakes its device', () => {
  const simulation = start(null, ['c1', 40 * SECOND, 'send', { from: 'c1', to: 'c3', tags: ['a'] }, 'final']);
  const { network } = simulation.kernel;
  const links = simulation.nodes.map(({ name }) => [name, 'c3'] as const);
  simulation.kernel.runUntil(FINAL + 39 * SECOND);
  for (const link of links) network.beginCut(...link);
  simulation.kernel.runUntil(FINAL + 42 * SECOND);
  for (const link of links) network.endCut(...link);
  simulation.kernel.runUntil(FINAL + 50 * SECOND);
  expect(tagsShownTo(simulation, 'c3')).toEqual(['a']);
});

test('a message that comes at any moment of an app’s going to sleep wakes it', () => {
  const notShown = Array.from({ length: 40 }, (_, i) => i * 200).filter((laterMicros) => {
    const sleep: Step = ['c3', 3 * SECOND + laterMicros, 'sleep', { user: 'c3' }];
    const simulation = start(null, sleep, write('c1', 3 * SECOND, 'c3', 'a'));
    simulation.kernel.runUntil(5 * SECOND);
    return !tagsShownTo(simulation, 'c3').includes('a');
  });
  expect(notShown).toEqual([]);
});

test('an app does not go to sleep with a message that is still to be handed in', () => {
  const simulation = start(null, write('c1', SECOND, 'c3', 'a'), ['c1', 0, 'sleep', { user: 'c1' }]);
  const stores = makeTopology().servers.filter(({ votes }) => votes);
  simulation.kernel.runUntil(SECOND - 1_000);
  for (const { name } of stores) simulation.crash(simulation.nodeNamed(name));
  simulation.kernel.runUntil(6 * SECOND);
  expect(linesOf(simulation, 'sleep').at(-1)?.type).toBe('ok');
  for (const { name } of stores) simulation.restart(simulation.nodeNamed(name));
  simulation.kernel.runUntil(9 * SECOND);
  expect(tagsShownTo(simulation, 'c3')).toEqual(['a']);
});

test('a message from an offline device is withdrawn: it fails and is never shown', () => {
  const simulation = start(
    null,
    ['c1', 2 * SECOND, 'offline', { user: 'c1', micros: 5 * SECOND }],
    write('c1', SECOND, 'c3', 'a'),
  );
  simulation.kernel.runUntil(11 * SECOND);
  expect(linesOf(simulation, 'send').at(-1)).toMatchObject({
    type: 'fail',
    error: 'never left the device',
    unasked: true,
  });
  expect(tagsShownTo(simulation, 'c3')).toEqual([]);
});

describe('the server that leads a shard dies', () => {
  test('its successor delivers the messages that it had acknowledged', () => {
    const topology = makeTopology();
    const shard = topology.clients.find(({ name }) => name === 'c3')?.quorum;
    const simulation = start(
      null,
      ['c3', SECOND, 'offline', { user: 'c3', micros: 4 * SECOND }],
      write('c1', 2 * SECOND, 'c3', 'a', 'b'),
    );
    simulation.kernel.runUntil(3 * SECOND);
    const leader = simulation.nodes.find(
      ({ name, program }) => name.startsWith(shard ?? '-') && program?.isPrimary?.() === true,
    );
    expect(leader).toBeDefined();
    if (leader !== undefined) simulation.loseDisk(leader);
    simulation.kernel.runUntil(9 * SECOND);
    expect(tagsShownTo(simulation, 'c3')).toEqual(['a', 'b']);
  });
});

describe('a malformed frame', () => {
  const steps: readonly Step[] = [['c1', 2 * SECOND, 'garble', { user: 'c1', isHello: false }]];
  const eventsOf = (simulation: Simulation): readonly string[] =>
    linesOf(simulation, 'session')
      .filter(({ time }) => time > 2 * SECOND * 1000)
      .map(({ value }) => value as { user: string; event: string })
      .map(({ user, event }) => `${user} ${event}`);

  test('ends its own session only, and the device connects again', () => {
    const simulation = start(null, ...steps);
    simulation.kernel.runUntil(6 * SECOND);
    expect(eventsOf(simulation)).toEqual(['c1 crashed', 'c1 started']);
    expect(broken(simulation)).toEqual([]);
  });

  test('ends the other sessions if sessions share their fate', () => {
    const simulation = start('sessions-share-fate', ...steps);
    simulation.kernel.runUntil(6 * SECOND);
    expect(eventsOf(simulation)).toContain('c5 terminated');
    // The crashed session is restarted with the others, although its connection is broken.
    expect(broken(simulation)).toEqual(['session-isolation', 'invariants']);
  });
});

test('a chat server without room sends devices elsewhere', () => {
  const topology = makeTopology();
  const simulation = new Simulation(7, { phases: WHATSAPP.phases });
  const settings = { sessionsAtOnce: 2, connectionsPerSecond: 1_000 };
  WHATSAPP.build(simulation, { variant: null, topology, settings, operations: [] });
  simulation.start();
  simulation.crash(simulation.nodeNamed('chat-2'));
  simulation.kernel.runUntil(4 * SECOND);
  const connected = (): readonly string[] => {
    const open = new Set<string>();
    for (const { value } of linesOf(simulation, 'session')) {
      const { user, event } = value as { user: string; event: string };
      if (event === 'started') open.add(user);
      else open.delete(user);
    }
    return [...open].sort();
  };
  const inRegion1 = topology.clients.filter(({ region }) => region === 'region-1').map(({ name }) => name);
  expect(connected().filter((user) => inRegion1.includes(user))).toHaveLength(2);
  simulation.restart(simulation.nodeNamed('chat-2'));
  simulation.kernel.runUntil(8 * SECOND);
  expect(connected()).toHaveLength(8);
});

test.each([
  [null, ['later']],
  ['state-not-migrated', []],
])(
  'sessions and queued messages survive a hot swap; with variant %s, a connected device then gets %j',
  (variant, tags) => {
    const simulation = start(
      variant,
      ['c4', SECOND, 'offline', { user: 'c4', micros: 4 * SECOND }],
      write('c1', 2 * SECOND, 'c4', 'queued'),
      write('c1', 2 * SECOND, 'c3', 'later'),
    );
    inVariant(WHATSAPP, variant, () => {
      simulation.kernel.runUntil(3 * SECOND);
      for (const node of simulation.nodes) {
        node.version = 2;
        simulation.swapCode(node);
      }
      simulation.kernel.runUntil(8 * SECOND);
    });
    const sessions = linesOf(simulation, 'session').filter(({ value }) => (value as { user: string }).user === 'c3');
    expect(sessions).toMatchObject([{ value: { event: 'started' } }]);
    expect(tagsShownTo(simulation, 'c4')).toEqual(['queued']);
    expect(tagsShownTo(simulation, 'c3')).toEqual(tags);
  },
);

test('a sleeping app is woken soon after the push gateway has been down for two minutes', () => {
  const simulation = start(null, ['c3', 2 * SECOND, 'sleep', { user: 'c3' }], write('c1', 3 * SECOND, 'c3', 'a'));
  const gateway = simulation.nodeNamed(PUSH_GATEWAY);
  simulation.crash(gateway);
  simulation.kernel.runUntil(120 * SECOND);
  expect(tagsShownTo(simulation, 'c3')).toEqual([]);
  simulation.restart(gateway);
  simulation.kernel.runUntil(120 * SECOND + WHATSAPP.claim.recoveryMicros);
  expect(tagsShownTo(simulation, 'c3')).toEqual(['a']);
});

test('a phone that missed a notification fetches its messages, even if the app is closed as the radio returns', () => {
  const simulation = start(
    null,
    ['c3', SECOND, 'offline', { user: 'c3', micros: 60 * SECOND }, 'final'],
    ['c3', 60 * SECOND + 1, 'sleep', { user: 'c3' }, 'final'],
    ['c1', 3 * SECOND, 'send', { from: 'c1', to: 'c3', tags: ['a'] }, 'final'],
  );
  simulation.kernel.runUntil(FINAL + 61 * SECOND + WHATSAPP.claim.recoveryMicros);
  expect(tagsShownTo(simulation, 'c3')).toEqual(['a']);
});
