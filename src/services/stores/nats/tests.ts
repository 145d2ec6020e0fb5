import { set } from '../../../workloads/catalogue/objects.ts';
import { defineSetting, type SettingClaim, type StoreSetting, withTables } from '../bundled/defaults.ts';
import { connect, describeStreams, localStreamsOf, manage } from './connection.ts';
import { nats } from './nats.ts';

const STREAM = 'elements';
const READ_MILLIS = 10_000;

function createStream(host: string): Promise<unknown> {
  return manage(host, (streams) => streams.add({ name: STREAM, subjects: [STREAM], num_replicas: 3 }));
}

function setting(syncsAlways: boolean, claim: SettingClaim): StoreSetting {
  return defineSetting('nats', 8_000, {
    ...claim,
    nodes: { n: withTables(nats(syncsAlways ? { settings: { sync_interval: 'always' } } : {}), createStream) },
    workload: set({ onlyFinalReads: true }),
    faults: ['power-loss'],
    async client({ home }) {
      const { client, streams, close } = await connect(home('n'));
      return {
        add: async (element) => void (await client.publish(STREAM, String(element))),
        async read() {
          const count = (await describeStreams(streams))[0]?.state.messages ?? 0;
          const elements: number[] = [];
          if (count === 0) return elements;
          const consumer = await client.consumers.get(STREAM);
          for await (const message of await consumer.fetch({ max_messages: count, expires: READ_MILLIS }))
            elements.push(Number(message.string()));
          // An expired fetch ends without an error, and its partial result would look like data loss.
          if (elements.length < count) throw new Error(`received only ${elements.length} of ${count} messages`);
          return elements;
        },
        close,
      };
    },
    replicas: { n: ({ host }) => ({ state: () => localStreamsOf(host) }) },
  });
}

export const syncAlways: StoreSetting = setting(true, {
  description: 'each message is synced before it is acknowledged (nats-server 2.10 or later)',
  expect: 'holds',
});

const periodicSync: StoreSetting = setting(false, {
  description: 'a stream with three replicas syncs to disk every two minutes',
  expect: 'violated',
});

export default periodicSync;
