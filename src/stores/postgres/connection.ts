import type * as Net from 'node:net';
import { join } from 'node:path';
import { DatabaseError, serialize } from 'pg-protocol';
import type { BackendMessage, DataRowMessage } from 'pg-protocol/dist/messages.js';
import { Parser } from 'pg-protocol/dist/parser.js';
import { importPackage } from '../../support/machine.ts';
import { PORT, POSTGRES, SOCKET } from './engine.ts';

/**
 * Runs SQL as the superuser, on a connection of its own. Each text is one transaction. Returns the first value of the
 * last row; an empty text without one.
 *
 * @param host an address, or the folder of the server's Unix socket
 * @throws DatabaseError; Error if the connection fails
 */
export async function query(host: string, ...texts: string[]): Promise<string> {
  const { connect } = await importPackage<typeof Net>('node:net');
  const socket = host.startsWith('/') ? connect(join(host, SOCKET)) : connect(PORT, host);
  const parser = new Parser();
  return new Promise<string>((resolve, reject) => {
    let value = '';
    const receive = (message: BackendMessage): void => {
      if (message instanceof DatabaseError) {
        texts.length = 0;
        reject(message);
      } else if (message.name === 'dataRow') value = String((message as DataRowMessage).fields[0] ?? '');
      else if (message.name === 'copyInResponse') socket.write(serialize.copyFail('use INSERT instead'));
      else if (message.name === 'readyForQuery' && texts.length > 0) socket.write(serialize.query(texts.shift()!));
      else if (message.name === 'readyForQuery') resolve(value);
    };
    socket.on('data', (bytes: Buffer) => parser.parse(bytes, receive));
    socket.on('error', reject).on('close', () => reject(new Error('the server closed the connection')));
    socket.write(serialize.startup({ user: POSTGRES, database: POSTGRES }));
  }).finally(() => socket.end(serialize.end()));
}
