import { clipped, instantText } from '../../../history/text/plain-text.ts';
import type { Explanation, NearestPassing } from '../../../search/explain/explanation.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { type CaseView, witnessText } from '../../html/case/case-view.ts';
import {
  changeClause,
  droppedText,
  entrySentence,
  linkSentence,
  testedFactors,
} from '../../html/case/explanation-text.ts';
import { count } from './words.ts';

const BAR_LENGTH = 20;
const MAX_VALUE_LENGTH = 120;

/** The explanation as text. */
export function formatExplanation(explanation: Explanation, view: CaseView): string {
  const factors = testedFactors(view, explanation);
  const dropped = droppedText(explanation);
  const spare = [
    ...factors.filter(({ isNecessary }) => !isNecessary).map(({ text }) => text),
    ...(dropped === '' ? [] : [`${dropped}, which shrinking removed`]),
  ];
  return [
    witnessText(view),
    ...section(
      'Required (the run passes without it)',
      factors.filter(({ isNecessary }) => isNecessary).map(({ text }) => text),
    ),
    ...section('Not required (the run still fails without it)', spare),
    ...(explanation.operations === null
      ? ['', 'Too many operations to test individually. Shrink the case first.']
      : []),
    ...section(
      'Probability of the failure when the run continues from a step with new random choices',
      likelihoodText(explanation, view),
    ),
    ...section(
      'Causal chain',
      explanation.links.map((link) => `${instantText(link.atMicros * NANOS_PER_MICRO)}  ${linkSentence(view, link)}`),
    ),
    ...section('Nearest passing run', nearestText(explanation.nearestPassing)),
    '',
  ].join('\n');
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ['', `${title}:`, ...lines.map((line) => `  ${line}`)];
}

function likelihoodText({ likelihood, jump }: Explanation, view: CaseView): readonly string[] {
  return likelihood.map(({ showing, futures, line, atMicros }, i) => {
    const bar = '#'.repeat(Math.round((BAR_LENGTH * showing) / futures)).padEnd(BAR_LENGTH);
    const mark = i === jump ? '  <- the decisive step' : '';
    const step =
      line === null
        ? 'the start'
        : `${instantText(atMicros * NANOS_PER_MICRO)}  ${clipped(entrySentence(view, line), MAX_VALUE_LENGTH)}`;
    return `${bar} ${String(showing).padStart(String(futures).length)} of ${futures}  ${step}${mark}`;
  });
}

function nearestText(nearest: NearestPassing | null): readonly string[] {
  if (nearest === null) return [];
  const { change, firstMessage, firstAnswer, sharedMessages } = nearest;
  const difference = (name: string, { failing, passing }: NearestPassing['firstAnswer']): readonly string[] => [
    `the first ${name} that differs`,
    `  in this run: ${clipped(failing ?? 'none', MAX_VALUE_LENGTH)}`,
    `  in the passing run: ${clipped(passing ?? 'none', MAX_VALUE_LENGTH)}`,
  ];
  return [
    `this run ${changeClause(change)}; the first ${count(sharedMessages, 'message')} are the same in both`,
    ...difference('message', firstMessage),
    ...difference('response to a client', firstAnswer),
  ];
}
