import { expect, test } from 'vitest';
import { Application } from '../../../../src/models/dynamodb/clients/client.ts';
import { Endpoint, Sdk } from '../../../../src/models/dynamodb/clients/sdk.ts';
import { controlPlaneOf } from '../../../../src/models/dynamodb/servers/control-plane.ts';
import type { ItemRequest } from '../../../../src/models/dynamodb/servers/messages.ts';
import type { Host } from '../../../../src/simulation/host.ts';
import type { Message, Request } from '../../../../src/simulation/request.ts';
import type { Task } from '../../../../src/simulation/task.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';

const SERVERS = ['s1', 's2', 's3', 's4', 's5', 's6'];
const CONTROL = controlPlaneOf('east');
const DONE = { status: 'done', value: null };

/** The outcome of one `get` by a client whose nearest server is the first. */
function outcomeOfGet(
  serve: (request: Request, host: Host<Message>, elapsedMicros: number) => void,
): string | undefined {
  let outcome: string | undefined;
  let begin = 0;
  function* work(host: Host<Message>): Task<void> {
    begin = host.now();
    const client = new Application({
      host,
      sdk: new Sdk({ host, quota: 0 }),
      region: new Endpoint({ host, region: 'east', home: 's1' }),
      elsewhere: [],
    });
    const get = { id: 0, client: 'n1', phase: 'chaos', thinkMicros: 0, f: 'get', value: ['cart', null] } as const;
    outcome = (yield* client.perform(get)).type;
  }
  const receive = (request: Request, host: Host<Message>): void =>
    host.name === CONTROL ? request.reply(SERVERS) : serve(request, host, host.now() - begin);
  clusterWithTask(work, receive, { names: ['n1', CONTROL, ...SERVERS] }).kernel.runUntil(20_000_000);
  return outcome;
}

test.each(SERVERS.slice(1))('a read finds %s, although it is the only live server for just a second', (live) => {
  const outcome = outcomeOfGet((request, { name }, elapsedMicros) => {
    if (name === live && elapsedMicros >= 2_000_000 && elapsedMicros < 3_000_000) request.reply(DONE);
  });
  expect(outcome).toBe('ok');
});

test('once a read is answered, its other attempts send nothing that could overtake the next request', () => {
  const late: string[] = [];
  function* connectSlowly(host: Host<Message>): Task<object> {
    yield* host.sleep(100_000);
    return DONE;
  }
  const outcome = outcomeOfGet((request, host) => {
    if (host.name === 's2') request.reply(DONE);
    if (host.name !== 's3') return;
    if ((request.message as ItemRequest).action.type === 'connect')
      host.spawn('connect', request.replyWith(connectSlowly(host)));
    else late.push(host.name);
  });
  expect([outcome, late]).toEqual(['ok', []]);
});
