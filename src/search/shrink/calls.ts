// A generated call fault strikes dozens of messages. These passes reduce it to the ones that the failure needs.
import type { Plan } from '../../definition/plan.ts';
import { type Fault, type FaultOf, isCallFault } from '../../nemesis/faults/catalogue.ts';
import { type Best, dropInChunks, type Pass, tryEach } from './pass.ts';

type CallFault = FaultOf<'lost-call' | 'stalled-call'>;

/** Extra time for a fault to wait for its message, which may arrive later once other parts of the plan change. */
const MARGIN_MICROS = 1_000_000;

const isAtCalls = (fault: Fault): fault is CallFault => isCallFault(fault.kind);
const namesMessage = (fault: Fault): boolean => isAtCalls(fault) && fault.message !== undefined;
const byTime = (a: Fault, b: Fault): number => a.atMicros - b.atMicros;

/**
 * Splits each call fault into one fault per message that it hit, without changing the run. Each new fault stays active
 * until the original would have ended, so it can hit a later occurrence of its message if shrinking removes the first.
 */
export function withNamedMessages({ plan, observedFaults }: Best): Plan {
  if (plan.faults.filter(isAtCalls).every(namesMessage)) return plan;
  let id = Math.max(...plan.faults.map((fault) => fault.id));
  const faults = plan.faults.flatMap((fault): readonly Fault[] => {
    if (!isAtCalls(fault) || namesMessage(fault)) return [fault];
    return observedFaults
      .filter((strike) => strike.fault === fault.id)
      .map(({ atMicros, durationMicros, resolved }) => ({
        ...fault,
        id: ++id,
        atMicros,
        durationMicros: fault.atMicros + fault.durationMicros - atMicros,
        message: resolved['message'] as string,
        ...(fault.kind === 'stalled-call' && { micros: durationMicros }),
      }));
  });
  return { ...plan, faults: faults.sort(byTime) };
}

const nameMessages: Pass = { name: 'calls', begin: tryEach((best) => [withNamedMessages(best)]) };

const dropMessages: Pass = {
  name: 'calls',
  begin: dropInChunks<Fault>({
    itemsOf: ({ plan }) => plan.faults.filter(namesMessage),
    without: ({ plan }, dropped) => ({ ...plan, faults: plan.faults.filter((fault) => !dropped.has(fault)) }),
  }),
};

/** A pass that changes the intervals of all faults that name a message. */
function retime(intervalOf: (fault: Fault, best: Best) => Partial<Pick<Fault, 'atMicros' | 'durationMicros'>>): Pass {
  const begin = tryEach((best) => {
    const { plan } = best;
    const faults = plan.faults.map((fault) => (namesMessage(fault) ? { ...fault, ...intervalOf(fault, best) } : fault));
    return faults.some(namesMessage) ? [{ ...plan, faults: faults.sort(byTime) }] : [];
  });
  return { name: 'calls', begin };
}

/**
 * Starts each fault at time 0, so that it hits the first occurrence of its message, which takes the fewest operations
 * to reach.
 */
const strikeFirst = retime(({ atMicros, durationMicros }) => ({
  atMicros: 0,
  durationMicros: atMicros + durationMicros,
}));

/** Ends each fault soon after it has hit its message, so that the run can heal earlier. */
const endAfterStrike = retime(({ id, atMicros, durationMicros }, { observedFaults }) => {
  const strike = observedFaults.find(({ fault }) => fault === id);
  const endMicros = strike === undefined ? Infinity : strike.atMicros + strike.durationMicros + MARGIN_MICROS;
  return { durationMicros: Math.min(durationMicros, endMicros - atMicros) };
});

/** These passes run first, since any change to the plan changes what a generated call fault strikes. */
export const CALL_PASSES: readonly Pass[] = [nameMessages, dropMessages, strikeFirst, endAfterStrike];
