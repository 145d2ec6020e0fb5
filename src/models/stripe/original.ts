import { durationText } from 'capcheck/unstable/checkers';
import type { Original } from 'capcheck/unstable/simulation';
import { SLOW_ONE_IN } from './servers/card-network.ts';
import {
  AUTHORIZATION_MICROS,
  KEY_LEASE_MICROS,
  PREPAID_AUTHORIZATION_MICROS,
  TOKEN_MICROS,
} from './servers/config.ts';

export const ORIGINAL: Original = {
  company: 'Stripe',
  choice: 'inferred',
  exaggerations: [
    {
      setting: 'authorization lifetime',
      value: `${durationText(AUTHORIZATION_MICROS)}; ${durationText(PREPAID_AUTHORIZATION_MICROS)} on a prepaid card`,
      real: 'mostly 7 days',
      reason: 'Expiry coincides with captures and faults.',
    },
    {
      setting: 'lifetime of a token at the card network',
      value: durationText(TOKEN_MICROS),
      real: 'a day or more',
      reason: 'Tokens expire during a fault.',
    },
    {
      setting: 'lease on an idempotency key',
      value: durationText(KEY_LEASE_MICROS),
      reason: 'Another server resumes an interrupted request within a run.',
    },
    {
      setting: 'late responses from the card network',
      value: `one in ${SLOW_ONE_IN}`,
      reason: 'Charges have unknown outcomes even without faults.',
    },
    {
      setting: 'rate limits',
      value: 'as low as 6 requests per second, and 4 at once',
      reason: 'A few clients are enough to reach the limits.',
    },
    {
      setting: 'invalid captures, voids and refunds',
      value: '15 %',
      reason: 'Every reason for a rejection occurs.',
    },
    {
      setting: 'timeout of impatient clients',
      value: '250 or 500 ms',
      reason: 'Clients retry while their first attempt still runs.',
    },
  ],
};
