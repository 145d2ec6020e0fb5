import type { Scenario } from 'capcheck/unstable/simulation';

/**
 * A short network disruption delays all messages. Afterwards, all storage servers query the metadata service for their
 * partitions at once, and a server that times out leaves service and retries.
 */
export const METADATA_OVERLOAD_2015: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'metadata-overload-2015',
  description: 'after a brief disruption, all servers query the metadata service at once',
  source: 'AWS, "Summary of the Amazon DynamoDB Service Disruption and Related Impacts in the US-East Region", 2015',
  steps: [{ at: '3s', for: '1.5s', fault: 'clog', target: 'all' }],
};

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
