import { expect, test } from 'vitest';
import type { History } from '../../../../src/history/history.ts';
import { smoothPlayback } from '../../../../src/models/open-connect/checks/smooth-playback.ts';
import { soundSteering } from '../../../../src/models/open-connect/checks/sound-steering.ts';
import { Appliance } from '../../../../src/models/open-connect/servers/appliance.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';
import { Recording } from '../../../helpers/recording.ts';

const PLAYBACK = smoothPlayback({ aftermathMicros: 1_000_000 });
const STEERING = soundSteering({ detectionMicros: 1_600_000, localTitles: 2 });

const network = (): Recording => new Recording(['origin', 'ix-1', 'isp-1', 'isp-2'], ['isp-1']);
const crashed = (target: string): Recording => network().start('crash', 1, { targets: [target] });

/** A viewer on a fast line at isp-1 is steered there, but gets the lowest bitrate from an exchange. */
function watch(recording: Recording, stallMicros = 0): History {
  const result = { version: 0, bitrates: [300], servedBy: ['ix-1'], steeredTo: ['isp-1'], stallMicros };
  return recording.perform(0, 'watch', { title: 'dark', lineKbps: 4_000 }, result).history();
}

test.each([
  ['origin', 900, 'vacuous'],
  ['ix-1', 900, 'vacuous'],
  ['isp-1', 900, 'vacuous'],
  ['isp-1', 1_100, 'violated needless-rebuffering'],
  ['isp-2', 0, 'violated needless-rebuffering'],
])('a stream at isp-1 freezes after %s has been back for %d ms: %s', (target, millis, expected) => {
  const history = watch(crashed(target).stop('crash', 1).wait(millis), 1_000);
  expect(summaryOf(PLAYBACK.check(history))).toBe(expected);
});

test.each([
  [1_500, 'vacuous'],
  [1_700, 'violated dead-source'],
])('steering to an appliance that has been dead for %d ms: %s', (millis, expected) => {
  expect(summaryOf(STEERING.check(watch(crashed('isp-1').wait(millis))))).toBe(expected);
});

test.each([
  ['slow-cpu', 'origin', 1_500, 'vacuous'],
  ['slow-cpu', 'origin', 1_700, 'violated dead-source'],
  ['pause', 'origin', 1_500, 'vacuous'],
  ['pause', 'origin', 1_700, 'violated dead-source'],
  ['slow-cpu', 'ix-1', 0, 'violated dead-source'],
  ['loss', 'origin', 0, 'violated dead-source'],
])('steering to a dead appliance after %s on %s ended %d ms ago: %s', (kind, target, millis, expected) => {
  const recording = crashed('isp-1').start(kind, 2, { targets: [target] });
  recording.wait(2_000).stop(kind, 2).wait(millis);
  expect(summaryOf(STEERING.check(watch(recording)))).toBe(expected);
});

test.each([
  [
    ['origin', 'ix-1', 'isp-1'],
    ['holds', 'vacuous'],
  ],
  [undefined, ['violated lasting-low-quality', 'violated remote-source']],
])(
  'a popular title has a low quality and a remote source after the recovery, with the core %j: %j',
  (core, expected) => {
    const recording = network().perform(0, 'publish', { title: 'dark', version: 0, forecast: 9 });
    const history = watch(recording.heal(core).final());
    expect([PLAYBACK, STEERING].map(({ check }) => summaryOf(check(history)))).toEqual(expected);
  },
);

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
