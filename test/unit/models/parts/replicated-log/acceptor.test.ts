import { describe, expect, test } from 'vitest';
import { SPANNER } from '../../../../../src/models/spanner/system.ts';
import { inVariant } from '../../../../helpers/models/in-variant.ts';
import { Acceptor, LeaseVotes } from '../../../../../src/models/parts/replicated-log/acceptor.ts';
import type { Host } from '../../../../../src/simulation/host.ts';
import { Simulation } from '../../../../../src/simulation/simulation.ts';
import type { Task } from '../../../../../src/simulation/task.ts';

/** A server with an acceptor on its disk; each incarnation makes the acceptor again. */
class Field {
  readonly simulation: Simulation;
  acceptor!: Acceptor;
  #host!: Host;

  constructor(seed = 1) {
    this.simulation = new Simulation(seed);
    this.simulation.addNode('s1', { rack: 'r', zone: 'z', region: 'eu' }, 'server', (host) => {
      this.#host = host;
      this.acceptor = new Acceptor(host, 'g');
      return { receive: () => undefined };
    });
    this.simulation.start();
  }

  /** The result of a task, if it ended within this time. */
  run<T>(task: (acceptor: Acceptor) => Task<T>, micros = 100_000): T | undefined {
    const result = this.#host.spawn('test', task(this.acceptor));
    this.simulation.kernel.runUntil(this.simulation.kernel.nowMicros + micros);
    return result.value;
  }

  losePowerAndRestart(): void {
    const node = this.simulation.nodeNamed('s1');
    this.simulation.losePower(node);
    this.simulation.restart(node);
  }
}

describe('an acceptor', () => {
  test('promises ballots that only rise', () => {
    const field = new Field();
    expect(field.run((acceptor) => acceptor.prepare(65, 0))).toEqual({ isOk: true, accepted: [], truncatedBelow: 0 });
    expect(field.run((acceptor) => acceptor.prepare(64, 0))).toEqual({ isOk: false, promised: 65 });
    expect(field.run((acceptor) => acceptor.prepare(128, 0))).toEqual({ isOk: true, accepted: [], truncatedBelow: 0 });
  });

  test('accepts under the promised ballot and above, and then promises nothing lower', () => {
    const field = new Field();
    field.run((acceptor) => acceptor.prepare(65, 0));
    expect(field.run((acceptor) => acceptor.accept(64, 0, 'late'))).toEqual({ isOk: false, promised: 65 });
    expect(field.run((acceptor) => acceptor.accept(65, 0, 'a'))).toEqual({ isOk: true });
    expect(field.run((acceptor) => acceptor.accept(130, 1, 'b'))).toEqual({ isOk: true });
    expect(field.run((acceptor) => acceptor.prepare(129, 0))).toEqual({ isOk: false, promised: 130 });
  });

  test('reports the entries accepted from a slot on, each with its highest ballot', () => {
    const field = new Field();
    field.run((acceptor) => acceptor.accept(64, 0, 'a'));
    field.run((acceptor) => acceptor.accept(64, 1, 'b'));
    field.run((acceptor) => acceptor.accept(65, 1, 'c'));
    field.run((acceptor) => acceptor.accept(65, 2, 'd'));
    const accepted = [
      { slot: 1, ballot: 65, command: 'c' },
      { slot: 2, ballot: 65, command: 'd' },
    ];
    expect(field.run((acceptor) => acceptor.prepare(128, 1))).toEqual({
      isOk: true,
      accepted,
      truncatedBelow: 0,
    });
  });

  test('remembers all that it answered when the power fails', () => {
    const field = new Field();
    field.run((acceptor) => acceptor.accept(64, 0, 'a'));
    field.run((acceptor) => acceptor.prepare(129, 0));
    field.losePowerAndRestart();
    expect(field.acceptor.promised).toBe(129);
    expect(field.acceptor.acceptedAt(0)).toEqual({ slot: 0, ballot: 64, command: 'a' });
  });

  test('keeps a snapshot of the truncated prefix and the rest of the log, even after a power loss', () => {
    const field = new Field();
    for (const slot of [0, 1, 2]) field.run((acceptor) => acceptor.accept(64, slot, `c${slot}`));
    field.acceptor.truncate({ slot: 2, state: ['c0', 'c1'] });
    field.run((acceptor) => acceptor.prepare(65, 2));
    field.losePowerAndRestart();
    expect(field.acceptor.snapshot).toEqual({ slot: 2, state: ['c0', 'c1'] });
    expect(field.run((acceptor) => acceptor.prepare(66, 0))).toEqual({
      isOk: true,
      accepted: [{ slot: 2, ballot: 64, command: 'c2' }],
      truncatedBelow: 2,
    });
  });

  test('answers nothing before it is on disk', () => {
    const field = new Field();
    expect(field.run((acceptor) => acceptor.prepare(64, 0), 100)).toBeUndefined();
    expect(field.simulation.nodeNamed('s1').disk.unsynced).toBe(1);
    expect(field.run((acceptor) => acceptor.accept(64, 0, 'a'), 100)).toBeUndefined();
  });

  test('that does not sync promises replies immediately, and may forget them in a power loss', () => {
    const seeds = Array.from({ length: 20 }, (_, i) => i + 1);
    const forgetsUnder = (variant: string | null, seed: number): boolean =>
      inVariant(SPANNER, variant, () => {
        const field = new Field(seed);
        const reply = field.run((acceptor) => acceptor.prepare(64, 0), variant === null ? 100_000 : 0);
        expect(reply).toEqual({ isOk: true, accepted: [], truncatedBelow: 0 });
        field.losePowerAndRestart();
        return field.acceptor.promised < 64;
      });
    expect(seeds.some((seed) => forgetsUnder('unsynced-promise', seed))).toBe(true);
    expect(seeds.some((seed) => forgetsUnder(null, seed))).toBe(false);
  });

  test('that recovers only promises forgets accepted entries', () => {
    const field = new Field();
    field.run((acceptor) => acceptor.accept(64, 0, 'a'));
    inVariant(SPANNER, 'forgets-accepted', () => field.losePowerAndRestart());
    expect(field.acceptor.promised).toBe(64);
    expect(field.acceptor.acceptedAt(0)).toBeUndefined();
  });
});

test('a restarted server does not vote until all its possible earlier votes have expired', () => {
  let now = 1_000;
  const votesOf = (isRestart: boolean): LeaseVotes =>
    new LeaseVotes({
      host: { sometimes() {} },
      clock: { now: () => ({ earliest: now, latest: now }) },
      leaseMicros: 500,
      isRestart,
    });
  const restarted = votesOf(true);
  expect([votesOf(false).isFreeFor('s2'), restarted.isFreeFor('s2')]).toEqual([true, false]);
  now += 501;
  expect(restarted.isFreeFor('s2')).toBe(true);
});

test.each([
  ['remembers', false],
  ['has forgotten in a restart', true],
])('a message of a former leader does not free a vote that a replica %s', (_, isRestart) => {
  let now = 1_000;
  const votes = new LeaseVotes({
    host: { sometimes() {} },
    clock: { now: () => ({ earliest: now, latest: now }) },
    leaseMicros: 500,
    isRestart,
  });
  if (!isRestart) votes.give('successor');
  now = 1_100;
  votes.give('former');
  now = 1_500;
  expect(votes.isFreeFor('former')).toBe(false);
  now = 1_501;
  expect([votes.isFreeFor('former'), votes.isFreeFor('successor')]).toEqual([true, false]);
});

test.each([
  ['an earlier vote for the candidate', ['self'], [], 1_500],
  ['a vote for a leader that was heard during the campaign', [], ['leader'], 1_700],
  ['that vote behind a late message of the candidate', [], ['leader', 'self'], 1_700],
])('a withdrawal leaves %s', (_, before, during, until) => {
  let now = 1_000;
  const votes = new LeaseVotes({
    host: { sometimes() {} },
    clock: { now: () => ({ earliest: now, latest: now }) },
    leaseMicros: 500,
    isRestart: false,
  });
  for (const name of before) votes.give(name);
  const votedUntil = votes.until;
  now = 1_100;
  votes.give('self');
  now = 1_200;
  for (const name of during) votes.give(name);
  votes.withdraw('self', votedUntil);
  now = until;
  expect(votes.isFreeFor('rival')).toBe(false);
  now++;
  expect(votes.isFreeFor('rival')).toBe(true);
});
