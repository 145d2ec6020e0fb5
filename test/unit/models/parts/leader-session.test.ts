import { expect, test } from 'vitest';
import { LeaderSession } from '../../../../src/models/parts/leader-session.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';

const TRY_MICROS = 100_000;

test('requests with time for one try each find the leader behind servers that are silent', () => {
  const answers: unknown[] = [];
  function* work(host: Host<Message>): Task<void> {
    const session = new LeaderSession(host, ['n2', 'n3', 'n4']);
    for (let i = 0; i < 4; i++) answers.push(yield* session.ask({ kind: 'ask' }, TRY_MICROS, TRY_MICROS));
  }
  const receive = (request: Request, { name }: Host): void => {
    if (name === 'n4') request.reply({ status: 'done' });
  };
  clusterWithTask(work, receive, { names: ['n1', 'n2', 'n3', 'n4'] }).kernel.runUntil(1_000_000);
  expect(answers).toEqual([undefined, undefined, { status: 'done' }, { status: 'done' }]);
});

test('hints that lead in a circle are followed ever more slowly, and the leader is found soon after its election', () => {
  const ELECTED_MICROS = 1_000_000;
  const sentAt: number[] = [];
  function* work(host: Host<Message>): Task<void> {
    yield* new LeaderSession(host, ['n2', 'n3']).ask({ kind: 'ask' }, TRY_MICROS, 2 * ELECTED_MICROS);
  }
  const receive = (request: Request, { name }: Host): void => {
    sentAt.push(kernel.nowMicros);
    const refusal = { status: 'not-leading', leader: name === 'n2' ? 'n3' : 'n2' };
    request.reply(kernel.nowMicros < ELECTED_MICROS ? refusal : { status: 'done' });
  };
  const { kernel } = clusterWithTask(work, receive, { names: ['n1', 'n2', 'n3'] });
  kernel.runUntil(2 * ELECTED_MICROS);
  expect(sentAt[1]).toBeLessThan(10_000);
  expect(sentAt.length).toBeLessThan(20);
  expect(sentAt.at(-1)).toBeGreaterThan(ELECTED_MICROS);
  expect(sentAt.at(-1)).toBeLessThan(ELECTED_MICROS + 150_000);
});
