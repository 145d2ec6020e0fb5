import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { readCore } from '../core/cluster/core.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { fieldsOf, invalidValue } from '../core/operations/values.ts';
import { type Anomaly, verdictOf } from '../core/verdict.ts';

const SHAPE = '{ queue, pending }';

interface DrainedQueuesOptions {
  readonly observation: string;
  /**
   * Set this if a queue can only drain when a particular server is up. The check is then vacuous if some faults never
   * end. Default: false.
   */
  readonly needsAllServers?: boolean;
}

/**
 * All queues are empty after the recovery time. Servers report each queue in an observation with the value
 * `{ queue: string, pending: number }`. O(observations).
 */
export function drainedQueues(options: DrainedQueuesOptions): Guarantee {
  checkOptions('drainedQueues()', options, { observation: is.required(is.string), needsAllServers: is.boolean });
  const { observation, needsAllServers = false } = options;
  return {
    name: 'drained-queues',
    promise: 'Once the system has had time to recover from its faults, its queues are empty.',
    evidence: 'white-box',
    anomalies: { 'undrained-queue': 'A queue was not empty after the recovery time.' },
    check(history) {
      if (needsAllServers && readCore(history) !== undefined) return verdictOf([], {}, 'not all servers recovered');
      const reports = history.observations(observation);
      const whyVacuous = reports.length === 0 ? 'no server reported the length of its queues' : undefined;
      return verdictOf(reports.flatMap(findBacklog), { queues: reports.length }, whyVacuous);
    },
  };
}

function findBacklog(report: Operation): readonly Anomaly[] {
  const { queue, pending } = fieldsOf(report, SHAPE);
  if (typeof queue !== 'string' || typeof pending !== 'number') throw invalidValue(report, SHAPE);
  if (pending <= 0) return [];
  const backlog = sentence`${cite.node(report.process)} still had ${cite.count(pending, 'item')} in its queue ${queue}${cite.entries(report)}`;
  return [
    {
      kind: 'undrained-queue',
      ...sentence`${backlog}, although all faults had ended and the recovery time had passed.`,
    },
  ];
}
