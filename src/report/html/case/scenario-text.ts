import { clipped, countOf, durationText, instantText } from '../../../history/text/plain-text.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { faultText, healOf } from '../faults.ts';
import { clientName } from '../timeline/layout.ts';
import type { CaseView } from './case-view.ts';

const MAX_EVENTS = 50;
const MAX_OBSERVATION_LENGTH = 200;

/**
 * A run's faults, operations and cited observations as numbered sentences, in start order. For long runs, only the
 * operations that the anomaly cites are listed.
 */
export function scenarioText(view: CaseView): readonly string[] {
  const { history, topology, wording, citations, isCited } = view;
  const faults = view.faults.map(({ start, fromNanos, toNanos, kind, value, isWiped }) => {
    const lasts = durationText(Math.round((toNanos - fromNanos) / NANOS_PER_MICRO));
    return {
      line: start,
      sentence: `${faultText({ kind, value, ...(isWiped && { isWiped }) }, topology)}${toNanos > fromNanos ? ` It lasts ${lasts}.` : ''}`,
    };
  });
  const operations = history.invocations.map((invocation) => {
    const { invoke } = invocation;
    return {
      line: invoke,
      sentence: `${clientName(view, Number(invoke.process))}: ${wording.operation(invocation, true)}.`,
    };
  });
  const observations = citations.cited
    .filter(({ first, invocation }) => invocation === undefined && first.process !== 'nemesis')
    .map(({ first }) => ({
      line: first,
      sentence: `${first.process} ${clipped(wording.observation(first, isCited), MAX_OBSERVATION_LENGTH)}.`,
    }));
  const heal = healOf(history);
  const healed = heal === undefined || faults.length === 0 ? [] : [{ line: heal, sentence: 'All faults end.' }];
  const context = [...faults, ...observations, ...healed];
  const total = context.length + operations.length;
  const relevant = total <= MAX_EVENTS ? operations : operations.filter(({ line }) => citations.of(line) !== undefined);
  const listed = [...context, ...relevant]
    .sort((a, b) => a.line.index - b.line.index)
    .slice(0, MAX_EVENTS)
    .map(({ line, sentence }, i) => `${i + 1}. ${instantText(line.time)}  ${sentence}`);
  return listed.length === total
    ? listed
    : [...listed, `The report shows ${countOf(total - listed.length, 'more event')}.`];
}
