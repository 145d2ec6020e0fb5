import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { patternOf } from '../../history/text/plain-text.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { beforeFaults } from '../core/cluster/first-disruption.ts';
import type { Anomaly } from '../core/verdict.ts';

/** The `f` of a client's observation whose value is a `ProbeResult`. */
export const PROBE = 'recovery-probe';

/** The result of trying one kind of operation again after the final operations, where it has succeeded before. */
export interface ProbeResult {
  readonly f: string;
  /** The host that the client picked, if it picks one. */
  readonly host?: string;
  /** `refused`: the service replied, but only with refusals that the workload does not declare. */
  readonly outcome: 'answered' | 'refused' | 'failed';
  /** The number of attempts without an answer. */
  readonly failures: number;
  /** The error of the last of those. */
  readonly error?: string;
}

interface ProbeFindings {
  readonly answered: number;
  readonly anomalies: readonly Anomaly[];
  readonly whyUnknown: string | undefined;
}

export function checkProbes(history: History): ProbeFindings {
  const probes = history.observations(PROBE).map((entry) => ({ ...(entry.value as ProbeResult), entry }));
  const isRegular = ({ f, error = '' }: ProbeResult): boolean =>
    beforeFaults(history).some(
      ({ invoke, completion }) =>
        invoke.f === f && typeof completion!.error === 'string' && patternOf(completion!.error) === patternOf(error),
    );
  const answered = probes.filter(({ outcome }) => outcome === 'answered');
  const refused = probes.find((probe) => probe.outcome === 'refused' && !isRegular(probe));
  return {
    answered: answered.length,
    anomalies: probes
      .filter(({ outcome }) => outcome === 'failed')
      .map((probe) =>
        describeFailure(
          probe,
          answered.some(({ f, host }) => f === probe.f && host !== probe.host),
        ),
      ),
    whyUnknown:
      refused &&
      `after the faults, ${refused.f} was only refused, last with "${refused.error}". The service did not recover, ` +
        'unless that is a regular answer: then throw Refused with a reason from the "rejections" of the operation',
  };
}

function describeFailure(
  { f, host, failures, error = '', entry }: ProbeResult & { readonly entry: Operation },
  worksElsewhere: boolean,
): Anomaly {
  const where = host === undefined ? sentence`` : sentence` on ${cite.node(host)}`;
  const advice = worksElsewhere
    ? sentence` Another host answers it. If this one is a standby, the client must throw Refused or find the active one.`
    : sentence``;
  return {
    kind: 'no-recovery',
    headline: sentence`The operation ${f} no longer worked${where} after the faults had ended.`,
    ...sentence`The service did not recover: ${f} had succeeded${where} before, but after the faults and the recovery time, ${cite.count(failures, 'attempt')} failed. The last one, at ${cite.time(entry.time)}, ended with "${error}"${cite.entries(entry)}.${advice}`,
  };
}
