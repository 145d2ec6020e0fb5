import type * as Mongo from 'mongodb';
import type { Call } from '../../definition/calls/call.ts';
import type { Footprint } from '../../definition/nodes/capabilities.ts';
import { collectionsIn, INPUT_STAGES } from './statements.ts';

const SYSTEM_DATABASES = new Set(['config', 'local']);

/** A collection or a view. */
export interface Listing {
  readonly collection: Mongo.Collection;
  readonly isView: boolean;
  /** The collection's creation options. */
  readonly options: Mongo.Document;
  /** Changes if the collection is dropped and recreated. */
  readonly uuid: string | undefined;
  /** Changes whenever the documents do. Undefined for a time series. */
  readonly hash: string | undefined;
}

/** The collections and views of all databases, by namespace. */
export async function listCollections(client: Mongo.MongoClient): Promise<ReadonlyMap<string, Listing>> {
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
export function footprintOf(call: Call, listings: Iterable<Listing>): Footprint {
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
