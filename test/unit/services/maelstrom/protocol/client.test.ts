import { expect, test } from 'vitest';
import type { Body } from '../../../../../src/services/maelstrom/protocol/envelope.ts';
import { type FakeNode, messagesOf, runNodes } from '../../../../helpers/maelstrom/run-nodes.ts';

const SMALL = { nodeCount: 1, operations: 10 };

/** The first completion of an operation, if the node answers every request with this body. */
function completionWith(workload: string, f: string, reply: Body | undefined): readonly unknown[] {
  const { history } = runNodes(workload, () => ({ other: () => reply }), { ...SMALL, concurrency: 10 });
  const { type, error } = history.of(f)[0]!.completion!;
  return [type, error];
}

test('each client numbers its requests from 1', () => {
  const ids: unknown[] = [];
  const node: FakeNode = () => ({
    echo({ msg_id: id, echo }) {
      ids.push(id);
      return { echo };
    },
  });
  runNodes('echo', node, { nodeCount: 1, operations: 3 });
  expect(ids).toEqual([1, 2, 3, 4]);
});

test.each([
  [{ code: 11, text: 'no leader' }, 'fail', 'temporarily-unavailable: no leader'],
  [{ code: 1 }, 'fail', 'node-not-found'],
  [{ code: 10 }, 'fail', 'not-supported'],
  [{ code: 12 }, 'fail', 'malformed-request'],
  [{ code: 14 }, 'fail', 'abort'],
  [{ code: 21 }, 'fail', 'key-already-exists'],
  [{ code: 30 }, 'fail', 'txn-conflict'],
  [{ code: 13 }, 'info', 'crash'],
  [{ code: 0 }, 'info', 'timeout'],
  [{}, 'info', 'timeout'],
  [{ code: 1000, text: 'mine' }, 'info', 'error 1000: mine'],
])('the error %o completes a write with %s', (error, ...expected) => {
  expect(completionWith('g-set', 'add', { type: 'error', ...error })).toEqual(expected);
});

test('after a timeout or an indefinite error, a read has failed and a write is unknown', () => {
  expect(completionWith('g-counter', 'add', undefined)).toEqual(['info', 'timeout']);
  expect(completionWith('g-counter', 'read', undefined)).toEqual(['fail', 'timeout']);
  expect(completionWith('g-counter', 'read', { type: 'error', code: 13 })).toEqual(['fail', 'crash']);
});

test.each([
  ['g-counter', {}, 5_000],
  ['lin-kv', {}, 1_000],
  ['lin-kv', { latencyMicros: 300_000 }, 3_000],
])('the timeout of %s with %o is %i ms', (workload, options, millis) => {
  const [first] = runNodes(workload, () => ({}), { ...SMALL, ...options }).history.invocations;
  expect(first!.completion!.time - first!.invoke.time).toBe(millis * 1e6);
});

test('late and repeated replies do not complete a later request', () => {
  const node: FakeNode = ({ host, send }) => {
    let previous: Body | undefined;
    return {
      *echo({ msg_id: id, echo }, src) {
        if (previous !== undefined) send(src, previous);
        previous = { type: 'echo_ok', echo, in_reply_to: id };
        if (id === 1) return undefined;
        yield* host.sleep(50_000);
        send(src, previous);
        return { echo };
      },
    };
  };
  const { summary, history } = runNodes('echo', node, { ...SMALL, availability: 0 });
  expect(summary).toBe('holds');
  expect(history.invocations.filter(({ outcome }) => outcome !== 'ok')).toHaveLength(1);
});

test('a request that is forwarded in the name of the client may be answered by another node', () => {
  const node: FakeNode = ({ id, send }) => ({
    echo: (request, src) => (id === 'n0' ? { echo: request['echo'] } : send('n0', request, src)),
  });
  expect(runNodes('echo', node, { operations: 10 }).summary).toBe('holds');
});

test.each([
  ['echo', { type: 'echo' }, 'the type "echo_ok"'],
  ['echo', {}, 'the field "echo"'],
  ['echo', { type: 'error', code: 'crash' }, 'an integer in "code"'],
  ['unique-ids', {}, 'the field "id"'],
  ['broadcast', {}, 'the field "messages"'],
  ['g-set', { value: { 1: true } }, 'a list in "value"'],
  ['g-counter', { value: '3' }, 'an integer in "value"'],
  ['pn-counter', { value: null }, 'an integer in "value"'],
  ['lin-kv', {}, 'the field "value"'],
  ['txn-rw-register', { txn: [] }, 'as many steps as in'],
  ['kafka', { offsets: [] }, 'an object in "offsets"'],
  ['kafka', { offsets: {}, offset: 1.5, msgs: {} }, 'an integer in "offset"'],
  ['kafka', { offsets: {}, offset: 1, msgs: { 0: [7] } }, 'lists of [offset, message] in "msgs"'],
])('%s: the reply %j is a violation', (workload, reply, expected) => {
  const run = runNodes(workload, () => ({ other: () => reply }), SMALL);
  expect(run.summary).toContain('malformed-reply');
  expect(messagesOf(run).join('\n')).toContain(`expected ${expected}`);
});

test.each([undefined, '1', 0])('a reply with %j in in_reply_to is a violation, not a timeout', (id) => {
  const node: FakeNode = ({ send }) => ({
    echo: ({ echo }, src) => send(src, { type: 'echo_ok', echo, in_reply_to: id }),
  });
  expect(messagesOf(runNodes('echo', node, SMALL))[0]).toContain('expected 1 in "in_reply_to"');
});

test('an offset beyond 2^53 is an error, not a verdict', () => {
  const node: FakeNode = () => ({ other: () => ({ offsets: {}, msgs: {}, offset: 2n ** 60n }) });
  expect(() => runNodes('kafka', node, SMALL)).toThrow('cannot check 1152921504606846976 in "offset"');
});
