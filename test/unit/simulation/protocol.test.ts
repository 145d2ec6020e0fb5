import type { Future, Host, Message, QuorumResult, ReplyTo, Request, Task, Wait } from 'capcheck/unstable/simulation';
import { expect, expectTypeOf, test } from 'vitest';
import { clusterWithTask } from '../../helpers/cluster.ts';

interface Get extends Message<'get', number | null> {
  readonly key: string;
}

interface Change extends Message<'add' | 'subtract', true> {
  readonly amount: number;
  readonly note?: string;
}

type Protocol = Get | Change | Message<'clear'>;

// The compiler checks the functions in the first tests. They are not called.
test('a reply has the type that the kind declares', () => {
  expectTypeOf((host: Host<Protocol>) => host.call('n2', { kind: 'get', key: 'k' }, 1)).returns.toEqualTypeOf<
    Wait<number | null | undefined>
  >();
  expectTypeOf((host: Host<Protocol>) => host.ask('n2', { kind: 'add', amount: 1 })).returns.toEqualTypeOf<
    Future<true>
  >();
  expectTypeOf((host: Host<Protocol>, get: Get) => host.quorum([], get, 1, 1, () => true)).returns.toEqualTypeOf<
    Wait<QuorumResult<number | null>>
  >();
  expectTypeOf<ReplyTo<Protocol, 'clear'>>().toBeNever();
  expectTypeOf<ReplyTo<Message, 'anything'>>().toBeUnknown();
});

test('a sender cannot use an unknown kind or wrong fields', () => {
  expectTypeOf((host: Host<Protocol>, plain: Host) => [
    // @ts-expect-error unknown kind
    host.send('n2', { kind: 'reset' }),
    // @ts-expect-error unknown kind
    host.call('n2', { kind: 'reset' }, 1),
    // @ts-expect-error wrong type of a field
    host.call('n2', { kind: 'get', key: 1 }, 1),
    // @ts-expect-error field of another kind
    host.ask('n2', { kind: 'get', amount: 1 }),
    // @ts-expect-error misspelled optional field
    host.ask('n2', { kind: 'add', amount: 1, notes: '' }),
    // @ts-expect-error missing field
    host.quorum([], { kind: 'add' }, 1, 1, () => true),
    // @ts-expect-error a plain host sends nothing
    plain.send('n2', { kind: 'clear' }),
  ]).toBeFunction();
});

test('a receiver cannot give a wrong reply', () => {
  expectTypeOf((host: Host, request: Request<Protocol>, text: Task<string>) => {
    const { kind, message } = request;
    // @ts-expect-error the kind is not known yet
    request.reply(true);
    // @ts-expect-error a one-way message has no reply
    if (kind === 'clear') request.reply(true);
    if (kind !== 'get') return;
    expectTypeOf(message.key).toBeString();
    request.reply(1);
    // @ts-expect-error reply of another kind
    request.reply(true);
    // @ts-expect-error wrong result of the task
    host.serve(request, text);
    // @ts-expect-error wrong result of the task
    host.spawn('answer', request.replyWith(text));
  }).toBeFunction();
});

test('a host fits a part of its protocol, and a request fits a larger protocol', () => {
  expectTypeOf<Host<Protocol>>().toExtend<Host<Get>>();
  expectTypeOf<Host<Get>>().not.toExtend<Host<Protocol>>();
  expectTypeOf<Request<Get>>().toExtend<Request<Protocol>>();
  expectTypeOf<Request<Get | Change>>().not.toExtend<Request<Get>>();
});

test('Host.serve replies with the result of the task', () => {
  const replies: unknown[] = [];
  function* ask(host: Host<Get>): Task<void> {
    replies.push(yield* host.call('n2', { kind: 'get', key: 'four' }, 100_000));
  }
  function* measure(host: Host, { key }: Get): Task<number> {
    yield* host.sleep(1_000);
    return key.length;
  }
  const receive = (request: Request<Get>, host: Host): void => host.serve(request, measure(host, request.message));
  clusterWithTask(ask, receive).kernel.runUntil(200_000);
  expect(replies).toEqual([4]);
});
