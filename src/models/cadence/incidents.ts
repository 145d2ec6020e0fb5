import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * A payment provider returns a new response to a retried charge of an empty wallet. Systems that treat unrecognized
 * responses as success give away free meals for a weekend.
 */
export const FREE_MEALS_2019: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'free-meals-2019',
  description: 'responses from the payment provider are lost, so charges are retried',
  source: 'G. Orosz, on Uber Eats and Paytm in 2019 (thread of March 2022)',
  steps: [
    {
      at: '0.5s',
      for: '9s',
      fault: 'malformed-response',
      target: { servers: ['payments'] },
      with: { perMillion: 500_000 },
    },
  ],
};
