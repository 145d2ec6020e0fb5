import type { Run } from '../../definition/run.ts';
import { isFields } from '../../history/text/values.ts';
import { operationIdOf, stepOf } from '../../nemesis/follow-script.ts';
import type { EventPattern, Step } from '../../nemesis/scenario.generated.ts';

/**
 * Names the first step of a script that never happened, for a script that depends on what the servers do. Undefined if
 * all steps happened.
 */
export function whyUnfinished(steps: readonly Step[], run: Run): string | undefined {
  if (!steps.some(({ when, until, operation, fault }) => (when ?? until ?? operation) || fault === 'early-timeout'))
    return undefined;
  return steps
    .map((step, i) => {
      const problem = step.operation ? whyNotInvoked(step, i, run) : whyNotInjected(step, i, run);
      return problem && `step ${i + 1} (${step.fault ?? step.operation!.f}) ${problem}`;
    })
    .find((problem) => problem !== undefined);
}

function whyNotInvoked({ when }: Step, i: number, { plan, invokedAt }: Run): string | undefined {
  const { id, client } = plan.operations.find((operation) => operation.id === operationIdOf(i))!;
  if (invokedAt.has(id)) return undefined;
  return `never happened: ${when ? `there was no ${eventText(when)}, or ` : ''}${client} was busy until the heal`;
}

function whyNotInjected(step: Step, i: number, { plan, history, misses, eventKinds }: Run): string | undefined {
  // A step that repeats has happened only if its last fault has.
  const fault = plan.faults.findLast((one) => stepOf(one) === i);
  if (fault === undefined) {
    const original = step.message && `, with an earlier ${eventText(step.message)}`;
    const where = i > 0 && step.when?.round === undefined ? ` after step ${i}` : '';
    const link = plan.links !== undefined && step.fault?.endsWith('-message') ? ' on a link that is not ordered' : '';
    return `never happened${step.when ? `: there was no ${eventText(step.when)}${where}${original ?? ''}${link}` : ''}`;
  }
  const miss = misses?.find((one) => one.fault === fault.id)?.reason;
  if (miss !== undefined) return `had no effect: ${miss}`;
  if (!history.nemesis().some(({ value }) => isFields(value) && value['fault'] === fault.id))
    return `never happened${step.times === undefined ? '' : ` ${step.times} times`}: it was due after the heal`;
  if (step.until === undefined || fault.until !== undefined) return undefined;
  if (step.for === undefined) return `never ended: there was no ${eventText(step.until)}`;
  // The time may rightly come before the event. But a kind that never occurs is probably misspelt.
  const { event, kind } = step.until;
  const isUnknown = kind !== undefined && eventKinds?.has(kind) === false;
  return isUnknown
    ? `could not end at its event: there was no ${eventText({ event, kind })} before the heal`
    : undefined;
}

/** Such as `message "append" from n1 to n3`. */
function eventText({ event, node, to, kind, round, number }: EventPattern): string {
  const by = { message: 'from', write: 'on', election: 'of' }[event];
  return [
    event,
    kind !== undefined && `"${kind}"`,
    number !== undefined && `number ${number}`,
    node !== undefined && `${by} ${node}`,
    to !== undefined && `to ${to}`,
    round !== undefined && `in round ${round}`,
  ]
    .filter((part) => part !== false)
    .join(' ');
}
