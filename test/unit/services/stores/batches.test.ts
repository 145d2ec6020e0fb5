import { serialize } from 'pg-protocol';
import { expect, test } from 'vitest';
import { mysqlProtocol } from '../../../../src/services/stores/mariadb/protocol.ts';
import { encodePacket } from '../../../../src/services/stores/mariadb/wire.ts';
import { postgresProtocol } from '../../../../src/services/stores/postgres/protocol.ts';
import { sqlRequest } from '../../../../src/services/stores/sql/statement.ts';
import { expectSameInPieces } from '../../../helpers/recorded-calls.ts';

test.each([
  ['mysql', 'begin; table a; delete from a; commit', true],
  ['mysql', 'table a; begin; delete from a; commit', undefined],
  ['mysql', 'table a; delete from a', undefined],
  ['postgres', 'table a; delete from a', true],
] as const)('%s: %s is one transaction: %s', (dialect, sql, expected) => {
  expect(sqlRequest(sql, dialect).isBatched).toBe(expected);
});

test('the statements before one Sync are one transaction', async () => {
  const statement = [serialize.parse({ text: 'delete from a' }), serialize.bind(), serialize.execute()];
  const messages = [
    serialize.startup({ user: 'a' }),
    statement,
    statement,
    serialize.sync(),
    statement,
    serialize.sync(),
  ];
  const { calls } = await expectSameInPieces(postgresProtocol, [['fromClient', Buffer.concat(messages.flat())]]);
  expect(calls.map(({ isBatched }) => isBatched)).toEqual([true, true, undefined]);
});

test('a bulk command shows the values of all its executions', async () => {
  const packet = (sequence: number, hex: string) => encodePacket(sequence, Buffer.from(hex.replaceAll(' ', ''), 'hex'));
  const { calls } = await expectSameInPieces(mysqlProtocol, [
    ['fromServer', packet(0, `0a${'00'.repeat(40)}`)],
    ['fromClient', packet(1, '00'.repeat(40))],
    ['fromServer', packet(2, '00 00 00 0200 0000')],
    ['fromClient', encodePacket(0, Buffer.from('\x16update a set n = ?'))],
    // The statement has the id 1, no columns and one parameter, whose definition follows.
    ['fromServer', packet(1, '00 01000000 0000 0100 00 0000')],
    ['fromServer', packet(2, '03646566 00 00 00 013f 00 0c 3f00 00000000 06 8000 00 0000')],
    ['fromServer', packet(3, 'fe 0000 0200')],
    // The type is TINY, and the values are 7 and NULL.
    ['fromClient', packet(0, 'fa 01000000 8000 0100 0007 01')],
  ]);
  expect(calls.map(({ text }) => text)).toEqual(['update a set n = {7 | NULL}']);
});
