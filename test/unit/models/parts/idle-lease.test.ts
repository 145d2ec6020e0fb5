import { expect, test } from 'vitest';
import { checkLeaseDisjointness } from '../../../../src/checkers/leases/lease-disjointness.ts';
import { History } from '../../../../src/history/history.ts';
import { FencedLease, type LeaseMessage } from '../../../../src/models/parts/fenced-lease.ts';
import { CLOCK_START_MICROS } from '../../../../src/simulation/clock.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import { Nemesis } from '../../../../src/nemesis/nemesis.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import { clusterOf } from '../../../helpers/cluster.ts';

const SECOND = 1_000_000;
const IDLE_MICROS = 60 * SECOND;
const TIMER_MICROS = 600 * SECOND;
const NAMES = ['n1', 'n2', 'n3'];

/** A group with leases of a second, after a minute without requests. */
function idleGroup(faults: readonly Fault[] = []) {
  const leases = new Map<string, FencedLease>();
  const terms: (readonly [name: string, token: number])[] = [];
  const start = (host: Host<Message>): void => {
    const owner = {
      elected: (token: number) => void terms.push([host.name, token]),
      deposed: () => undefined,
      nextWorkAt: () => CLOCK_START_MICROS + TIMER_MICROS,
    };
    const lease = new FencedLease({
      host,
      group: 'g',
      members: NAMES,
      lengthMicros: SECOND,
      marginMicros: 10_000,
      owner,
    });
    leases.set(host.name, lease);
    lease.start();
  };
  const receive = (request: Request<LeaseMessage>, { name }: Host): void => leases.get(name)!.receive(request);
  const simulation = clusterOf({ start, receive }, { names: NAMES });
  const nemesis = new Nemesis(simulation, faults);
  simulation.start();
  simulation.kernel.runUntil(IDLE_MICROS);
  const holdersAt = (micros: number): readonly string[] => {
    simulation.kernel.runUntil(micros);
    return terms.filter(([name, token]) => leases.get(name)!.isHeld(token)).map(([name]) => name);
  };
  const holder = terms.at(-1)![0];
  return { simulation, nemesis, leases, terms, holdersAt, holder, others: NAMES.filter((name) => name !== holder) };
}

test('an idle group does nothing, and a request renews the lease without an election', () => {
  const { simulation, leases, terms, holdersAt, holder } = idleGroup();
  const { events } = simulation.kernel.digest;
  expect(holdersAt(2 * IDLE_MICROS)).toEqual([]);
  expect(simulation.kernel.digest.events).toBe(events);
  leases.get(holder)!.wake();
  expect(holdersAt(2 * IDLE_MICROS + SECOND / 10)).toEqual([holder]);
  expect(terms).toHaveLength(1);
});

test('a request to another server replaces a holder that has died while idle', () => {
  const { simulation, leases, holdersAt, holder, others } = idleGroup();
  simulation.crash(simulation.nodeNamed(holder));
  leases.get(others[0]!)!.wake();
  expect(holdersAt(IDLE_MICROS + SECOND)).toEqual([others[0]]);
});

test('a holder that has died while idle is replaced when its timer is due', () => {
  const { simulation, holdersAt, holder } = idleGroup();
  simulation.crash(simulation.nodeNamed(holder));
  expect(holdersAt(TIMER_MICROS - 1)).toEqual([]);
  expect(holdersAt(TIMER_MICROS + 2 * SECOND)).toHaveLength(1);
});

test('a holder that dies after it has woken is replaced without a further request', () => {
  const { simulation, leases, holdersAt, holder, others } = idleGroup();
  leases.get(holder)!.wake();
  expect(holdersAt(IDLE_MICROS + SECOND / 10)).toEqual([holder]);
  simulation.crash(simulation.nodeNamed(holder));
  expect(others).toContain(holdersAt(IDLE_MICROS + 3 * SECOND)[0]);
});

test.each([0, 500, 2_000, 5_000, 100_000])(
  'a lease does not overlap its successor if its holder loses power %d µs after an idle time',
  (delayMicros) => {
    const atMicros = IDLE_MICROS + 1 + delayMicros;
    const targets = [idleGroup().holder];
    const { simulation, leases, holdersAt, holder } = idleGroup([
      { kind: 'power-loss', id: 1, atMicros, durationMicros: 1_000, targets },
    ]);
    leases.get(holder)!.wake();
    holdersAt(atMicros + 2_000);
    // The other voters are still bound to this server, and would elect it again at once.
    leases.get(holder)!.wake();
    expect(holdersAt(atMicros + 3 * SECOND)).toHaveLength(1);
    expect(checkLeaseDisjointness(new History(simulation.recorder.operations)).verdict).toBe('holds');
  },
);
