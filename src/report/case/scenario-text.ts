import type { CaseView } from './case-view.ts';
import { faultText, healOf } from '../faults.ts';
import { clientName } from '../timeline/layout.ts';
import { durationText, instantText } from '../../text/plain-text.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';

/**
 * The faults and operations of a run as numbered sentences, in the order in which they began. For runs with few of them.
 */
export function scenarioText(view: CaseView): readonly string[] {
  const { history, topology, wording } = view;
  const faults = view.faults.map(({ start, fromNanos, toNanos, kind, value }) => {
    const lasts = durationText(Math.round((toNanos - fromNanos) / NANOS_PER_MICRO));
    return { line: start, sentence: `${faultText({ kind, value }, topology)} It lasts ${lasts}.` };
  });
  const operations = history.invocations.map((invocation) => {
    const { invoke } = invocation;
    return {
      line: invoke,
      sentence: `${clientName(view, Number(invoke.process))}: ${wording.operation(invocation, true)}.`,
    };
  });
  const heal = healOf(history);
  const healed = heal === undefined || faults.length === 0 ? [] : [{ line: heal, sentence: 'All faults end.' }];
  return [...faults, ...operations, ...healed]
    .sort((a, b) => a.line.index - b.line.index)
    .map(({ line, sentence }, i) => `${i + 1}. ${instantText(line.time)}  ${sentence}`);
}
