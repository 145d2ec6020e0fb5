import { expect, test } from 'vitest';
import { smoothPlayback } from '../../../../src/models/open-connect/checks/smooth-playback.ts';
import { soundSteering } from '../../../../src/models/open-connect/checks/sound-steering.ts';
import { Appliance } from '../../../../src/models/open-connect/servers/appliance.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';
import { Recording } from '../../../helpers/recording.ts';

/** A viewer at isp-1 is steered there, and the picture freezes. */
function watchUnder(...faults: readonly (readonly [kind: string, target: string])[]): Recording {
  const recording = new Recording(['origin', 'ix-1', 'isp-1', 'isp-2'], ['isp-1']);
  for (const [kind, target] of faults) recording.start(kind, 1, { targets: [target] });
  const result = { version: 0, bitrates: [300], servedBy: ['ix-1'], steeredTo: ['isp-1'], stallMicros: 1_000 };
  return recording.wait(2_000).perform(0, 'watch', { title: 'dark', lineKbps: 800 }, result);
}

test.each([
  ['isp-1', 'vacuous'],
  ['isp-2', 'violated needless-rebuffering'],
])('a stream at isp-1 freezes while %s is down: %s', (target, expected) => {
  const history = watchUnder(['crash', target]).history();
  expect(summaryOf(smoothPlayback({ aftermathMicros: 1_000_000 }).check(history))).toBe(expected);
});

test.each([
  ['slow-cpu', 'origin', 'vacuous'],
  ['slow-cpu', 'ix-1', 'violated dead-source'],
  ['loss', 'origin', 'violated dead-source'],
])('steering to a dead appliance under %s on %s: %s', (kind, target, expected) => {
  const history = watchUnder(['crash', 'isp-1'], [kind, target]).history();
  expect(summaryOf(soundSteering({ detectionMicros: 1_600_000, localTitles: 2 }).check(history))).toBe(expected);
});

test('an appliance ignores a plan that a newer one has overtaken', () => {
  let files: unknown;
  const simulation = clusterWithTask(
    function* (host) {
      for (const [revision, planned] of [
        [2, ['dark/1/6000']],
        [1, []],
      ]) {
        yield* host.sleep(100_000);
        const poll = { kind: 'poll', revision, planned };
        files = yield* host.call('ix-1', poll, 100_000);
      }
    },
    (request) => request.reply('content'),
    { names: ['n1', 'origin'] },
  );
  const node = simulation.addNode(
    'ix-1',
    simulation.nodeNamed('n1').place,
    'server',
    (host) => new Appliance(host, []),
  );
  simulation.crash(node);
  simulation.restart(node);
  simulation.kernel.runUntil(1_000_000);
  expect(files).toContain('dark/1/6000');
});
