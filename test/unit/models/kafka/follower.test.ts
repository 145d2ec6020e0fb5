import { expect, test } from 'vitest';
import { KafkaBroker } from '../../../helpers/models/kafka-broker.ts';

test('records that a follower has cut off do not come back with a power loss after its next fetch', () => {
  const broker = new KafkaBroker('n2');
  const { disk } = broker.simulation.nodeNamed('n2');
  broker.append(2);
  disk.sync();
  broker.wait(10_000);
  const ends: number[] = [];
  broker.onRequest = (request) => {
    if (broker.replica.log.end === 2) return request.reply({ status: 'diverging', epoch: 1, end: 1 });
    disk.loseUnsynced();
    ends.push(broker.replica.log.end);
  };
  broker.wait(1_000_000);
  expect(new Set(ends)).toEqual(new Set([1]));
});
