// Saves and restores the documents of a running server. The server's hashes show which collections have changed.
import type * as Mongo from 'mongodb';
import type { Row, RowChange } from '../../atomicity/checker/trial.ts';
import type { ServiceCall } from '../../definition/calls/call.ts';
import type { Footprint } from '../../definition/nodes/capabilities.ts';
import { changesOfTable, type Snapshot } from '../../definition/nodes/snapshot.ts';
import { importPackage } from '../../support/machine.ts';
import { connect } from './connection.ts';
import { bson, decode } from './documents.ts';
import { stallCommand } from './stall.ts';
import { collectionsIn, INPUT_STAGES } from './statements.ts';

/**
 * A new document that expires within this time is treated like an expiring key, such as a lease. Longer TTLs are
 * assumed to be retention periods.
 */
const MAX_LEASE_MILLIS = 3_600_000;

const SYSTEM_DATABASES = new Set(['config', 'local']);

type Indexes = Mongo.IndexDescriptionInfo[];

/** A collection or a view. */
interface Listing {
  readonly collection: Mongo.Collection;
  readonly isView: boolean;
  /** The collection's creation options. */
  readonly options: Mongo.Document;
  /** Changes if the collection is dropped and recreated. */
  readonly uuid: string | undefined;
  /** Changes whenever the documents do. Undefined for a time series. */
  readonly hash: string | undefined;
}

interface Saved extends Listing {
  readonly documents: Documents;
  readonly indexes: Indexes;
}

/** The bytes of each document by its encoded `_id`, in natural order. */
type Documents = ReadonlyMap<string, Buffer>;

export async function saveCollections(host: string): Promise<Snapshot> {
  const client = await connect(host, 1);
  const admin = client.db('admin');
  // Disable the TTL monitor, which could delete saved documents in the middle of a trial.
  await admin.command({ setParameter: 1, ttlMonitorEnabled: false });
  await endTransactions(admin);
  const saved = new Map<string, Saved>();
  let listings = await listCollections(client);
  for (const [namespace, listing] of listings) {
    const { collection, isView } = listing;
    if (!isView)
      saved.set(namespace, {
        ...listing,
        documents: await readDocuments(collection),
        indexes: await collection.indexes(),
      });
  }
  return {
    async restore() {
      await endTransactions(admin);
      listings = await listCollections(client);
      // MongoDB creates a collection on the first write. Empty new collections rather than dropping them, because the
      // service may assume that the indexes it created still exist.
      for (const [namespace, listing] of listings)
        if (!listing.isView && !saved.has(namespace))
          saved.set(namespace, { ...listing, hash: undefined, documents: new Map(), indexes: [] });
      const changes: (readonly RowChange[])[] = [];
      for (const [namespace, old] of saved) {
        const listing = listings.get(namespace);
        const wasDropped = listing === undefined || listing.uuid !== old.uuid;
        if (!wasDropped && old.hash !== undefined && listing.hash === old.hash) continue;
        const now = await readDocuments(old.collection);
        if (!wasDropped && changedIds(old.documents, now).length === 0) continue;
        changes.push(compare(old, now, [...saved.values()]));
        // Time series documents can't be updated individually, so recreate the whole collection.
        const startsEmpty = wasDropped || 'timeseries' in old.options;
        if (startsEmpty) saved.set(namespace, await recreate(client, old));
        await undoChanges(old.collection, old.documents, startsEmpty ? new Map() : now);
      }
      return changes.flat();
    },
    capabilities: {
      catalogue: {
        footprintOf: (call) => footprintOf(call, listings.values()),
        uniqueKeysOf: (table) =>
          [...saved.values()]
            .filter(({ collection }) => collection.collectionName.toLowerCase() === table)
            .flatMap(({ indexes }) => indexes.filter(({ unique, name }) => unique ?? name === '_id_'))
            .map(({ key }) => Object.keys(key)),
      },
      locks: {
        // A write that conflicts with an open transaction takes no lock, but retries until the transaction ends.
        hasWaiter: async () =>
          (await findOperations(admin, [{ waitingForLock: true }, { active: true, writeConflicts: { $gt: 0 } }]))
            .length > 0,
      },
      preemption: { stall: (call, stallPoint) => stallCommand(admin, call, stallPoint) },
      limits: { gapsIn: () => describeChangedIndexes(saved) },
    },
  };
}

/** The collections and views of all databases, by namespace. */
async function listCollections(client: Mongo.MongoClient): Promise<ReadonlyMap<string, Listing>> {
  const { databases } = await client.db().admin().listDatabases({ nameOnly: true });
  const listings = new Map<string, Listing>();
  for (const database of databases.filter(({ name }) => !SYSTEM_DATABASES.has(name))) {
    const db = client.db(database.name);
    const all = await db.listCollections({ name: { $regex: '^(?!system\\.)' } }, { nameOnly: false }).toArray();
    if (all.length === 0) continue;
    const hashes = (await db.command({ dbHash: 1 }))['collections'] as Record<string, string>;
    for (const { name, type, options = {}, info } of all.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const collection = db.collection(name);
      const uuid = info?.uuid?.toString('hex');
      listings.set(collection.namespace, { collection, isView: type === 'view', options, uuid, hash: hashes[name] });
    }
  }
  return listings;
}

/** Implements `catalogue.footprintOf`. */
function footprintOf(call: ServiceCall, listings: Iterable<Listing>): Footprint {
  const views = [...listings].filter(({ isView }) => isView);
  const reads = new Set(call.reads);
  for (const name of reads)
    for (const { options } of views.filter(({ collection }) => collection.collectionName === name))
      for (const source of [options['viewOn'] as string, ...collectionsIn(options['pipeline'], INPUT_STAGES)])
        reads.add(source);
  // `getMore` doesn't say which collections the cursor's pipeline joins, so assume that it reads all of them.
  if (call.name.startsWith('getMore ')) reads.add('*');
  const lower = (names: Iterable<string>): readonly string[] => [...names].map((name) => name.toLowerCase());
  return { reads: lower(reads), writes: lower(call.writes), runsCode: false };
}

function findOperations(admin: Mongo.Db, filters: readonly Mongo.Document[]): Promise<Mongo.Document[]> {
  return admin
    .aggregate([{ $currentOp: { allUsers: true, idleCursors: true } }, { $match: { $or: filters } }])
    .toArray();
}

/**
 * Ends open transactions, which outlive their connection by a minute and would block the restore.
 *
 * @throws Error if a service watches for changes, since it would mistake each restore for new work
 */
async function endTransactions(admin: Mongo.Db): Promise<void> {
  const open = await findOperations(admin, [
    { 'cursor.tailable': true },
    { 'transaction.parameters.autocommit': false },
  ]);
  const stream = open.find(({ transaction }) => transaction === undefined);
  if (stream !== undefined)
    throw new Error(
      `a change stream or a tailable cursor is open on ${String(stream['ns'])}, and would see the data being restored after each trial. Turn it off for this test.`,
    );
  if (open.length > 0) await admin.command({ killSessions: open.map(({ lsid }) => lsid as unknown) });
}

async function recreate(client: Mongo.MongoClient, old: Saved): Promise<Saved> {
  const { collection, options, indexes } = old;
  const { dbName, collectionName, namespace } = collection;
  // Ignore errors, because dropping a missing collection fails before MongoDB 7. A real problem will surface in
  // `create` or the inserts.
  await collection.drop().catch(() => undefined);
  await client.db(dbName).command({ create: collectionName, ...options });
  if (indexes.length > 0) await client.db(dbName).command({ createIndexes: collectionName, indexes });
  return { ...old, uuid: (await listCollections(client)).get(namespace)!.uuid };
}

/**
 * Diffs a collection against its saved documents. Calls identify collections without the database name, so if several
 * collections share a name, all but the first get an extra `(database)` column.
 */
function compare(old: Saved, now: Documents, all: readonly Saved[]): readonly RowChange[] {
  const { collectionName, dbName } = old.collection;
  const isFirst = all.find(({ collection }) => collection.collectionName === collectionName) === old;
  const place = isFirst ? {} : { '(database)': dbName };
  const rowsOf = (bytes: Buffer | undefined): readonly Row[] => (bytes ? [{ ...place, ...decode(bytes) }] : []);
  const key = [...Object.keys(place), '_id'];
  return changedIds(old.documents, now)
    .flatMap((id) => changesOfTable(collectionName, key, rowsOf(old.documents.get(id)), rowsOf(now.get(id))))
    .map((change) => (change.before === null ? withExpiry(change, old.indexes) : change));
}

function withExpiry(change: RowChange, indexes: Indexes): RowChange {
  for (const { key, expireAfterSeconds, partialFilterExpression } of indexes) {
    const date = change.after![Object.keys(key)[0]!];
    if (expireAfterSeconds === undefined || partialFilterExpression !== undefined || typeof date !== 'string') continue;
    const end = Date.parse(date) + expireAfterSeconds * 1_000;
    if (end <= Date.now() + MAX_LEASE_MILLIS)
      return { ...change, after: { ...change.after, '(expires)': new Date(end).toISOString() }, expires: true };
  }
  return change;
}

/** Reports unique indexes created mid-test. The first requests ran without them, so those races went untested. */
async function describeChangedIndexes(saved: ReadonlyMap<string, Saved>): Promise<readonly string[]> {
  const uniqueIn = (indexes: Indexes): string =>
    indexes
      .flatMap(({ unique, name }) => (unique ? [name!] : []))
      .sort()
      .join();
  const gaps: string[] = [];
  for (const [namespace, { collection, indexes }] of saved)
    if (uniqueIn(await collection.indexes()) !== uniqueIn(indexes))
      gaps.push(
        `the unique indexes of ${namespace} changed during the experiments; make sure that they are created during "setup"`,
      );
  return gaps;
}

async function readDocuments(collection: Mongo.Collection): Promise<Documents> {
  const { deserialize, EJSON } = bson();
  const all = await collection.find<Uint8Array>({}, { raw: true }).toArray();
  const documents = new Map<string, Buffer>();
  for (const bytes of all) {
    const document = deserialize(bytes, { bsonRegExp: true });
    // In a time series, `_id` may be missing or repeated.
    let id = EJSON.stringify('_id' in document ? document['_id'] : document, { relaxed: false });
    while (documents.has(id)) id += '+';
    documents.set(id, Buffer.from(bytes));
  }
  return documents;
}

/** The ids of the documents that differ, or that only one version has. */
function changedIds(old: Documents, now: Documents): readonly string[] {
  return [...new Set([...old.keys(), ...now.keys()])].filter(
    (id) => !now.has(id) || !old.get(id)?.equals(now.get(id)!),
  );
}

/** Restores one collection exactly, including its BSON types and the order that unsorted queries return. */
async function undoChanges(collection: Mongo.Collection, old: Documents, now: Documents): Promise<void> {
  // The driver accepts only values created by its own copy of `bson`.
  const { BSON, MongoServerError } = await importPackage<typeof Mongo>('mongodb');
  const parse = (bytes: Buffer): Mongo.WithId<Mongo.Document> =>
    BSON.deserialize(bytes, { promoteValues: false, bsonRegExp: true }) as Mongo.WithId<Mongo.Document>;
  const filterOf = (id: string): Mongo.Document => ({ _id: parse(now.get(id)!)._id });
  const insert = (id: string): Mongo.AnyBulkWriteOperation => ({ insertOne: { document: parse(old.get(id)!) } });
  const write = async (operations: Mongo.AnyBulkWriteOperation[]): Promise<unknown> =>
    operations.length > 0 &&
    collection.bulkWrite(operations, { bypassDocumentValidation: true, forceServerObjectId: true });

  // MongoDB appends inserted documents. To restore the original order, reinsert everything from the first deleted
  // document onwards.
  const oldIds = [...old.keys()];
  const ids = [...now.keys()];
  let kept = 0;
  while (kept < oldIds.length && oldIds[kept] === ids[kept]) kept++;
  const updated = ids.slice(0, kept).filter((id) => !old.get(id)!.equals(now.get(id)!));
  try {
    await write([
      ...ids.slice(kept).map((id) => ({ deleteOne: { filter: filterOf(id) } })),
      ...updated.map((id) => ({ replaceOne: { filter: filterOf(id), replacement: parse(old.get(id)!) } })),
      ...oldIds.slice(kept).map(insert),
    ]);
  } catch (error) {
    if (!(error instanceof MongoServerError)) throw error;
    // Replacing documents one by one can violate a unique index (if two swapped values, say). Rewrite the whole
    // collection instead.
    await write([{ deleteMany: { filter: {} } }, ...oldIds.map(insert)]);
  }
}
