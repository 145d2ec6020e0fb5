import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * A host stalls while applying a DNS plan, and resumes after newer plans have replaced it and the cleanup has deleted
 * it.
 */
export const DNS_RACE_2025: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'dns-race-2025',
  description: 'a host that applies DNS plans stalls briefly, then resumes with a stale plan',
  source: 'AWS, "Summary of the Amazon DynamoDB Service Disruption in the Northern Virginia (US-EAST-1) Region", 2025',
  steps: [{ at: '2s', for: '3s', fault: 'pause', target: { servers: ['east-1'] } }],
};
