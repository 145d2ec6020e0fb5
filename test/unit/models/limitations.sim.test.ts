// A limitation must not hide an outage beside it. These tests write a fault and an outage into a healthy run's history.
import { describe, expect, test } from 'vitest';
import { checkClaim } from '../../../src/checkers/core/claims/check-claim.ts';
import { defineSystem } from '../../../src/definition/systems/define-system.ts';
import { History } from '../../../src/history/history.ts';
import { drawPlan as drawFor } from '../../../src/search/plans/draw-plan.ts';
import { simulatePlan } from '../../../src/search/plans/run-plan.ts';
import { drawPlan, simulate, systemNamed, SYSTEMS } from '../../helpers/bundled.ts';

const LOSS = { fault: 1, perMillion: 300_000 };

/** Fails every request before the nemesis event `until`. `before` returns the entries to insert before each entry. */
function judgeOutage(system: string, history: History, before: (entry, index: number) => object[], until = 'heal') {
  const end = history.nemesis().find(({ f }) => f === until).index;
  const entries = history.operations.flatMap((entry, index) => {
    const isAnswer = typeof entry.process === 'number' && entry.type !== 'invoke' && index < end;
    const added = before(entry, index).map((one) => ({ process: 'nemesis', type: 'info', time: entry.time, ...one }));
    return [...added, isAnswer ? { ...entry, type: 'fail', error: 'unavailable' } : entry];
  });
  const guarantees = systemNamed(system).claim.guarantees.filter(({ name }) => name === 'majority-serves');
  const changed = new History(entries.map((entry, index) => ({ ...entry, index })));
  const { verdict, caveats = [] } = checkClaim(changed, { guarantees, tradeoffs: [] });
  return { isFound: verdict === 'violated', isExcused: caveats.some((note) => note.startsWith('known limitation')) };
}

const healthyRun = (system: string) => simulate(drawPlan({ system, preset: 'none', seed: 1 })).history;
const WITH_SLOW_LEADER = SYSTEMS.filter(({ claim }) => claim.limitations?.includes('slow-leader'));

describe.each(WITH_SLOW_LEADER.map(({ name }) => name))('a slow leader of %s', (system) => {
  /** Judges an outage during which a server is slow until some time. */
  function withSlow(history: History, server: string, untilNanos: number) {
    const value = { ...LOSS, targets: [server] };
    const stop = history.operations.findIndex(({ f, time }) => f === 'heal' || time > untilNanos);
    const events = { 1: [{ f: 'start-loss', value }], [stop]: [{ f: 'stop-loss', value }] };
    return judgeOutage(system, history, (_, index) => events[index] ?? [], untilNanos < Infinity ? 'final' : 'heal');
  }

  test('excuses an outage only while it is slow, and a slow follower excuses none', () => {
    const history = healthyRun(system);
    const leaders = new Set(history.observations('elected').map(({ process }) => String(process)));
    const voters = history.operations[0].value.servers.filter(({ votes }) => votes).map(({ name }) => name);
    const whileSlow = voters.map((name) => ({ leads: leaders.has(name), ...withSlow(history, name, Infinity) }));
    expect(whileSlow).toContainEqual({ leads: true, isExcused: true, isFound: false });
    for (const one of whileSlow) if (!one.leads) expect(one).toEqual({ leads: false, isExcused: false, isFound: true });
    expect(withSlow(history, [...leaders][0], 1e8).isFound).toBe(true);
  });
});

test('a full chat server excuses only the sends of the user that it turned away', () => {
  const history = healthyRun('whatsapp');
  const sends = history.invocations.filter(({ invoke }) => invoke.value?.from !== undefined);
  const withoutRoomFor = (isTurnedAway: (user: string) => boolean) =>
    judgeOutage('whatsapp', history, (entry, index) => {
      // Answers are owed only after some fault.
      if (index === 1)
        return ['start-loss', 'stop-loss'].map((f) => ({
          f,
          value: { ...LOSS, targets: [history.operations[0].value.servers[0].name] },
        }));
      const user = sends.find(({ completion }) => completion === entry)?.invoke.value.from;
      return user !== undefined && isTurnedAway(user) ? [{ process: 'chat-1', f: 'no-room', value: { user } }] : [];
    });
  expect(withoutRoomFor(() => true)).toEqual({ isExcused: true, isFound: false });
  expect(withoutRoomFor((user) => user === sends[0].invoke.value.from)).toEqual({ isExcused: true, isFound: true });
});

test('every other limitation has such a test in kafka/limitations.sim.test.ts', () => {
  const others = SYSTEMS.flatMap(({ name, claim }) =>
    (claim.limitations ?? []).filter((one) => one !== 'slow-leader').map(() => name),
  );
  expect(others.toSorted()).toEqual(['kafka', 'kafka', 'whatsapp']);
});

test('stripe serves beside a server that gets no replies, and is caught if its payments need every database', () => {
  const { definition } = systemNamed('stripe');
  function needingAll(host, context) {
    const program = definition.server(host, context);
    const receive = program.receive.bind(program);
    function* pay(request) {
      const { isReached } = yield* host.quorum(['db-1', 'db-2', 'db-3'], { kind: 'probe' }, 3, 200_000, () => true);
      if (isReached) receive(request);
      else request.reply({ status: 'unavailable' });
    }
    program.receive = (request) => {
      if (request.kind === 'probe') request.reply(true);
      else if (request.kind === 'post-payment') host.spawn('probe', pay(request));
      else receive(request);
    };
    return program;
  }
  const presets = [{ name: 'mute', kinds: [], lasting: { outages: ['mute-server'] } }];
  const verdictsWith = (server) => {
    const system = defineSystem({ ...definition, server, presets });
    return [1, 2, 3, 4].map(
      (seed) => simulatePlan(system, drawFor(system, { preset: 'mute', seed })).result.claimResult.verdict,
    );
  };
  expect(verdictsWith(definition.server)).not.toContain('violated');
  expect(verdictsWith(needingAll)).toContain('violated');
});
