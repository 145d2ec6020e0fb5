import { expect, test } from 'vitest';
import type {
  ConnectionHandler,
  QueryResult,
  TcpConnection,
} from '../../../../src/services/definition/nodes/node-implementation.ts';
import { type Queries, runQueries } from '../../../../src/services/stores/postgres/query.ts';
import { encode } from '../../../../src/services/stores/postgres/wire.ts';

const READY = { type: 'Z', body: Buffer.from('I') };
/** A RowDescription with the text column `x`: the count, the name, and 18 bytes of attributes. */
const COLUMNS = { type: 'T', body: Buffer.concat([Buffer.from([0, 1]), Buffer.from('x\0'), Buffer.alloc(18)]) };
const ROW = { type: 'D', body: Buffer.from([0, 1, 0, 0, 0, 1, ...Buffer.from('a')]) };
/** The same column with the type `jsonb`, and a row with a 64-bit integer. */
const JSON_COLUMNS = { type: 'T', body: Buffer.from(COLUMNS.body) };
JSON_COLUMNS.body.writeInt32BE(3802, 10);
const JSON_ROW = { type: 'D', body: Buffer.from([0, 1, 0, 0, 0, 18, ...Buffer.from('[9007199254740993]')]) };

function* select(): Queries {
  return { rows: yield 'select' };
}

test.each([
  ['one statement', [COLUMNS, ROW], { rows: [{ x: 'a' }] }],
  ['JSON with a large id', [JSON_COLUMNS, JSON_ROW], { rows: [{ x: ['9007199254740993'] }] }],
  ['two statements', [COLUMNS, ROW, COLUMNS], { invalid: expect.stringContaining('several of its statements') }],
])('no row of %s is dropped silently', (_, reply, expected) => {
  const handlers: ConnectionHandler[] = [];
  const results: QueryResult[] = [];
  const connect = (handler: ConnectionHandler): TcpConnection => {
    handlers.push(handler);
    return { write: () => undefined, close: () => undefined } as unknown as TcpConnection;
  };
  runQueries(connect, select(), (result) => results.push(result));
  handlers[0]!.onData(encode(READY, ...reply, READY));
  expect(results).toEqual([expected]);
});
