import type * as Mongo from 'mongodb';
import { set } from '../../../workloads/catalogue/objects.ts';
import { Refused } from '../../definition/clients/client-errors.ts';
import { contactHost, defineSetting, type SettingClaim, type StoreSetting, withTables } from '../bundled/defaults.ts';
import { lists } from '../clients/lists.ts';
import { registers } from '../clients/registers.ts';
import { connect, runCommand } from './connection.ts';
import { mongodb } from './mongodb.ts';

const ELECTION_MILLIS = 4_000;
const COLLECTION = 'documents';

interface Document {
  readonly _id: string | number;
  readonly value?: number;
  readonly list?: number[];
}

/** Asks a replica set member for the current primary, and connects to that primary. */
async function connectToPrimary(member: string, w?: Mongo.W) {
  const { primary } = await runCommand(member, { isMaster: 1 });
  if (typeof primary !== 'string') throw new Error(`${member} knows no primary`);
  const client = await connect(primary.split(':')[0]!, w);
  const documents = client.db('test').collection<Document>(COLLECTION);
  return { client, documents, close: (): unknown => client.close() };
}

/** A direct connection reads from its own member, even if that is a secondary. */
async function openReplica(host: string) {
  const client = await connect(host);
  return { documents: client.db('test').collection<Document>(COLLECTION), close: (): unknown => client.close() };
}

/** Creates the collection in advance, because a transaction with read concern `snapshot` cannot create one. */
async function createCollection(host: string): Promise<void> {
  const { client, close } = await connectToPrimary(host, 3);
  await client.db('test').createCollection(COLLECTION).finally(close);
}

/** Shorten the transaction lifetime. By default, an abandoned transaction blocks its documents for a minute. */
const replicaSet = mongodb({ settings: { transactionLifetimeLimitSeconds: 3 } });

/** The timeout includes the setup of a client, which opens several connections. */
const BASE = { timeoutMillis: 2_500, nodes: { n: withTables(replicaSet, createCollection) } };

function onRegisters(level: Mongo.ReadConcernLevel, claim: SettingClaim): StoreSetting {
  return defineSetting('mongodb', ELECTION_MILLIS, {
    ...BASE,
    ...claim,
    ...registers(
      async (context) => {
        const { documents, close } = await connectToPrimary(contactHost(context));
        const read = async (_id: string) =>
          (await documents.findOne({ _id }, { readConcern: { level } }))?.value ?? null;
        return {
          read,
          write: (_id, value) => documents.updateOne({ _id }, { $set: { value } }, { upsert: true }),
          async cas(_id, from, value) {
            if ((await documents.updateOne({ _id, value: from }, { $set: { value } })).matchedCount === 1) return true;
            // An update that matches nothing replicates nothing, so a deposed primary can answer it from old data.
            if ((await read(_id)) === from) throw new Refused('the update was answered from old data');
            return false;
          },
          close,
        };
      },
      {
        replicas: {
          async n({ host }) {
            const { documents, close } = await openReplica(host);
            return { read: async (_id) => (await documents.findOne({ _id }))?.value ?? null, close };
          },
        },
      },
    ),
  });
}

export const majority: StoreSetting = onRegisters('linearizable', {
  description: 'write concern `majority`, read concern `linearizable`',
  expect: 'holds',
});

export const localReads: StoreSetting = onRegisters('local', {
  description: 'with the default read concern, a primary that is cut off serves stale and uncommitted data',
  expect: 'violated',
});

export const w1: StoreSetting = defineSetting('mongodb', ELECTION_MILLIS, {
  ...BASE,
  description: 'with write concern 1, a primary that is cut off acknowledges writes, and later rolls them back',
  expect: 'violated',
  workload: set({ onlyFinalReads: true }),
  async client(context) {
    const { documents, close } = await connectToPrimary(contactHost(context), 1);
    return {
      add: async (_id) => void (await documents.insertOne({ _id })),
      read: async () => (await documents.distinct('_id')).map(Number),
      close,
    };
  },
  replicas: {
    async n({ host }) {
      const { documents, close } = await openReplica(host);
      return { read: async () => (await documents.distinct('_id')).map(Number), close };
    },
  },
});

export const snapshot: StoreSetting = defineSetting('mongodb', ELECTION_MILLIS, {
  ...BASE,
  description: 'transactions with read concern `snapshot` and write concern `majority`',
  expect: 'holds',
  ...lists(
    async (context) => {
      const { client, documents, close } = await connectToPrimary(contactHost(context));
      let session = client.startSession();
      return {
        async begin() {
          await session.endSession();
          session = client.startSession();
          session.startTransaction({ readConcern: 'snapshot', writeConcern: { w: 'majority' } });
        },
        read: async (_id) => (await documents.findOne({ _id }, { session }))?.list ?? [],
        append: (_id, list) => documents.updateOne({ _id }, { $push: { list } }, { session, upsert: true }),
        commit: () => session.commitTransaction(),
        // The driver ignores errors while aborting. That is harmless, because the next transaction gets a new
        // transaction number.
        rollBack: () => session.abortTransaction(),
        close,
      };
    },
    { isolation: 'snapshot-isolation' },
  ),
  replicas: {
    async n({ host }) {
      const { documents, close } = await openReplica(host);
      const read = async (_id: number) => ['r', _id, (await documents.findOne({ _id }))?.list ?? []] as const;
      return { txn: (steps) => Promise.all(steps.map(([, key]) => read(key))), close };
    },
  },
});

export default majority;
