import { expect, test } from 'vitest';
import { detectorCompleteness } from '../../../../../src/models/ringpop/checks/detector-completeness.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const { check } = detectorCompleteness({ noticeMicros: 1_000_000, marginMicros: 100_000 });
const SERVERS = ['s1', 's2', 's3', 's4', 's5'];
const s5 = (status: string): object => ({ member: 's5', status, incarnation: 1 });

/** All five nodes consider s5 alive. */
function cluster(): Recording {
  const recording = new Recording(SERVERS).planned({ suspicionMicros: 500_000 });
  for (const server of SERVERS) recording.observe(server, 'member', s5('alive'));
  return recording;
}

const crashed = (recording = cluster()): Recording => recording.start('crash', 1, { targets: ['s5'] });
const suspected = (): Recording => crashed().observe('s1', 'member', s5('suspect'));
const ordered = (recording = cluster()): Recording => recording.start('membership-change', 2, { targets: ['s5'] });
const left = (): Recording => ordered().observe('s5', 'member', s5('leave'));

test.each([
  ['a crash is detected', 'holds', suspected().wait(500).observe('s1', 'member', s5('faulty'))],
  ['nobody suspects a crashed node', 'violated unnoticed-absence', crashed()],
  ['a short crash', 'vacuous', crashed().wait(900).stop('crash', 1)],
  ['only three nodes still run', 'vacuous', crashed().start('crash', 2, { targets: ['s4'] })],
  ['a crash while messages are lost', 'vacuous', crashed().start('loss', 2, { targets: ['s1'] })],
  ['a restarted node does not know the crashed one', 'holds', crashed(cluster().observe('s1', 'start', null))],
  ['a suspicion never ends', 'violated endless-suspicion', suspected()],
  ['the suspecting node pauses', 'vacuous', suspected().start('pause', 2, { targets: ['s1'] })],
  [
    'only the crashed node loses messages',
    'violated unnoticed-absence',
    crashed(cluster().start('loss', 2, { targets: ['s5'] })),
  ],
  ['the suspecting node is slow', 'vacuous', suspected().start('slow-cpu', 2, { targets: ['s1'] })],
  [
    'a node that was slow earlier ignores the order',
    'violated ignored-leave',
    ordered(
      cluster()
        .start('slow-cpu', 3, { targets: ['s5'] })
        .stop('slow-cpu', 3),
    ),
  ],
  ['a node leaves', 'holds', left().observe('s1', 'member', s5('leave'))],
  ['a node leaves silently', 'violated unnoticed-absence', left().start('hot-key', 3, {})],
  ['a node ignores the order', 'violated ignored-leave', ordered()],
])('%s: %s', (_, expected, recording) => {
  expect(summaryOf(check(recording.wait(1_100).heal().history()))).toBe(expected);
});
