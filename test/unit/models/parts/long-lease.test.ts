import { expect, test } from 'vitest';
import { FencedLease, type LeaseMessage } from '../../../../src/models/parts/fenced-lease.ts';
import { CLOCK_START_MICROS } from '../../../../src/simulation/clock.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import { clusterOf } from '../../../helpers/cluster.ts';

const SECOND = 1_000_000;
const HOUR = 3_600 * SECOND;
const NAMES = ['n1', 'n2', 'n3'];

test('a holder that steps down from a lease of hours does not leave its group without one until it ends', () => {
  const leases = new Map<string, FencedLease>();
  const holders: (readonly [name: string, token: number])[] = [];
  const options = {
    group: 'g',
    members: NAMES,
    lengthMicros: SECOND,
    idleLengthMicros: 2 * HOUR,
    marginMicros: 10_000,
  };
  const start = (host: Host<Message>): void => {
    const elected = (token: number): void => void holders.push([host.name, token]);
    const lease = new FencedLease({
      host,
      ...options,
      owner: { elected, deposed: () => undefined, idleMicros: () => HOUR },
    });
    leases.set(host.name, lease);
    lease.start();
  };
  const receive = (request: Request<LeaseMessage>, host: Host<Message>): void =>
    leases.get(host.name)!.receive(request);
  const simulation = clusterOf({ start, receive }, { names: NAMES });
  const { kernel } = simulation;
  simulation.start();
  kernel.runUntil(3 * SECOND);
  // A new holder does not count its time as a standby as idle.
  expect(leases.get(holders[0]![0])!.until - CLOCK_START_MICROS).toBeLessThan(5 * SECOND);
  kernel.runUntil(60 * SECOND);
  // At the renewal after an hour, one voter has a higher token from a split vote, and the other one does not answer.
  const [holder, token] = holders[0]!;
  const [ahead = '', silent = ''] = NAMES.filter((name) => name !== holder);
  leases.get(ahead)!.voter.promised = token + 1;
  kernel.network.beginCut(silent, holder);
  kernel.runUntil(HOUR + 60 * SECOND);
  expect(leases.get(holder)!.isHeld(token)).toBe(false);
  expect(holders.filter(([name, its]) => leases.get(name)!.isHeld(its))).toHaveLength(1);
});

test('an idle server that is cut off keeps requesting votes, with backoff', () => {
  const options = { group: 'g', members: NAMES, lengthMicros: SECOND, idleLengthMicros: HOUR, marginMicros: 10_000 };
  let lease: FencedLease | undefined;
  let inquiries = 0;
  const start = (host: Host<Message>): void => {
    if (host.name !== 'n1') return;
    lease = new FencedLease({
      host,
      ...options,
      owner: {
        elected: () => undefined,
        deposed: () => undefined,
        idleMicros: () => HOUR,
      },
    });
    lease.start();
  };
  const receive = (request: Request<LeaseMessage>, { name }: Host): void => {
    if (name === 'n1') lease?.receive(request);
    if (name === 'n2') inquiries++;
  };
  const simulation = clusterOf({ start, receive }, { names: NAMES });
  simulation.start();
  simulation.kernel.runUntil(HOUR);
  // At the usual rate, there would be two a second.
  expect(inquiries).toBeLessThan(100);
  const before = inquiries;
  simulation.kernel.runUntil(HOUR + HOUR / 4 + SECOND);
  expect(inquiries).toBeGreaterThan(before);
});

test('after a long partition, the first request makes a group of idle servers elect a holder', () => {
  const options = { group: 'g', members: NAMES, lengthMicros: SECOND, idleLengthMicros: HOUR, marginMicros: 10_000 };
  const leases = new Map<string, FencedLease>();
  const holders: string[] = [];
  let asked: string | undefined = undefined;
  const start = (host: Host<Message>): void => {
    const elected = (): void => void holders.push(host.name);
    const idleMicros = (): number => (host.name === asked ? 0 : HOUR);
    leases.set(
      host.name,
      new FencedLease({ host, ...options, owner: { elected, deposed: () => undefined, idleMicros } }),
    );
    leases.get(host.name)!.start();
  };
  const receive = (request: Request<LeaseMessage>, { name }: Host): void => leases.get(name)!.receive(request);
  const simulation = clusterOf({ start, receive }, { names: NAMES });
  const { kernel } = simulation;
  const links = NAMES.flatMap((from) => NAMES.map((to) => [from, to] as const)).filter(([from, to]) => from !== to);
  for (const link of links) kernel.network.beginCut(...link);
  simulation.start();
  kernel.runUntil(HOUR);
  for (const link of links) kernel.network.endCut(...link);
  asked = 'n2';
  expect(leases.get(asked)!.redirect()).toBeNull();
  kernel.runUntil(HOUR + SECOND);
  expect(holders).toEqual(['n2']);
});

test('a request wakes a server that stepped down long ago, to which all votes are still bound', () => {
  const options = {
    group: 'g',
    members: NAMES,
    lengthMicros: SECOND,
    idleLengthMicros: 2 * HOUR,
    marginMicros: 10_000,
  };
  const leases = new Map<string, FencedLease>();
  const holders: string[] = [];
  let idleMicros = HOUR;
  const start = (host: Host<Message>): void => {
    const elected = (): void => void holders.push(host.name);
    leases.set(
      host.name,
      new FencedLease({ host, ...options, owner: { elected, deposed: () => undefined, idleMicros: () => idleMicros } }),
    );
    leases.get(host.name)!.start();
  };
  const receive = (request: Request<LeaseMessage>, { name }: Host): void => leases.get(name)!.receive(request);
  const simulation = clusterOf({ start, receive }, { names: NAMES });
  const { kernel } = simulation;
  simulation.start();
  kernel.runUntil(60 * SECOND);
  // The holder's renewals arrive, but no answer does. It steps down after two hours.
  const holder = holders[0]!;
  const others = NAMES.filter((name) => name !== holder);
  for (const other of others) kernel.network.beginCut(other, holder);
  kernel.runUntil(2 * HOUR + 600 * SECOND);
  for (const other of others) kernel.network.endCut(other, holder);
  idleMicros = 0;
  leases.get(holder)!.redirect();
  kernel.runUntil(2 * HOUR + 601 * SECOND);
  expect(holders).toEqual([holder, holder]);
});
