import { expect, test } from 'vitest';
import { GroupMember } from '../../../../src/models/kafka/clients/worker.ts';
import { Session } from '../../../../src/models/kafka/clients/session.ts';
import { drawConfig, readConfig } from '../../../../src/models/kafka/servers/config.ts';
import type { KafkaMessage } from '../../../../src/models/kafka/servers/messages.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';

const BROKER = 'n2';
const PARTITION = 'orders-0';

/** The partitions revoked by a cooperative member that joins twice and is assigned the same partition both times. */
function givenUp(wasLeftBehind: boolean): readonly string[] {
  const revoked: string[] = [];
  let joins = 0;
  const receive = (request: Request): void => {
    const { kind } = request.message as KafkaMessage;
    if (kind === 'group-heartbeat') return request.reply({ status: 'ok', mustJoin: joins === 1 });
    joins++;
    request.reply({
      status: 'ok',
      generation: joins,
      partitions: [PARTITION],
      wasLeftBehind: joins > 1 && wasLeftBehind,
    });
  };
  function* work(host: Host<Message>): Task<void> {
    const config = readConfig({ ...drawConfig(new Random('member')), isCooperative: true });
    const session = new Session({ host, config, servers: [BROKER], home: BROKER });
    const member = new GroupMember({ host, config, session, revoked: (partition) => revoked.push(partition) });
    member.start();
    yield* member.awaitPartitions(Infinity);
  }
  clusterWithTask(work, receive, { names: ['n1', BROKER] }).kernel.runUntil(10_000_000);
  expect(joins).toBeGreaterThan(1);
  return revoked;
}

test('a member keeps its partitions through a rebalance in which it took part', () => {
  expect(givenUp(false)).toEqual([]);
});

test('a member that missed a generation revokes even the partitions that it is assigned again', () => {
  expect(givenUp(true)[0]).toBe(PARTITION);
});

test.each([
  { isCooperative: true, lostJoin: 3, expected: [[], [PARTITION], [], []] },
  { isCooperative: false, lostJoin: 2, expected: [[], [], []] },
])(
  'a member that has given up a partition repeats a lost join unasked (cooperative: $isCooperative)',
  ({ isCooperative, lostJoin, expected }) => {
    const owned: (readonly string[])[] = [];
    const receive = (request: Request): void => {
      const message = request.message as KafkaMessage;
      if (message.kind !== 'join-group') return request.reply({ status: 'ok', mustJoin: owned.length === 1 });
      const generation = owned.push(message.owned);
      const partitions = generation === 1 ? [PARTITION] : [];
      if (generation !== lostJoin) request.reply({ status: 'ok', generation, partitions, wasLeftBehind: false });
    };
    function* work(host: Host<Message>): Task<void> {
      const drawn = readConfig({ ...drawConfig(new Random('member')), isCooperative });
      // A join has one try.
      const config = { ...drawn, tryTimeoutMicros: drawn.memberSessionMicros };
      const session = new Session({ host, config, servers: [BROKER], home: BROKER });
      const member = new GroupMember({ host, config, session, revoked: () => undefined });
      member.start();
      yield* member.awaitPartitions(Infinity);
    }
    clusterWithTask(work, receive, { names: ['n1', BROKER] }).kernel.runUntil(10_000_000);
    expect(owned).toEqual(expected);
  },
);
