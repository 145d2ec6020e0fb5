import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { PING_MICROS, SHORT_TIMEOUT_MICROS, TASK_TIMEOUT_MICROS } from './servers/config.ts';
import { AWKWARD_ONE_IN } from './servers/provider.ts';

export const ORIGINAL: Original = {
  company: 'Uber',
  choice: 'inferred',
  exaggerations: [
    {
      setting: 'history shards',
      value: '2 or 6',
      reason: 'Workflows share shards, and each change of owner affects many workflows.',
    },
    {
      setting: 'pings between busy hosts',
      value: `every ${durationText(PING_MICROS)}`,
      reason: 'Shards change owners within a short fault.',
    },
    {
      setting: 'task timeout',
      value: durationText(TASK_TIMEOUT_MICROS),
      reason: 'An activity is retried while its first attempt still runs.',
    },
    {
      setting: 'unusual or missing responses from the payment provider',
      value: `one in ${AWKWARD_ONE_IN}`,
      reason: 'Payments have unclear outcomes even without faults.',
    },
    {
      setting: 'timeout of impatient clients',
      value: durationText(SHORT_TIMEOUT_MICROS),
      reason: 'Requests finish during a partition, which shows whether the minority side refuses them.',
    },
  ],
};
