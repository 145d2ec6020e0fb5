import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { patternOf } from '../../history/text/plain-text.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import type { ObservationDeclaration } from '../../history/text/vocabulary.ts';
import { beforeFaults } from '../core/cluster/phases.ts';
import type { Anomaly } from '../core/verdict.ts';

/** The `f` of a client's observation whose value is a `ProbeResult`. */
export const PROBE = 'recovery-probe';

/** The result of retrying a previously successful kind of operation after the final operations. */
export interface ProbeResult {
  readonly f: string;
  /** The host that the client picked, if it picks one. */
  readonly host?: string;
  /**
   * `refused` means that the probe was refused for a reason that the workload does not declare. `unreliable` means that
   * successes and errors kept alternating.
   */
  readonly outcome: 'answered' | 'refused' | 'unreliable' | 'failed';
  /** The number of attempts without an answer. */
  readonly failures: number;
  /** The error from the last unanswered attempt. */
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
  const doubtful = probes.find((probe) => ['refused', 'unreliable'].includes(probe.outcome) && !isRegular(probe));
  return {
    answered: answered.length,
    anomalies: probes
      .filter(({ outcome }) => outcome === 'failed')
      .map((probe) =>
        describeFailure(
          history,
          probe,
          answered.some(
            ({ f, host, entry }) => f === probe.f && (host ?? entry.process) !== (probe.host ?? probe.entry.process),
          ),
        ),
      ),
    whyUnknown: doubtful && describeDoubt(doubtful),
  };
}

function describeDoubt({ f, outcome, failures, error }: ProbeResult): string {
  const problem = outcome === 'refused' ? 'kept being refused' : `failed ${failures} times between its successes`;
  return (
    `after the faults, ${f} ${problem}, most recently with "${error}". The service may not have fully recovered. If this is a ` +
    'normal response, throw Refused with a reason from the operation\'s "rejections"'
  );
}

/** Declares the observation, so that reports can describe it. */
export const PROBE_OBSERVATION: ObservationDeclaration = {
  describe(value) {
    const { f, host, outcome, failures } = value as ProbeResult;
    const result = outcome === 'answered' ? 'it is answered' : `${failures} attempts fail`;
    return `tries ${f} again${host === undefined ? '' : ` on ${host}`}: ${result}`;
  },
};

/** The last success of an operation, and the next attempt. */
function describeLastSuccess(history: History, f: string): Sentence {
  const all = history.of(f);
  const last = all.findLastIndex(({ outcome }) => outcome === 'ok');
  const success = all[last];
  const next = all[last + 1];
  if (success === undefined) return sentence``;
  return sentence` Its last success was ${success}${next === undefined ? sentence`` : sentence`; then ${next} ${cite.outcome(next)}`}.`;
}

function describeFailure(
  history: History,
  { f, host, failures, error = '', entry }: ProbeResult & { readonly entry: Operation },
  worksElsewhere: boolean,
): Anomaly {
  const where = host === undefined ? sentence`` : sentence` on ${cite.node(host)}`;
  const advice = worksElsewhere
    ? sentence` The operation works elsewhere. If this host is a standby, the client must throw Refused or find the active host.`
    : describeLastSuccess(history, f);
  return {
    kind: 'no-recovery',
    headline: sentence`The operation ${f} no longer worked${where} after the faults had ended.`,
    ...sentence`The service did not recover: ${f} had succeeded${where} before, but after the faults and the recovery time, ${cite.count(failures, 'attempt')} failed. The last one, at ${cite.time(entry.time)}, ended with "${error}"${cite.entries(entry)}.${advice}`,
  };
}
