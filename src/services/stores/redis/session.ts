import type * as Net from 'node:net';
import { importPackage } from '../../support/machine.ts';
import { PORT } from './connection.ts';
import { parseValue, type Value } from './resp.ts';

/** Sends a command, and returns its reply. Each character of a string stands for one byte. Commands may overlap. */
export type Send = <Reply = string>(...words: readonly (string | number)[]) => Promise<Reply>;

/** Connects without a client library, since a non-JavaScript project won't have one installed. */
export async function openSession(host: string): Promise<Send> {
  const { connect } = await importPackage<typeof Net>('node:net');
  const socket = connect({ port: PORT, host, noDelay: true });
  const waiting: ((reply: Value | Error) => void)[] = [];
  let rest: Buffer = Buffer.alloc(0);
  socket.on('data', (bytes: Buffer) => {
    rest = Buffer.concat([rest, bytes]);
    for (let value; (value = parseValue(rest, 0)) !== undefined; rest = rest.subarray(value.end))
      waiting.shift()!(errorIn(value) ?? value);
  });
  const fail = (error: Error): void => waiting.splice(0).forEach((settle) => settle(error));
  socket.on('error', fail).on('close', () => fail(new Error('the server closed the connection')));
  return <Reply>(...words: readonly (string | number)[]) =>
    new Promise<Reply>((resolve, reject) => {
      waiting.push((reply) => (reply instanceof Error ? reject(reply) : resolve(toData(reply) as Reply)));
      const items = words.map((word) => `$${String(word).length}\r\n${word}\r\n`);
      socket.write(`*${words.length}\r\n${items.join('')}`, 'latin1', (error) => error && fail(error));
    });
}

/** The reply to EXEC has the errors of its commands as items. */
function errorIn(value: Value): Error | undefined {
  const failure = [value, ...(value.items ?? [])].find(({ type }) => type === '-');
  return failure && new Error(String(failure.bytes));
}

function toData({ items, bytes }: Value): unknown {
  return items?.map(toData) ?? bytes?.toString('latin1') ?? null;
}
