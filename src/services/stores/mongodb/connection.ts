import type * as Mongo from 'mongodb';
import { importPackage } from '../../support/machine.ts';

export const PORT = 27_017;

/**
 * Connects directly to one host, without retries, so that a client keeps talking to a primary even after it is cut off.
 */
export async function connect(host: string, w: Mongo.W = 'majority'): Promise<Mongo.MongoClient> {
  const { MongoClient } = await importPackage<typeof Mongo>('mongodb');
  const once = { retryWrites: false, retryReads: false, serverSelectionTimeoutMS: 2_000 };
  return new MongoClient(`mongodb://${host}:${PORT}`, { directConnection: true, w, ...once }).connect();
}

/** Runs a command on a connection of its own. */
export async function runCommand(host: string, request: Mongo.Document): Promise<Mongo.Document> {
  const client = await connect(host);
  const admin = client.db('admin');
  return admin.command(request).finally((): unknown => client.close());
}
