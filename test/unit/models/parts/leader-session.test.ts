import { expect, test } from 'vitest';
import { LeaderSession } from '../../../../src/models/parts/leader-session.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Request } from '../../../../src/simulation/request.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';

const TRY_MICROS = 100_000;

test('requests with time for one try each find the leader behind servers that are silent', () => {
  const answers: unknown[] = [];
  function* work(host: Host): Task<void> {
    const session = new LeaderSession(host, ['n2', 'n3', 'n4']);
    for (let nth = 0; nth < 4; nth++) answers.push(yield* session.ask({ kind: 'ask' }, TRY_MICROS, TRY_MICROS));
  }
  const receive = (request: Request, { name }: Host): void => {
    if (name === 'n4') request.reply({ status: 'done' });
  };
  clusterWithTask(work, receive, { names: ['n1', 'n2', 'n3', 'n4'] }).kernel.runUntil(1_000_000);
  expect(answers).toEqual([undefined, undefined, { status: 'done' }, { status: 'done' }]);
});
