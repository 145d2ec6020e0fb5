// Compares the rule for what is owed with a brute force over all sets of servers.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { majorityServes } from '../../src/checkers/availability/majority-serves.ts';
import { minorityRefuses } from '../../src/checkers/availability/minority-refuses.ts';
import type { Need } from '../../src/history/needs.ts';
import { Recording } from '../helpers/recording.ts';
import { scaled } from '../helpers/scale.ts';

/** A quorum system, both as a claim states it and as a plain predicate. */
interface Quorums {
  readonly need: Need | undefined;
  isEnough(set: readonly number[]): boolean;
}

const nameOf = (server: number): string => `s${server}`;
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

function quorumSystems(groups: readonly number[]): fc.Arbitrary<Quorums> {
  const all = [...groups.keys()];
  const countIn = (set: readonly number[], group: number): number => set.filter((s) => groups[s] === group).length;
  const majorities: Quorums = {
    need: undefined,
    isEnough: (set) => groups.every((group) => countIn(set, group) > countIn(all, group) / 2),
  };
  const ofGroup = fc.constantFrom(...groups).chain((group) =>
    fc.integer({ min: 1, max: countIn(all, group) }).map((atLeast) => ({
      need: { atLeast, of: `q${group}` },
      isEnough: (set: readonly number[]) => countIn(set, group) >= atLeast,
    })),
  );
  const weighted = fc
    .array(fc.integer({ min: 1, max: 4 }), { minLength: all.length, maxLength: all.length })
    .map((weights) => ({
      need: { atLeast: 'majority' as const, of: Object.fromEntries(weights.map((weight, s) => [nameOf(s), weight])) },
      isEnough: (set: readonly number[]) => sum(set.map((s) => weights[s]!)) > sum(weights) / 2,
    }));
  const single = fc
    .constantFrom(...all)
    .map((server) => ({ need: nameOf(server), isEnough: (set: readonly number[]) => set.includes(server) }));
  const simple = fc.oneof(ofGroup, weighted, single);
  const nested = fc.array(simple, { minLength: 1, maxLength: 3 }).chain((parts) =>
    fc.integer({ min: 1, max: parts.length }).map((atLeast) => ({
      need: { atLeast, of: parts.map(({ need }) => need) },
      isEnough: (set: readonly number[]) => parts.filter(({ isEnough }) => isEnough(set)).length >= atLeast,
    })),
  );
  return fc.oneof(fc.constant(majorities), simple, nested);
}

const situations = fc.array(fc.nat(1), { minLength: 2, maxLength: 7 }).chain((groups) => {
  const server = fc.nat(groups.length - 1);
  return fc.record({
    groups: fc.constant(groups),
    quorums: quorumSystems(groups),
    down: fc.uniqueArray(server, { maxLength: 2 }),
    lossy: fc.uniqueArray(server, { maxLength: 1 }),
    cuts: fc.array(
      fc.tuple(server, server).filter(([from, to]) => from !== to),
      { minLength: 1, maxLength: 6 },
    ),
    home: server,
    isPinned: fc.boolean(),
  });
});

type Situation = typeof situations extends fc.Arbitrary<infer One> ? One : never;

/** Five writes with the same outcome, a second apart. */
function record({ groups, quorums, down, lossy, cuts, home, isPinned }: Situation, outcome: 'ok' | 'fail'): Recording {
  const servers = groups.map((group, server) => ({ name: nameOf(server), votes: true, quorum: `q${group}` }));
  const recording = new Recording([], [nameOf(home)], servers).needing(quorums.need);
  recording.declare({ write: { access: 'write', requires: 'quorum', isPinned } });
  // Without a known leader, the lossy server might be it.
  recording.observe(nameOf(groups.length), 'elected', { group: 'log' });
  cuts.forEach(([from, to], id) => recording.start('partition', id, { grudge: { [nameOf(to)]: [nameOf(from)] } }));
  for (const server of down) recording.start('crash', server, { targets: [nameOf(server)] });
  for (const server of lossy) recording.start('loss', server, { targets: [nameOf(server)], perMillion: 100_000 });
  for (let i = 0; i < 5; i++) recording.wait(1_000).invoke(0, 'write', ['x', i]).complete(0, outcome);
  return recording.final();
}

test('an answer is owed exactly if the client has no broken link, and reaches enough usable servers that reach each other', async () => {
  const outcomes = new Set<boolean>();
  await fc.assert(
    fc.property(situations, (situation) => {
      const { groups, quorums, down, lossy, cuts, home, isPinned } = situation;
      const all = [...groups.keys()];
      const isOpen = (a: number, b: number): boolean =>
        !cuts.some(([x, y]) => (x === a && y === b) || (x === b && y === a));
      const usable = all.filter((server) => !down.includes(server) && !lossy.includes(server));
      const sets = Array.from({ length: 2 ** all.length }, (_, bits) =>
        usable.filter((server) => (bits >> server) & 1),
      );
      const isOwed =
        usable.every((a) =>
          all.every((b) => down.includes(b) || !isOpen(home, a) || !isOpen(a, b) || isOpen(home, b)),
        ) &&
        sets.some(
          (set) =>
            set.some((server) => (isPinned ? server === home : groups[server] === groups[home])) &&
            set.every((a) => isOpen(home, a) && set.every((b) => isOpen(a, b))) &&
            quorums.isEnough(set),
        );

      const { verdict } = majorityServes({ failoverMicros: 1_000_000 }).check(record(situation, 'fail').history());
      expect(verdict).toBe(isOwed ? 'violated' : 'vacuous');
      outcomes.add(isOwed);
    }),
    { numRuns: scaled(20_000) },
  );
  expect(outcomes.size).toBe(2);
});

test('a write must be refused exactly if the servers with a path to and from its client are not enough', async () => {
  const outcomes = new Set<boolean>();
  const stated = situations.filter(({ quorums }) => quorums.need !== undefined);
  await fc.assert(
    fc.property(stated, (situation) => {
      const { groups, quorums, down, cuts, home } = situation;
      const running = [...groups.keys()].filter((server) => !down.includes(server));
      const hasPath = (from: number, to: number, via: readonly number[]): boolean =>
        !cuts.some(([x, y]) => x === from && y === to) ||
        via.some(
          (next) =>
            hasPath(from, next, []) &&
            hasPath(
              next,
              to,
              via.filter((other) => other !== next),
            ),
        );
      const reached = running.filter((server) => hasPath(home, server, running) && hasPath(server, home, running));
      const mustRefuse = !quorums.isEnough(reached);

      const { verdict } = minorityRefuses().check(record(situation, 'ok').history());
      expect(verdict).toBe(mustRefuse ? 'violated' : 'vacuous');
      outcomes.add(mustRefuse);
    }),
    { numRuns: scaled(10_000) },
  );
  expect(outcomes.size).toBe(2);
});
