import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * Injects two leap seconds, far enough apart that the servers poll their time masters in between. The system's
 * configuration decides whether its clocks step or smear.
 */
export const LEAP_SECOND_2012: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'leap-second-2012',
  description: 'time servers step at a leap second one after another, or smear it',
  source:
    'IERS Bulletin C 43 (leap second of 30 June 2012); C. Pascoe, "Time, technology and leaping seconds", Google, 2011',
  steps: [
    {
      at: '2s',
      for: '2.5s',
      fault: 'leap-second',
      target: 'all',
      with: { spreadMicros: 2_000_000 },
    },
    {
      at: '6s',
      for: '2.5s',
      fault: 'leap-second',
      target: 'all',
      with: { spreadMicros: 2_000_000 },
    },
  ],
};
