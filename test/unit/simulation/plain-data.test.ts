import { describe, expect, test } from 'vitest';
import { freezePlainData } from '../../../src/simulation/plain-data.ts';
import { clusterWithTask } from '../../helpers/cluster.ts';

describe('freezePlainData', () => {
  test('freezes deeply, and returns the same value', () => {
    const value = { list: [{ deep: [1] }], text: 'a', none: null, missing: undefined };
    expect(freezePlainData(value)).toBe(value);
    expect([value, value.list, value.list[0], value.list[0]?.deep].every(Object.isFrozen)).toBe(true);
  });

  test.each([
    ['a function', () => 1, 'a function cannot be sent, stored or recorded'],
    ['a symbol', Symbol('s'), 'a symbol cannot be sent'],
    ['a bigint', 1n, 'a bigint cannot be sent'],
    ['a map', new Map(), 'only plain data can be sent, stored or recorded, not a Map'],
    ['a date', new Date(0), 'not a Date'],
    ['an object without a prototype', Object.create(null) as unknown, 'not an object without a prototype'],
  ])('rejects %s, also deep inside', (_, value, message) => {
    expect(() => freezePlainData(value)).toThrow(message);
    expect(() => freezePlainData({ list: [1, { value }] })).toThrow(message);
  });

  test('rejects data that contains itself', () => {
    const value: { self?: unknown } = {};
    value.self = value;
    expect(() => freezePlainData(value)).toThrow(RangeError);
  });
});

describe('data that leaves a node', () => {
  test('cannot be changed any more, by its sender or by its receiver', () => {
    const value = { kind: 'state', list: [1] };
    const heard: { readonly list: number[] }[] = [];
    const simulation = clusterWithTask(
      function* (host) {
        host.send('n2', value);
        yield* host.sleep(1);
      },
      ({ message }) => heard.push(message as unknown as { list: number[] }),
    );
    simulation.kernel.runUntil(1_000_000);
    expect(() => value.list.push(2)).toThrow(TypeError);
    expect(() => heard[0]?.list.push(2)).toThrow(TypeError);
  });

  test('nor can a reply', () => {
    const reply = [1];
    const simulation = clusterWithTask(
      function* (host) {
        yield* host.call('n2', { kind: 'get' }, 10_000);
      },
      (request) => request.reply(reply),
    );
    simulation.kernel.runUntil(1_000_000);
    expect(() => reply.push(2)).toThrow(TypeError);
  });
});
