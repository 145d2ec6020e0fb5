import { expect, test } from 'vitest';
import { checkSilentShadow } from '../../../../../src/models/evcache/checks/silent-shadow.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

test.each([
  [{ node: 's1' }, 'holds'],
  [{ node: 'trial' }, 'violated shadow-leak'],
  [{}, 'vacuous'],
])('an answer with %j is %s', (extra, summary) => {
  const recording = new Recording().observe('trial', 'shadow', null).perform(0, 'get', ['k', null], ['k', []], extra);
  expect(summaryOf(checkSilentShadow(recording.history()))).toBe(summary);
});
