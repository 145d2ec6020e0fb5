import type * as Net from 'node:net';
import { join } from 'node:path';
import { DatabaseError, serialize } from 'pg-protocol';
import type { BackendMessage, DataRowMessage } from 'pg-protocol/dist/messages.js';
import { Parser } from 'pg-protocol/dist/parser.js';
import { importPackage } from '../../support/machine.ts';
import { INTERNAL, PORT, POSTGRES, SOCKET } from './engine.ts';
import { encodeQuery } from './wire.ts';

/** A superuser connection. */
export interface AdminSession {
  /**
   * Runs SQL in one transaction. Returns the first value of the last row; an empty text without one. Calls must not overlap.
   *
   * @throws DatabaseError; Error if the connection fails
   */
  readonly query: (sql: string, copyInput?: string) => Promise<string>;
  readonly close: () => void;
}

/** @param host an address, or the folder of the server's Unix socket */
export async function openSession(host: string): Promise<AdminSession> {
  const { connect } = await importPackage<typeof Net>('node:net');
  const socket = host.startsWith('/') ? connect(join(host, SOCKET)) : connect(PORT, host);
  const parser = new Parser();
  let [value, failure]: [string, Error?] = [''];
  let settle: () => void;
  const fail = (error: Error): void => {
    failure ??= error;
    settle();
  };
  const receive = (message: BackendMessage): void => {
    if (message instanceof DatabaseError) failure = message;
    else if (message.name === 'dataRow') value = String((message as DataRowMessage).fields[0] ?? '');
    else if (message.name === 'readyForQuery') settle();
  };
  const send = (bytes: Buffer): Promise<string> =>
    new Promise((resolve, reject) => {
      [value, failure] = ['', undefined];
      settle = () => (failure === undefined ? resolve(value) : reject(failure));
      socket.write(bytes, (error) => error && fail(error));
    });
  socket.on('data', (bytes: Buffer) => parser.parse(bytes, receive));
  socket.on('error', fail).on('close', () => fail(new Error('the server closed the connection')));
  await send(serialize.startup({ user: POSTGRES, database: POSTGRES, application_name: INTERNAL }));
  return {
    query: (sql, copyInput) => send(encodeQuery(sql, copyInput)),
    close: () => void socket.end(serialize.end()),
  };
}

/** Opens a connection, runs the queries in order with `AdminSession.query`, and returns the last result. */
export async function query(host: string, ...texts: string[]): Promise<string> {
  const session = await openSession(host);
  let value = '';
  try {
    for (const text of texts) value = await session.query(text);
  } finally {
    session.close();
  }
  return value;
}
