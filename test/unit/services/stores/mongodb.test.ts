import { deserialize, type Document, Double, serialize } from 'bson';
import { expect, test } from 'vitest';
import type { ServiceCall } from '../../../../src/services/definition/calls/call.ts';
import { CallLayer } from '../../../../src/services/definition/calls/call-layer.ts';
import { implementationOf } from '../../../../src/services/definition/nodes/node-definition.ts';
import { mongodb } from '../../../../src/services/stores/mongodb/mongodb.ts';
import { replyOf } from '../../../../src/services/stores/mongodb/protocol.ts';

const BODY_OFFSET = 21;

function frameOf(command: Document, opcode = 2013): Buffer {
  const frame = Buffer.concat([Buffer.alloc(BODY_OFFSET), serialize({ ...command, $db: 'shop' })]);
  frame.writeInt32LE(frame.length);
  frame.writeInt32LE(opcode, 12);
  return frame;
}

/** Sends each frame byte by byte, on a connection of its own. */
function send(...frames: Buffer[]) {
  const layer = new CallLayer({ nodes: { db: implementationOf(mongodb({ count: 1 })) } });
  const calls: ServiceCall[] = [];
  const received: Buffer[] = [];
  const ignore = () => undefined;
  layer.intercept((held) => {
    calls.push(held.call);
    held.forward(ignore);
  });
  const toServer = (bytes: Buffer) => void received.push(bytes);
  for (const frame of frames) {
    const transport = { toServer, toClient: ignore, endToServer: ignore, endToClient: ignore, reset: ignore };
    const connection = layer.open({ from: 'api', to: 'db' }, transport);
    for (const byte of frame) connection.fromClient(Buffer.of(byte));
  }
  return { calls, received, opaqueHosts: layer.opaqueHosts };
}

test('a transaction follows its session across connections, up to a repeated commit', () => {
  const within = (id: string, txnNumber: number, command: Document) =>
    frameOf({ ...command, lsid: { id }, txnNumber, autocommit: false });
  const commit = within('a', 1, { commitTransaction: 1 });
  const insert = (name: string) => ({ insert: name, documents: [{}] });
  const { calls } = send(
    within('a', 1, insert('x')),
    within('b', 1, insert('y')),
    commit,
    commit,
    within('a', 2, insert('z')),
  );
  expect(calls.map(({ transaction, writes }) => `${transaction}${writes.join()}`)).toEqual([
    '1x',
    '2y',
    '1x',
    '1x',
    '3z',
  ]);
});

test.for<[Document, Partial<ServiceCall>]>([
  [
    { aggregate: 'a', pipeline: [{ $facet: { f: [{ $lookup: { from: 'b', pipeline: [{ $unionWith: 'c' }] } }] } }] },
    { kind: 'read', reads: ['a', 'b', 'c'] },
  ],
  [
    { aggregate: 'a', pipeline: [{ $out: { db: 'other', coll: 'b' } }] },
    { kind: 'write', reads: ['a'], writes: ['b'] },
  ],
  [
    { aggregate: 'a', pipeline: [{ $merge: { into: 'b' } }] },
    { reads: ['a', 'b'], writes: ['b'] },
  ],
  [
    { mapReduce: 'a', out: 'b' },
    { kind: 'write', writes: [] },
  ],
  [
    { findAndModify: 'a', query: { n: { $in: [1, 2] } }, update: { $set: { 'votes.17': 1 } } },
    { name: 'findOneAndUpdate a where {n: {$in: ?}} with {$set: {votes.*: ?}}', assigns: ['votes'] },
  ],
])('the call of %j', ([command, call]) => {
  expect(send(frameOf(command)).calls).toMatchObject([call]);
});

test('a write changes only in its comment', () => {
  const command = { insert: 'a', comment: { own: 1 }, documents: [{ n: new Double(1) }], lsid: { id: 'session' } };
  const [frame] = send(frameOf(command)).received;
  expect(frame!.readInt32LE()).toBe(frame!.length);
  expect(deserialize(frame!.subarray(BODY_OFFSET), { promoteValues: false })).toEqual({
    ...command,
    $db: 'shop',
    comment: 'session',
  });
});

test.for([2004, 2012])('a command with the opcode %i counts as unread', (opcode) => {
  expect(send(frameOf({ find: 'a' }, opcode)).opaqueHosts).toEqual(['db']);
});

test('only the last batch of a cursor has a row count', () => {
  expect([7, 0].map((id) => replyOf({ cursor: { id, firstBatch: [{}] } }, false).rows)).toEqual([undefined, 1]);
});
