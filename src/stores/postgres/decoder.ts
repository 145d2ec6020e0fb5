import { DatabaseError } from 'pg-protocol';
import type * as Backend from 'pg-protocol/dist/messages.js';
import { Parser } from 'pg-protocol/dist/parser.js';
import type { Decoder } from '../../definition/nodes/node-implementation.ts';
import { abbreviate, MAX_LINE_LENGTH, quote } from '../../definition/calls/abbreviate.ts';
import { asksForEncryption, type Message, messageReader, parametersOf, readerOf, sqlOf, stringsOf } from './wire.ts';

const MAX_ROWS = 3;
const MAX_SQL_LENGTH = 160;

/** Shows each statement with its parameters, and each result as its command tag with the first rows, or its error. */
export const decodePostgres: Decoder = (isFromServer) => {
  const decode = isFromServer ? replyDecoder() : requestDecoder();
  return (bytes) => decode(bytes).map((line) => abbreviate(line, MAX_LINE_LENGTH));
};

function requestDecoder(): (bytes: Buffer) => string[] {
  const read = messageReader({ fromStartup: true });
  const statements = new Map<string | undefined, string>();
  return (bytes) => {
    const messages = read(bytes);
    return messages.flatMap((message) => {
      const sql = sqlOf(message) ?? '';
      switch (message.type) {
        case '':
          return [showStartup(message)];
        case 'Q':
          return [sql];
        case 'P':
          statements.set(stringsOf(message, 1)[0], abbreviate(sql, MAX_SQL_LENGTH));
          return messages.some(({ type }) => type === 'B') ? [] : [`prepare ${sql}`];
        case 'B': {
          const values = boundValues(message).map((value, i) => `$${i + 1} = ${value}`);
          const statement = statements.get(stringsOf(message, 2)[1]) ?? 'unknown statement';
          return [values.length === 0 ? statement : `${statement} -- ${values.join(', ')}`];
        }
        case 'X':
          return ['disconnect'];
        default:
          return [];
      }
    });
  };
}

function showStartup(message: Message): string {
  if (asksForEncryption(message)) return 'request encryption';
  const { user, database = user } = parametersOf(message);
  return user === undefined ? 'cancel' : `connect to ${database} as ${user}`;
}

function boundValues(bind: Message): string[] {
  const reader = readerOf(bind);
  reader.cstring(); // portal
  reader.cstring(); // statement
  reader.bytes(2 * reader.int16()); // formats
  return Array.from({ length: reader.int16() & 0xff_ff }, () => {
    const length = reader.int32();
    return length < 0 ? 'NULL' : quote(reader.bytes(length), "'");
  });
}

function replyDecoder(): (bytes: Buffer) => string[] {
  const parser = new Parser();
  let isOpen = false;
  let rows: string[] = [];

  const show = (message: Backend.BackendMessage): string | undefined => {
    if (message.name === 'dataRow') {
      const { fields } = message as Backend.DataRowMessage;
      if (rows.length <= MAX_ROWS) rows.push(rows.length < MAX_ROWS ? `(${fields.map(showField).join(', ')})` : '…');
      return undefined;
    }
    if (message.name === 'notification') {
      const { channel, payload } = message as Backend.NotificationResponseMessage;
      return `NOTIFY ${channel}, '${payload}'`;
    }
    if (message.name === 'authenticationOk') return 'connected';
    if (message.name === 'parameterDescription') return 'prepared';
    const isError = message instanceof DatabaseError;
    if (!isError && message.name !== 'commandComplete' && message.name !== 'portalSuspended') return undefined;
    const shown = rows;
    rows = [];
    if (isError) return `${message.severity} ${message.code}: ${message.message}`;
    const { text = 'rows' } = message as Partial<Backend.CommandCompleteMessage>;
    return shown.length === 0 ? text : `${text}: ${shown.join(', ')}`;
  };

  return (bytes) => {
    // This reply is one byte, not a message.
    if (!isOpen && bytes.toString('latin1') === 'N') return ['no encryption'];
    isOpen = true;
    const lines: (string | undefined)[] = [];
    parser.parse(Buffer.from(bytes), (message) => lines.push(show(message)));
    return lines.filter((line) => line !== undefined);
  };
}

function showField(field: string | null): string {
  return field === null ? 'NULL' : quote(Buffer.from(field), '');
}
