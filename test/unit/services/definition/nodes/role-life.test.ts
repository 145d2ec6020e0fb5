import { expect, test } from 'vitest';
import { describeReadyError } from '../../../../../src/services/definition/nodes/role-life.ts';

const failedFetch = (cause: string): Error => new TypeError('fetch failed', { cause: new Error(cause) });

test.each([
  [failedFetch('connect ECONNREFUSED 10.0.0.1:4001'), 'nothing listens on 10.0.0.1:4001 yet'],
  [new Error('connect ECONNREFUSED 10.0.0.2:80'), 'nothing listens on 10.0.0.2:80 yet'],
  [failedFetch('other side closed'), '"ready" got no answer (other side closed)'],
  [new TypeError('status is not a function'), expect.stringContaining('"ready" threw TypeError')],
])('only an unexpected error of "ready" is described as an error (%#)', (error, text) => {
  expect(describeReadyError('n', error)).toEqual(text);
});
