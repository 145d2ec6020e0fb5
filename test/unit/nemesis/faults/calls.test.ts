import { expect, test } from 'vitest';
import { describeNeverFailed, mergeCalls } from '../../../../src/checkers/core/claims/claim-result.ts';
import { pairFaults } from '../../../../src/history/fault-intervals.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import { Nemesis } from '../../../../src/nemesis/nemesis.ts';
import { faultText } from '../../../../src/report/html/faults.ts';
import { CallLayer } from '../../../../src/services/definition/calls/call-layer.ts';
import { CallWatch } from '../../../../src/services/simulated/call-watch.ts';
import { redisProtocol } from '../../../../src/services/stores/redis/protocol.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import { replay } from '../../../helpers/recorded-calls.ts';
import { during } from '../../../helpers/service-run.ts';

const AT_APP = { ...during(0, 1_000), targets: ['app'] };

/** A run that is 900 ms old, with a function that sends commands and their replies over a new connection. */
function start(fault: Fault) {
  const simulation = new Simulation(1);
  const layer = new CallLayer({ nodes: { app: { count: 1 }, db: { count: 1, protocol: redisProtocol } } });
  const watch = new CallWatch(simulation, layer, Infinity);
  const nemesis = new Nemesis(simulation, [fault]);
  simulation.kernel.runUntil(900_000);
  const exchange = (requests: string, replies: string) =>
    replay({ layer }, [
      ['fromClient', Buffer.from(requests)],
      ['fromServer', Buffer.from(replies)],
    ]).output;
  const recorded = () => pairFaults(simulation.recorder.operations, Infinity);
  return { kernel: simulation.kernel, nemesis, watch, exchange, recorded };
}

test('a write loses its request once, and each sort of reply once', () => {
  const { exchange, recorded } = start({ kind: 'lost-call', ...AT_APP });
  expect(exchange('LPOP jobs\n', '')).toEqual({ fromClient: '', fromServer: '<reset>' });
  for (const reply of ['$-1\r\n', '$1\r\na\r\n', '-ERR\r\n']) {
    expect(exchange('LPOP jobs\n', reply)).toEqual({ fromClient: 'LPOP jobs\n', fromServer: '<reset>' });
    expect(exchange('LPOP jobs\n', reply).fromServer).toBe(reply);
  }
  expect(recorded().map((fault) => /loses the (\w+).* "LPOP jobs"/.exec(faultText(fault))?.[1])).toEqual([
    'request',
    'reply',
    'reply',
    'reply',
  ]);
});

test('a call is spared unless one of its ends is a target', () => {
  const replyOf = (target: string) =>
    start({ kind: 'lost-call', ...AT_APP, targets: [target] }).exchange('INCR a\n', ':1\r\n').fromServer;
  expect(['app', 'db', 'other'].map(replyOf)).toEqual(['<reset>', '<reset>', ':1\r\n']);
});

const PIPELINE = ['INCR a\nINCR b\nINCR c\n', ':1\r\n:2\r\n:3\r\n'] as const;
const SECOND_REPLY = { ...AT_APP, message: 'app → db: reply to INCR b' };

test('in a pipeline, only the calls before a lost reply succeed', () => {
  const { exchange, watch } = start({ kind: 'lost-call', ...SECOND_REPLY });
  expect(exchange(...PIPELINE)).toEqual({ fromClient: PIPELINE[0], fromServer: ':1\r\n<reset>' });
  expect(describeNeverFailed(watch.counts())).toEqual(['1 of 3 distinct calls never failed: "INCR a" of app']);
  const ofOtherRun = { from: 'app', to: 'db', call: 'INCR a', count: 1, failed: 1 };
  expect(describeNeverFailed(mergeCalls([...watch.counts(), ofOtherRun]))).toEqual([]);
});

test('a stalled reply holds the later ones for its time', () => {
  const { exchange, kernel, recorded } = start({ kind: 'stalled-call', ...SECOND_REPLY, micros: 500_000 });
  const output = exchange(...PIPELINE);
  kernel.runUntil(1_399_000);
  expect(output.fromServer).toBe(':1\r\n');
  kernel.runUntil(1_401_000);
  expect(output.fromServer).toBe(PIPELINE[1]);
  expect(recorded()).toMatchObject([{ kind: 'stalled-call', fromNanos: 900e6, toNanos: 1_400e6 }]);
});

test('the heal releases a stalled request', () => {
  const { exchange, nemesis } = start({
    kind: 'stalled-call',
    ...AT_APP,
    message: 'app → db: request INCR b',
    micros: 9e6,
  });
  const output = exchange(PIPELINE[0], '');
  expect(output.fromClient).toBe('INCR a\n');
  nemesis.heal();
  expect(output.fromClient).toBe(PIPELINE[0]);
});

test('commits of the same keys differ by their first write', () => {
  const { exchange, watch } = start({ kind: 'lost-call', ...SECOND_REPLY });
  for (const write of ['INCR', 'DECR']) exchange(`MULTI\n${write} a\nEXEC\n`, '');
  expect(watch.counts().filter(({ call }) => call.startsWith('EXEC'))).toHaveLength(2);
});
