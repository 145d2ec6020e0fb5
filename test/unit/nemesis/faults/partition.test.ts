import { describe, expect, test } from 'vitest';
import type { FaultOf } from '../../../../src/nemesis/faults/catalogue.ts';
import { drawGrudge, drawSwizzle } from '../../../../src/nemesis/faults/partition.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { fieldUnder } from '../../../helpers/nemesis.ts';
import { topologyOf } from '../../../helpers/topology.ts';
import type { Grudge, PartitionShape } from '../../../../src/nemesis/partition-shapes.ts';

const SEEDS = Array.from({ length: 30 }, (_, seed) => seed);
const SIZES = [3, 4, 5, 6, 7, 9];

const namesOf = (size: number): string[] => topologyOf(size).servers.map(({ name }) => name);

/** For each server, the servers that it receives from, including itself. */
function hearing(grudge: Grudge, size: number): Map<string, string[]> {
  return new Map(namesOf(size).map((name) => [name, namesOf(size).filter((other) => !grudge[name]?.includes(other))]));
}

/** Draws the shape for many seeds at one size. */
function draws(shape: PartitionShape, size: number): Map<string, string[]>[] {
  return SEEDS.map((seed) => hearing(drawGrudge(new Random(`${seed}`), shape, topologyOf(size)), size));
}

/** The sets of servers that hear just each other, smallest first; fails when hearing isn't mutual. */
function components(heard: Map<string, string[]>): string[][] {
  const sets = new Set<string>();
  for (const [name, others] of heard) {
    for (const other of others) expect(heard.get(other)).toContain(name);
    sets.add(others.join(' '));
  }
  return [...sets].map((set) => set.split(' ')).sort((a, b) => a.length - b.length);
}

describe.each(SIZES)('grudges among %i servers', (size) => {
  const majority = Math.floor(size / 2) + 1;

  test('halves: two disjoint components of nearly equal size', () => {
    for (const heard of draws('halves', size)) {
      const [small = [], large = []] = components(heard);
      expect([small.length, large.length]).toEqual([Math.floor(size / 2), Math.ceil(size / 2)]);
      expect([...small, ...large].sort()).toEqual(namesOf(size));
    }
  });

  test('random-node: one alone, all others together', () => {
    for (const heard of draws('random-node', size))
      expect(components(heard).map(({ length }) => length)).toEqual([1, size - 1]);
  });

  test('majorities-ring: every server hears a majority with itself in it, and no two the same one', () => {
    for (const heard of draws('majorities-ring', size)) {
      for (const [name, others] of heard) {
        expect(others).toHaveLength(majority);
        expect(others).toContain(name);
      }
      expect(new Set([...heard.values()].map((others) => others.join())).size).toBe(size);
    }
  });

  test('bridge: one hears and is heard by all, the others are two components', () => {
    for (const heard of draws('bridge', size)) {
      const bridge = [...heard].find(([, others]) => others.length === size)?.[0] ?? '';
      expect(bridge).not.toBe('');
      const rest = new Map([...heard].filter(([name]) => name !== bridge));
      for (const [name, others] of rest) {
        expect(others).toContain(bridge);
        rest.set(
          name,
          others.filter((other) => other !== bridge),
        );
      }
      const sizes = components(rest).map(({ length }) => length);
      expect(sizes).toHaveLength(2);
      expect((sizes[1] ?? 0) - (sizes[0] ?? 0)).toBeLessThanOrEqual(1);
    }
  });

  test('one-way: some hear none of the others, who hear everybody', () => {
    for (const heard of draws('one-way', size)) {
      const minority = [...heard].filter(([, others]) => others.length < size).map(([name]) => name);
      expect(minority).toHaveLength(Math.floor(size / 2));
      for (const name of minority) expect(heard.get(name)).toEqual(minority);
    }
  });

  test.each(['zone', 'region'] as const)('%s: the servers of one stand apart from all others', (field) => {
    const places = new Map(topologyOf(size).servers.map((server) => [server.name, server[field]]));
    for (const heard of draws(field, size)) {
      const parts = components(heard);
      expect(parts).toHaveLength(2);
      expect(parts.some((part) => new Set(part.map((name) => places.get(name))).size === 1)).toBe(true);
      for (const place of new Set(places.values()))
        expect(parts.filter((part) => part.some((name) => places.get(name) === place))).toHaveLength(1);
    }
  });

  test('bisect: the first half by name, the smaller one, and the others', () => {
    const names = namesOf(size);
    const halves = [names.slice(0, size >> 1), names.slice(size >> 1)];
    for (const heard of draws('bisect', size)) expect(components(heard)).toEqual(halves);
  });

  test('minority-third: fewer than a third apart from all others', () => {
    for (const heard of draws('minority-third', size)) {
      const [third = [], others = []] = components(heard);
      expect(third).toHaveLength(Math.max(1, Math.floor((size - 1) / 3)));
      expect(third.length + others.length).toBe(size);
    }
  });

  test('majorities-ring-stochastic: every server hears a majority, mutually, and nobody many more than others', () => {
    for (const heard of draws('majorities-ring-stochastic', size)) {
      for (const [name, others] of heard) {
        expect(others).toContain(name);
        expect(others.length).toBeGreaterThanOrEqual(majority);
        for (const other of others) expect(heard.get(other)).toContain(name);
      }
      const heardTimes = [...heard.values()].map(({ length }) => length);
      expect(Math.max(...heardTimes) - majority).toBeLessThanOrEqual(2);
    }
  });
});

test('primaries are found when the partition begins: nothing is drawn', () => {
  expect(drawGrudge(new Random('1'), 'primaries', topologyOf(5))).toEqual({});
});

test('replicas: one server of a quorum against the others of it', () => {
  const { clients, servers } = topologyOf(6);
  const shards = servers.map((server, i) => ({ ...server, votes: true, quorum: i < 3 ? 'a' : 'b' }));
  for (const seed of SEEDS) {
    const grudge = drawGrudge(new Random(`${seed}`), 'replicas', { clients, servers: shards });
    const names = Object.keys(grudge).toSorted();
    expect([
      ['s1', 's2', 's3'],
      ['s4', 's5', 's6'],
    ]).toContainEqual(names);
    const [victim, ...others] = Object.entries(grudge).toSorted(([, a], [, b]) => b.length - a.length);
    expect(others).toEqual(victim?.[1].map((name) => [name, [victim[0]]]));
  }
});

test('other seeds cut elsewhere', () => {
  const cuts = draws('halves', 5).map((heard) => JSON.stringify(components(heard)));
  // There are ten halves of five.
  expect(new Set(cuts).size).toBeGreaterThan(5);
});

const SWIZZLE: FaultOf<'partition'> = {
  kind: 'partition',
  id: 7_001,
  atMicros: 500_000,
  durationMicros: 1,
  shape: 'swizzle',
  grudge: {},
};

function endOf({ atMicros, durationMicros }: FaultOf<'partition'>): number {
  return atMicros + durationMicros;
}

describe('drawSwizzle', () => {
  test.each(SEEDS)('cuts every link of one server, each both ways by a separate fault (seed %i)', (seed) => {
    const links = drawSwizzle(new Random(`${seed}`), SWIZZLE, topologyOf(5));
    expect(links.map(({ id }) => id)).toEqual([7_001, 7_002, 7_003, 7_004]);
    const [victim = ''] = Object.keys(links[0]?.grudge ?? {});
    const ends = links.map(({ grudge }) => grudge[victim]?.[0] ?? '');
    expect(links.map(({ grudge }) => grudge)).toEqual(ends.map((end) => ({ [victim]: [end], [end]: [victim] })));
    expect([victim, ...ends].toSorted()).toEqual(['s1', 's2', 's3', 's4', 's5']);
  });

  test.each(SEEDS)('leaves it alone for a while, then gives the links back one by one (seed %i)', (seed) => {
    const links = drawSwizzle(new Random(`${seed}`), SWIZZLE, topologyOf(5));
    const lastCut = Math.max(...links.map(({ atMicros }) => atMicros));
    expect(lastCut - SWIZZLE.atMicros).toBeLessThan(100_000);
    const ends = links.map(endOf);
    expect(Math.min(...ends) - lastCut).toBeGreaterThanOrEqual(600_000);
    expect(ends).toEqual(ends.toSorted((a, b) => a - b));
  });

  test('another seed takes another server', () => {
    const victims = SEEDS.map(
      (seed) => Object.keys(drawSwizzle(new Random(`${seed}`), SWIZZLE, topologyOf(5))[0]?.grudge ?? {})[0],
    );
    expect(new Set(victims).size).toBe(5);
  });
});

function partition(shape: FaultOf<'partition'>['shape'], grudge: Grudge): FaultOf<'partition'> {
  return { kind: 'partition', id: 3, atMicros: 1_000, durationMicros: 5_000_000, shape, grudge };
}

const SPLIT = { s1: ['s2', 's3'], s2: ['s1'], s3: ['s1'] };

describe('a partition', () => {
  test('cuts off servers with their local clients until it ends', () => {
    const { simulation, isAnswered, faultLines } = fieldUnder([partition('halves', SPLIT)], { servers: 3 });
    simulation.kernel.runUntil(1_000);
    const pairs = [
      ['s1', 's2'],
      ['s2', 's1'],
      ['s2', 's3'],
      ['c1', 's1'],
      ['c1', 's2'],
      ['c2', 's1'],
      ['c2', 's3'],
    ] as const;
    const answered = (): string[] => pairs.filter(([from, to]) => isAnswered(from, to)).map((pair) => pair.join(' '));
    expect(answered()).toEqual(['s2 s3', 'c1 s1', 'c2 s3']);
    simulation.kernel.runUntil(5_001_000);
    expect(answered()).toHaveLength(pairs.length);
    expect(faultLines()).toEqual([
      [1_000, 'start-partition', { fault: 3, shape: 'halves', grudge: SPLIT }],
      [5_001_000, 'stop-partition', { fault: 3, shape: 'halves', grudge: SPLIT }],
    ]);
  });

  test('one-way: a server that cannot receive can still send', () => {
    const { simulation } = fieldUnder([partition('one-way', { s1: ['s2'] })], { servers: 3 });
    simulation.kernel.runUntil(1_000);
    const { network } = simulation.kernel;
    expect([network.isCut('s2', 's1'), network.isCut('s1', 's2')]).toEqual([true, false]);
    expect([network.isCut('s2', 'c1'), network.isCut('c2', 's1'), network.isCut('s1', 'c2')]).toEqual([
      true,
      true,
      false,
    ]);
  });

  test('of primaries isolates each that leads when it begins', () => {
    const isPrimary = (name: string): boolean => name === 's2' || name === 's3';
    const { simulation, isAnswered, faultLines } = fieldUnder([partition('primaries', {})], { servers: 4, isPrimary });
    simulation.kernel.runUntil(1_000);
    const others = ['s1', 's2', 's3', 's4'];
    const reached = others.flatMap((from) =>
      others.filter((to) => to > from && isAnswered(from, to)).map((to) => `${from} ${to}`),
    );
    expect(reached).toEqual(['s1 s4']);
    expect(faultLines()[0]?.[2]).toMatchObject({ grudge: { s1: ['s2', 's3'], s2: ['s1', 's3', 's4'] } });
  });

  test('of shape swizzle cuts the drawn link of the leader, which replaces the drawn server', () => {
    const link = { s1: ['s4'], s4: ['s1'] };
    const beginningWhileLedBy = (leader: string | undefined): unknown => {
      const isPrimary = (name: string): boolean => name === leader;
      const { simulation, faultLines } = fieldUnder([partition('swizzle', link)], { servers: 4, isPrimary });
      simulation.kernel.runUntil(1_000);
      return faultLines()[0]?.[2];
    };
    const begun = (grudge: Grudge): unknown => ({ fault: 3, shape: 'swizzle', grudge });
    expect(beginningWhileLedBy(undefined)).toEqual(begun(link));
    expect(beginningWhileLedBy('s1')).toEqual(begun(link));
    expect(beginningWhileLedBy('s2')).toEqual(begun({ s2: ['s4'], s4: ['s2'] }));
    expect(beginningWhileLedBy('s4')).toEqual(begun(link));
  });

  test('of shape replicas cuts off the primary of that quorum, whoever else leads', () => {
    const isPrimary = (name: string): boolean => name === 's1' || name === 's3';
    const planned = { s2: ['s3', 's4'], s3: ['s2'], s4: ['s2'] };
    const { simulation, isAnswered } = fieldUnder([partition('replicas', planned)], { servers: 4, isPrimary });
    simulation.kernel.runUntil(1_000);
    const reached = ['s1', 's2', 's4'].filter((name) => isAnswered('s3', name));
    expect([reached, isAnswered('s1', 's4'), isAnswered('s2', 's4')]).toEqual([['s1'], true, true]);
  });

  test('that overlaps another leaves what the other cuts, whichever ends first', () => {
    const first: FaultOf<'partition'> = { ...partition('halves', SPLIT), id: 1, durationMicros: 100_000 };
    const second: FaultOf<'partition'> = {
      ...partition('halves', { s1: ['s2'], s2: ['s1'] }),
      id: 2,
      atMicros: 50_000,
    };
    const { simulation } = fieldUnder([first, second], { servers: 3 });
    const { network } = simulation.kernel;
    const cut = (): boolean[] => [network.isCut('s1', 's2'), network.isCut('s1', 's3'), network.isCut('c1', 'c2')];
    simulation.kernel.runUntil(60_000);
    expect(cut()).toEqual([true, true, true]);
    simulation.kernel.runUntil(200_000);
    expect(cut()).toEqual([true, false, true]);
    simulation.kernel.runUntil(6_000_000);
    expect(cut()).toEqual([false, false, false]);
  });
});
