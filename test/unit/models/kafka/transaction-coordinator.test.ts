import { expect, test } from 'vitest';
import type { DoneReply, EndTransaction, WriteMarker } from '../../../../src/models/kafka/servers/messages.ts';
import type { Replica } from '../../../../src/models/kafka/servers/replica.ts';
import { TransactionCoordinator } from '../../../../src/models/kafka/servers/transaction-coordinator.ts';
import type { Future } from '../../../../src/simulation/future.ts';
import type { Request } from '../../../../src/simulation/request.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import type { BrokerContext } from '../../../../src/models/kafka/servers/broker-context.ts';

const SECOND = 1_000_000;
const PLACE = { rack: 'r', zone: 'z', region: 'r' };
const COMMITTING = {
  transactionalId: 't',
  id: -1,
  epoch: 1,
  status: 'committing',
  partitions: ['a', 'b'],
  wasCommitted: true,
};

/** A coordinator that has sent the markers of a decided transaction. The test answers them. */
function sendMarkers() {
  const simulation = new Simulation(1);
  const records: { value: { status: string } | null }[] = [{ value: COMMITTING }];
  const markers = new Map<string, Request>();
  let isReplicating = true;
  let end: () => Future<DoneReply>;
  let replica: { leadership: object | undefined };
  simulation.addNode('leader', PLACE, 'server', () => ({
    receive: (request) => void markers.set((request.message as WriteMarker).partition, request),
  }));
  simulation.addNode('coordinator', PLACE, 'server', (host) => {
    replica = {
      leadership: { epoch: 1 },
      log: records,
      append: (record: (typeof records)[number]) => records.push(record),
      *awaitCommit() {
        yield* host.sleep(1);
        return isReplicating;
      },
    } as unknown as Replica;
    const config = { transactionTimeoutMicros: SECOND, tryTimeoutMicros: 60 * SECOND };
    const context = { host, config, metadata: { partition: () => ({ leader: 'leader' }) } } as unknown as BrokerContext;
    const coordinator = new TransactionCoordinator({ ...context, replica: replica as Replica });
    end = () => host.spawn('end', coordinator.end({ id: -1, epoch: 0, isCommit: true } as EndTransaction));
    return { start: () => void host.spawn('watch', coordinator.watch()), receive: () => undefined };
  });
  const settle = (): void => void simulation.kernel.runUntil(simulation.kernel.nowMicros + SECOND);
  simulation.start();
  settle();
  return {
    records,
    status: () => records.findLast(({ value }) => value !== null)?.value?.status,
    /** The answer to a request that looks like a repetition of the decided one. */
    endAgain(isCutOff: boolean) {
      isReplicating = !isCutOff;
      const reply = end();
      settle();
      return reply.value?.status;
    },
    lead(epoch: number | undefined) {
      replica.leadership = epoch === undefined ? undefined : { epoch };
      settle();
    },
    answer(partition: string, status: string) {
      markers.get(partition)!.reply({ status });
      settle();
    },
  };
}

test('a marker that was given up with one leadership is written under the next', () => {
  const coordinator = sendMarkers();
  coordinator.lead(undefined);
  coordinator.answer('a', 'unsure');
  coordinator.lead(3);
  coordinator.answer('b', 'ok');
  expect(coordinator.status()).toBe('committing');
  coordinator.answer('a', 'ok');
  coordinator.answer('b', 'ok');
  expect(coordinator.status()).toBe('empty');
});

test('late answers to markers do not end the next transaction, which another coordinator has opened', () => {
  const coordinator = sendMarkers();
  coordinator.answer('a', 'ok');
  coordinator.lead(undefined);
  coordinator.records.push({ value: { ...COMMITTING, status: 'open' } });
  coordinator.lead(3);
  coordinator.answer('b', 'ok');
  // It is open until its timeout, and then gets markers of its own.
  expect(coordinator.status()).toBe('aborting');
});

test('a coordinator that may be deposed confirms no commit from its memory', () => {
  const coordinator = sendMarkers();
  for (const partition of ['a', 'b']) coordinator.answer(partition, 'ok');
  expect(coordinator.endAgain(false)).toBe('ok');
  expect(coordinator.endAgain(true)).toBe('unsure');
});
