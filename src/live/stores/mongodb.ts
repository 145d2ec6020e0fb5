import type * as Mongo from 'mongodb';
import { type ClientContext, command, defineTest, type RoleContext, set } from '../../service/index.ts';
import { importPackage } from '../machine.ts';
import { type Claim, defaults, type Setting } from './defaults.ts';
import { lists, type Step, transact } from './lists.ts';
import { registerFunctions, REGISTERS } from './registers.ts';
import { findHost, waitUntil } from './requests.ts';

const PORT = 27_017;
const COLLECTION = 'documents';

interface Document {
  readonly _id: string | number;
  readonly value?: number;
  readonly list?: number[];
}

/** Connects to this host alone and without retries, so that a client stays with a primary that is cut off. */
async function connect(host: string, w: Mongo.W = 'majority'): Promise<Mongo.MongoClient> {
  const { MongoClient } = await importPackage<typeof Mongo>('mongodb');
  const once = { retryWrites: false, retryReads: false, serverSelectionTimeoutMS: 2_000 };
  return new MongoClient(`mongodb://${host}:${PORT}`, { directConnection: true, w, ...once }).connect();
}

/** Runs a command on a connection of its own. */
async function run(host: string, request: Mongo.Document, database = 'admin'): Promise<Mongo.Document> {
  const client = await connect(host);
  try {
    return await client.db(database).command(request);
  } finally {
    await client.close();
  }
}

const isPrimary = async (host: string): Promise<boolean> =>
  (await run(host, { hello: 1 }))['isWritablePrimary'] === true;

async function initiate({ hosts }: RoleContext): Promise<void> {
  const members = hosts.map(({ address }, _id) => ({ _id, host: `${address}:${PORT}` }));
  const settings = { electionTimeoutMillis: 2_000, heartbeatIntervalMillis: 500 };
  await run(hosts[0]!.name, { replSetInitiate: { _id: 'rs', members, settings } });
  await waitUntil('a primary is elected and all members replicate', async () => {
    const primary = await findHost(hosts, isPrimary);
    return primary !== undefined && run(primary, { create: COLLECTION, writeConcern: { w: hosts.length } }, 'test');
  });
}

const server = command(
  ({ host }) => [
    ...['mongod', '--replSet', 'rs', '--bind_ip', host.bind, '--dbpath', host.data, '--nounixsocket', '--quiet'],
    // By default, an abandoned transaction blocks its documents for a minute.
    ...['--setParameter', 'transactionLifetimeLimitSeconds=3'],
    ...['--wiredTigerCacheSizeGB', 0.25, '--oplogSize', 100, '--setParameter', 'diagnosticDataCollectionEnabled=false'],
  ],
  {
    count: 3,
    cwd: 'data',
    requires: [
      { program: 'mongod', install: 'micromamba install --channel conda-forge mongodb' },
      { package: 'mongodb', install: 'npm install mongodb' },
    ],
    async ready({ host }) {
      const { isreplicaset: isUninitiated, primary, secondary, isWritablePrimary } = await run(host.name, { hello: 1 });
      return isUninitiated === true || (primary !== undefined && (secondary === true || isWritablePrimary === true));
    },
    setUp: initiate,
    leader: ({ hosts }) => findHost(hosts, isPrimary),
  },
);

/** The timeout includes the setup of a client, which opens several connections. */
const BASE = { ...defaults(4_000), timeoutMillis: 2_500, nodes: { n: server } };

/** Connects to the primary that one of the hosts names. */
async function connectToPrimary({ hosts, index }: ClientContext<'n'>, w?: Mongo.W) {
  const members = hosts('n');
  const member = members[index % members.length]!;
  const { primary } = await run(member, { hello: 1 });
  if (typeof primary !== 'string') throw new Error(`${member} knows no primary`);
  const client = await connect(primary.split(':')[0]!, w);
  return { client, documents: client.db('test').collection<Document>(COLLECTION), close: () => client.close() };
}

function onRegisters(level: Mongo.ReadConcernLevel, claim: Claim): Setting {
  return defineTest({
    ...BASE,
    ...claim,
    ...REGISTERS,
    async client(context) {
      const { documents, close } = await connectToPrimary(context);
      const functions = registerFunctions({
        read: async (_id) => (await documents.findOne({ _id }, { readConcern: { level } }))?.value ?? null,
        write: (_id, value) => documents.updateOne({ _id }, { $set: { value } }, { upsert: true }),
        cas: async (_id, from, value) =>
          (await documents.updateOne({ _id, value: from }, { $set: { value } })).matchedCount === 1,
      });
      return { ...functions, close };
    },
  });
}

export const majority: Setting = onRegisters('linearizable', {
  description: 'write concern `majority`, read concern `linearizable`',
  expect: 'holds',
});

export const localReads: Setting = onRegisters('local', {
  description: 'with the default read concern, a primary that is cut off serves stale and uncommitted data',
  expect: 'violated',
});

export const w1: Setting = defineTest({
  ...BASE,
  description: 'with write concern 1, a primary that is cut off acknowledges writes, and later rolls them back',
  expect: 'violated',
  workload: set({ onlyFinalReads: true }),
  async client(context) {
    const { documents, close } = await connectToPrimary(context, 1);
    return {
      add: async (_id) => void (await documents.insertOne({ _id })),
      read: async () => (await documents.distinct('_id')).map(Number),
      close,
    };
  },
});

export const snapshot: Setting = defineTest({
  ...BASE,
  description: 'transactions with read concern `snapshot` and write concern `majority`',
  expect: 'holds',
  ...lists('snapshot-isolation'),
  async client(context) {
    const { client, documents, close } = await connectToPrimary(context);
    const txn = (steps: readonly Step[]): Promise<unknown> =>
      client.withSession((session) =>
        transact(
          {
            begin: () => session.startTransaction({ readConcern: 'snapshot', writeConcern: { w: 'majority' } }),
            read: async (_id) => (await documents.findOne({ _id }, { session }))?.list ?? [],
            append: (_id, list) => documents.updateOne({ _id }, { $push: { list } }, { session, upsert: true }),
            commit: () => session.commitTransaction(),
            // The driver ignores errors of an abort. The next transaction has another number, so that is harmless.
            rollBack: () => session.abortTransaction(),
          },
          steps,
        ),
      );
    return { txn, close };
  },
});

export default majority;
