import { clipped, instantText, listText, words } from '../../../history/text/plain-text.ts';
import { shown } from '../../../history/text/values.ts';
import type { Comparison, DifferingAction, Suspect } from '../../../search/explain/diagnosis.ts';
import type { Explanation } from '../../../search/explain/explanation.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { countOfFaults, faultText } from '../faults.ts';
import type { CaseView } from './case-view.ts';

// The sentences of an explanation, for the page and for the console.

/** A fault, condition or operation that `explain` removed to test whether the failure needs it. */
export interface TestedFactor {
  readonly text: string;
  /** Its place on the page. */
  readonly href?: string | undefined;
  readonly isNecessary: boolean;
}

/** Everything that was removed in turn: faults, conditions, operations. */
export function testedFactors(view: CaseView, explanation: Explanation): readonly TestedFactor[] {
  return [...faultFactors(view, explanation), ...conditionFactors(explanation), ...operationFactors(view, explanation)];
}

/** The faults that shrinking removed, such as `3 crashes and 1 partition`. */
export function droppedText({ droppedFaults }: Explanation): string {
  return listText(Object.entries(droppedFaults).map(([kind, times]) => countOfFaults(times, kind)));
}

function faultFactors({ faults, topology }: CaseView, explanation: Explanation): readonly TestedFactor[] {
  const isGroup = explanation.faults.filter(({ isNecessary }) => isNecessary).length < explanation.enoughFaults.length;
  return explanation.faults.map(({ fault, isNecessary }) => {
    const reported = faults.find(({ id, kind }) => id === fault.id && kind === fault.kind);
    const what =
      reported === undefined ? words(fault.kind) : `Fault ${reported.number}: ${faultText(reported, topology)}`;
    const together =
      isGroup && explanation.enoughFaults.includes(fault.id)
        ? ' (sufficient together with the other faults marked this way)'
        : '';
    return { text: `${what}${together}`, href: reported && `#fault-${reported.number}`, isNecessary };
  });
}

function conditionFactors({ conditions }: Explanation): readonly TestedFactor[] {
  return conditions.map(({ name, without, isNecessary }) => ({
    text: isNecessary ? `${name}: the run passes when ${without}` : `${name}: the run still fails when ${without}`,
    isNecessary,
  }));
}

function operationFactors(view: CaseView, { operations }: Explanation): readonly TestedFactor[] {
  return (operations ?? []).map(({ operation: { client, f, value }, line, isNecessary }) => {
    const invocation = view.history.invocations.find(({ invoke }) => invoke.index === line);
    if (invocation === undefined) return { text: `${client}: ${words(f)} ${shown(value)}`, isNecessary };
    const name = view.wording.client(invocation.invoke.process);
    return {
      text: `${name}: ${view.wording.operation(invocation)}`,
      href: `#op-${invocation.invoke.index}`,
      isNecessary,
    };
  });
}

/** Why a comparison with the correct code shows nothing. */
export function inconclusiveText({ reference, reason }: Extract<Comparison, { kind: 'inconclusive' }>): string {
  return `${reference === null ? 'The system without its variant' : `The reference ${reference}`} ${reason}.`;
}

export function differenceTitle({ reference, atMicros }: Extract<Comparison, { kind: 'differs' }>): string {
  const correct = reference === null ? 'the correct code' : `the correct code in ${reference}`;
  return `First difference from ${correct}, at ${instantText(atMicros * NANOS_PER_MICRO)}`;
}

/** What one version does at the first difference. */
export function actionText(action: DifferingAction | null): string {
  return action?.text ?? 'does nothing at this point';
}

/** What is known about a function that may have caused the first difference. */
export function suspectText({ isChanged, isInEvent }: Suspect): string {
  return `${isChanged ? 'changed, ' : ''}${isInEvent ? 'ran in this event' : 'ran earlier'}`;
}

const LONGEST = 200;

/** An entry of the history as a sentence, such as `c1 invokes: write of 3 to x`. */
export function entrySentence(view: CaseView, index: number): string {
  return clipped(sentenceOf(view, index), LONGEST);
}

function sentenceOf(view: CaseView, index: number): string {
  const { history, faults, topology, wording } = view;
  const line = history.operations[index];
  if (line === undefined) return `line ${index}`;
  if (line.process === 'nemesis') {
    const begun = faults.find(({ start }) => start === line);
    if (begun !== undefined) return `fault ${begun.number} begins: ${faultText(begun, topology)}`;
    const ended = faults.find(({ stop }) => stop === line);
    return ended === undefined ? words(line.f) : `fault ${ended.number} ends`;
  }
  if (typeof line.process === 'string') return `${line.process} ${wording.observation(line, view.isCited)}`;
  const first = view.citations.firstIndexOf(index);
  const invocation = history.invocations.find(({ invoke }) => invoke.index === first);
  const name = wording.client(line.process);
  if (invocation === undefined) return `${name} ${words(line.f)}`;
  if (line.type !== 'invoke') return `${name}: ${wording.operation(invocation)}`;
  return `${name} invokes: ${wording.request({ invoke: line, completion: undefined, outcome: 'info' })}`;
}
