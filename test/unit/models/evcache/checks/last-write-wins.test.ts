import { expect, test } from 'vitest';
import { lastWriteWins } from '../../../../../src/models/evcache/checks/last-write-wins.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const { check } = lastWriteWins({ clockErrorMicros: 100_000 });

/** Client 0 writes 1, and then a client deletes it. A final read still returns 1. */
function undeleted(client: number, millis: number, outcome: 'ok' | 'info', core?: readonly string[]): Recording {
  const recording = new Recording().perform(0, 'put', ['k', 1]).wait(millis);
  recording.invoke(client, 'delete', ['k', null]).complete(client, outcome);
  return recording
    .heal(core)
    .final()
    .perform(2, 'get', ['k', null], ['k', [1]]);
}

test.each([
  ['a later delete', 'violated replaced-value', undeleted(1, 150, 'ok')],
  ['a delete within the clock error', 'holds', undeleted(1, 50, 'ok')],
  ['an immediate delete by the writer', 'violated replaced-value', undeleted(0, 0, 'ok')],
  ['a delete of unknown outcome', 'vacuous', undeleted(1, 150, 'info')],
  ['a delete that may be outside the core', 'vacuous', undeleted(1, 150, 'ok', ['s2', 's3'])],
])('%s: %s', (_, expected, recording) => {
  expect(summaryOf(check(recording.history()))).toBe(expected);
});
