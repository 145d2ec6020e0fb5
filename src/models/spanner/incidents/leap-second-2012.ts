import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * Two leap seconds in one run: at the second one, the servers have polled their time masters since the first. The
 * system decides whether its clocks step or smear.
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
