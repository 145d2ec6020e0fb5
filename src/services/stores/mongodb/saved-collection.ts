// Restores one collection exactly, including its BSON types and the order that unsorted queries return.
import type * as Mongo from 'mongodb';
import { importPackage } from '../../support/machine.ts';
import { bson } from './documents.ts';

/** The bytes of each document by its encoded `_id`, in natural order. */
export type Documents = ReadonlyMap<string, Buffer>;

export async function readDocuments(collection: Mongo.Collection): Promise<Documents> {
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
export function changedIds(old: Documents, now: Documents): readonly string[] {
  return [...new Set([...old.keys(), ...now.keys()])].filter(
    (id) => !now.has(id) || !old.get(id)?.equals(now.get(id)!),
  );
}

export async function undoChanges(collection: Mongo.Collection, old: Documents, now: Documents): Promise<void> {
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
