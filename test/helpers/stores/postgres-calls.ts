import type * as Net from 'node:net';
import type * as Pg from 'pg';
import { serialize } from 'pg-protocol';
import { expect, it } from 'vitest';
import type { PreparedNode } from '../../../src/services/definition/nodes/node-implementation.ts';
import { postgresProtocol } from '../../../src/services/stores/postgres/protocol.ts';
import { type Decision, RecordedCalls } from '../recorded-calls.ts';
import { runClient, until } from './run-client.ts';

const UPDATE = 'update accounts set balance = $1 where id = 1';
const execute = (text: string): Buffer[] => [serialize.parse({ text }), serialize.bind(), serialize.execute()];

/** The layer of calls in the simulated network, before a node with the table `accounts`. */
export function testPostgresCalls(db: () => PreparedNode): void {
  it.each<[Decision, string, number]>([
    ['hold', 'COMMIT', 5],
    ['loseReply', 'ECONNRESET', 5],
    ['lose', 'ECONNRESET', 0],
  ])('after "%s" of a commit, the client sees %s, and the balance is %d', async (decision, seen, balance) => {
    const recorded = new RecordedCalls(postgresProtocol, ({ kind }) => (kind === 'commit' ? decision : 'forward'));
    const { result } = await runClient(
      { db: db() },
      async (load) => {
        const { Client } = await load<typeof Pg>('pg');
        const [writer, reader] = [new Client('postgres://shop@db'), new Client('postgres://shop@db')];
        for (const client of [writer, reader]) await client.on('error', () => undefined).connect();
        await writer.query('begin');
        for (const value of [4, 5]) await writer.query({ name: 'set', text: UPDATE, values: [value] });
        const end = await writer.query('commit').then(
          ({ command }) => command,
          ({ code }: Pg.DatabaseError) => code,
        );
        return [end, (await reader.query('select balance from accounts where id = 1')).rows];
      },
      { calls: recorded.layer, at: { 1000: () => recorded.release() } },
    );
    expect(result).toEqual([seen, [{ balance }]]);
    expect(recorded.calls.map(({ transaction }) => transaction)).toEqual([1, 1, 1, 1, undefined]);
    expect(recorded.calls.slice(2)).toMatchObject([
      { text: UPDATE.replace('$1', "'5'"), reply: { text: 'UPDATE 1', rows: 1 } },
      { name: 'commit of accounts', writes: ['accounts'] },
      { reply: { text: `SELECT 1: (${balance})` } },
    ]);
  });

  it('ends each call of a batch while the next is held, also after an error', async () => {
    const recorded = new RecordedCalls(postgresProtocol, () => 'hold');
    const { result } = await runClient(
      { db: db() },
      async (load) => {
        const socket = (await load<typeof Net>('node:net')).connect(5432, 'db').resume();
        socket.write(serialize.startup({ user: 'shop' }));
        await until(500);
        const batch = ['begin', 'select 1 / 0', 'select 2'].flatMap(execute);
        socket.write(Buffer.concat([...batch, serialize.sync(), serialize.query('rollback')]));
        const ended: number[] = [];
        for (let second = 1; second <= 5; second++) {
          await until(1000 * second);
          ended.push(recorded.calls.filter(({ reply }) => reply).length);
          recorded.release();
        }
        return ended;
      },
      { calls: recorded.layer },
    );
    expect(result).toEqual([0, 1, 2, 3, 4]);
    expect(recorded.lines).toEqual([
      'begin → BEGIN',
      'select 1 / 0 → ERROR 22012: division by zero',
      'select 2 → skipped after an error',
      'rollback → ROLLBACK',
    ]);
  });
}
