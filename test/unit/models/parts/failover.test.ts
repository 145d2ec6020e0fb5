import { expect, test } from 'vitest';
import { Failover, serversToTry } from '../../../../src/models/parts/failover.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';

function order(tries: number, others: readonly string[]): readonly string[] {
  const servers = serversToTry('home', ['home', ...others]);
  return Array.from({ length: tries }, () => servers.next().value);
}

test('the first tries go back to the preferred server, later ones to all in turn', () => {
  expect(order(11, ['a', 'b', 'c', 'd'])).toEqual(
    ['home', 'a', 'home', 'b', 'c', 'd', 'home', 'a', 'b', 'c', 'd'], //
  );
});

test('a client with one server uses that server', () => {
  expect(order(6, [])).toEqual(Array.from({ length: 6 }, () => 'home'));
});

/**
 * The reply that a client gets from servers that answer with their names unless silent, and the server that it then
 * prefers.
 */
function ask(silent: readonly string[], refusing: readonly string[] = []): readonly (string | undefined)[] {
  const heard: (string | undefined)[] = [];
  function* work(host: Host<Message<'ask', string>>): Task<void> {
    const servers = new Failover(host, ['n2', 'n3', 'n4']);
    const isAnswer = (name: string): boolean => !refusing.includes(name);
    heard.push(yield* servers.ask({ kind: 'ask' }, { tryMicros: 9_000, mayTry: (i) => i < 6, isAnswer }));
    heard.push(servers.preferred);
  }
  const receive = (request: Request, { name }: Host): void => {
    if (!silent.includes(name)) request.reply(name);
  };
  clusterWithTask(work, receive, { names: ['n1', 'n2', 'n3', 'n4'] }).kernel.runUntil(1_000_000);
  return heard;
}

test('a client stays with the server that answered it, not with one that refused', () => {
  expect(ask([])).toEqual(['n2', 'n2']);
  expect(ask(['n2'])).toEqual(['n3', 'n3']);
  expect(ask(['n2'], ['n3'])).toEqual(['n4', 'n4']);
  expect(ask(['n3', 'n4'], ['n2'])).toEqual(['n2', 'n2']);
  expect(ask(['n2', 'n3', 'n4'])).toEqual([undefined, 'n2']);
});
