import { expect, test } from 'vitest';
import { snapshotBounds } from '../../../../../src/models/spanner/checks/snapshot-bounds.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

test.each([
  [{ requestedTimestamp: 5, readTimestamp: 5 }, 'holds'],
  [{ requestedTimestamp: 5, readTimestamp: 6 }, 'violated wrong-timestamp'],
  [{ stalenessMicros: 500_000, readTimestamp: 10 }, 'holds'],
  [{ stalenessMicros: 500_000, readTimestamp: 9 }, 'violated too-stale'],
  [{ stalenessMicros: 950_000, readTimestamp: 9 }, 'holds'],
])('a snapshot %j, one second after a commit at 10: %s', (extra, summary) => {
  const recording = new Recording()
    .perform(0, 'write', ['x', 1], ['x', 1], { commitTimestamp: 10 })
    .wait(1_000)
    .perform(1, 'snapshot', [], [], extra);
  expect(summaryOf(snapshotBounds({ uncertaintyMicros: 100_000 }).check(recording.history()))).toBe(summary);
});
