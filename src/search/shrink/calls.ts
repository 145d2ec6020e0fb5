// A generated call fault strikes dozens of messages. These passes reduce it to the ones that the failure needs.
import type { Plan } from '../../definition/plan.ts';
import { type Fault, type FaultOf, isCallFault } from '../../nemesis/faults/catalogue.ts';
import { type Best, dropInChunks, type Pass, tryEach } from './pass.ts';

type CallFault = FaultOf<'lost-call' | 'stalled-call'>;

/** Leaves room for a message to come later when other parts of the plan change. */
const MARGIN_MICROS = 1_000_000;

const isAtCalls = (fault: Fault): fault is CallFault => isCallFault(fault.kind);
const namesMessage = (fault: Fault): boolean => isAtCalls(fault) && fault.message !== undefined;
const byTime = (a: Fault, b: Fault): number => a.atMicros - b.atMicros;

/**
 * Replaces each strike with a fault aimed at its message, without changing the run. Each new fault waits as long as the
 * original, so it hits a later occurrence if the first one disappears.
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

/** The first occurrence of a message needs the fewest operations. */
const strikeFirst = retime(({ atMicros, durationMicros }) => ({
  atMicros: 0,
  durationMicros: atMicros + durationMicros,
}));

/** Lets the run heal earlier. */
const endAfterStrike = retime(({ id, atMicros, durationMicros }, { observedFaults }) => {
  const strike = observedFaults.find(({ fault }) => fault === id);
  const endMicros = strike === undefined ? Infinity : strike.atMicros + strike.durationMicros + MARGIN_MICROS;
  return { durationMicros: Math.min(durationMicros, endMicros - atMicros) };
});

/** These passes run first, since any change to the plan changes what a generated call fault strikes. */
export const CALL_PASSES: readonly Pass[] = [nameMessages, dropMessages, strikeFirst, endAfterStrike];
