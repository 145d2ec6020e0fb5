import { classOf, type OperationClass } from '../../history/declarations.ts';
import type { History, Invocation } from '../../history/history.ts';
import { show } from '../../history/history-error.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { isAnswered } from '../availability/answers.ts';
import { readCore } from '../core/cluster/core.ts';
import { finalInvocations } from '../core/cluster/phases.ts';
import { clientOf, readTopology } from '../core/cluster/topology.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { verdictOf } from '../core/verdict.ts';
import { checkProbes } from './probes.ts';

/**
 * How many times a client tries a final operation. Each attempt may hit another dead pooled connection, and pools hold
 * ten by default.
 */
export const FINAL_ATTEMPTS = 12;
/** The pause between attempts at a final operation. */
export const RETRY_MICROS = 500_000;

/**
 * Whether a final operation was answered. If the operation declares any rejections, every `fail` counts as an answer,
 * because the error text comes from the user's client and may not match the declared text. Such answers alone don't show
 * a recovery (see `whyOnlyRefused`).
 */
export function isAnswer(
  outcome: Invocation['outcome'],
  { rejections = [] }: Pick<OperationClass, 'rejections'>,
): boolean {
  return outcome === 'ok' || (outcome === 'fail' && rejections.length > 0);
}

/**
 * Guarantees that no client has `FINAL_ATTEMPTS` unanswered final operations in a row, and that no probe fails. Every
 * service and program test includes it: clients retry each final operation until it is answered, and then probe the
 * other operation kinds.
 */
export const RECOVERY: Guarantee = {
  name: 'recovery',
  promise: 'The service answers again after all faults have ended.',
  evidence: 'black-box',
  isPrefixClosed: true,
  anomalies: { 'no-recovery': 'The service did not recover after the faults had ended.' },
  check(history) {
    if (readCore(history) !== undefined) return verdictOf([], {}, 'some faults never ended');
    const findings = new Findings();
    const probes = checkProbes(history);
    let answeredAfterRecovery = probes.answered;
    let isWaiting = false;
    for (const operations of finalOperationsByClient(history)) {
      let failed: Invocation[] = [];
      for (const operation of operations) {
        if (isAnswer(operation.outcome, classOf(history, operation))) {
          answeredAfterRecovery++;
          failed = [];
        } else if (failed.push(operation) === FINAL_ATTEMPTS)
          findings.add(
            'no-recovery',
            () =>
              sentence`The service did not recover: after the faults and the recovery time, ${FINAL_ATTEMPTS} attempts in a row got no answer, from ${cite.time(failed[0]!.invoke.time)} on. The last one, ${operation}, ${cite.outcome(operation)}.`,
          );
      }
      isWaiting ||= failed.some(({ completion }) => completion !== undefined);
    }
    const exercised = { answeredAfterRecovery };
    const anomalies = [...findings.all(), ...probes.anomalies];
    const reason = isWaiting
      ? 'the run ended while a client was repeating a final operation'
      : (probes.whyUnknown ?? whyOnlyRefused(history));
    if (reason !== undefined && anomalies.length === 0) return { verdict: 'unknown', exercised, reason };
    return verdictOf(anomalies, exercised, answeredAfterRecovery > 0 ? undefined : 'no final operation ran');
  },
};

/** Why a kind of final operation may stand for an outage: all that it got were failures that it does not declare. */
function whyOnlyRefused(history: History): string | undefined {
  for (const [f, own] of Map.groupBy(finalInvocations(history), ({ invoke }) => invoke.f)) {
    const refused = own.find((one) => isAnswer(one.outcome, classOf(history, one)));
    if (refused === undefined || own.some((one) => isAnswered(history, one))) continue;
    return `every final ${f} failed, as with ${show(refused.completion!.error)}. If that is a normal response, add it to the operation's "rejections"`;
  }
  return undefined;
}

function finalOperationsByClient(history: History): Iterable<readonly Invocation[]> {
  const topology = readTopology(history);
  return Map.groupBy(
    finalInvocations(history),
    ({ invoke }) => topology && clientOf(topology, invoke.process),
  ).values();
}
