import { clipped } from '../../../history/text/plain-text.ts';
import { isFlaw } from '../checker/accept.ts';
import { ANOMALIES, FIXES } from '../checker/anomalies.ts';
import { describeDifferences, findingHeadline } from '../checker/describe.ts';
import { faultOf, waitMillisOf } from '../checker/experiment.ts';
import type { Finding } from '../checker/findings.ts';
import type { Trial } from '../checker/trial.ts';
import { actorTitle, callLines, shownActors } from './steps.ts';

const MAX_BODY_LENGTH = 1_000;

/** A bug report for readers who know the service, but not this tool. */
export function findingAsMarkdown(finding: Finding): string {
  const { trial, diagnosis, repeats, attempts } = finding;
  const isRace = trial.experiment.kind === 'race';
  const { loses, delayMillis } = faultOf(trial.experiment) ?? {};
  const waitMillis = waitMillisOf(trial.experiment);
  const fix = FIXES[diagnosis.kind];
  const paragraphs = [
    `## ${findingHeadline(finding)}`,
    ANOMALIES[diagnosis.kind],
    '### Requests',
    fenced(shownActors(trial).flatMap((position) => actorLines(trial, position))),
    '### Steps to reproduce',
    ...(waitMillis > 0
      ? [`Wait ${waitMillis / 1_000} seconds before the overlapping requests, so that their key expires.`]
      : []),
    ...(trial.experiment.isCold ? ['Restart the service first.'] : []),
    ...(delayMillis ? [`First delay the marked call by up to ${delayMillis / 1_000} seconds.`] : []),
    isRace
      ? 'Let them overlap so that their calls run in this order, for example with a breakpoint before the held call:'
      : loses
        ? "Close the service's connection at the marked call:"
        : 'The calls then run in this order:',
    fenced(callLines(finding)),
    '### Expected',
    finding.differences.every(isFlaw)
      ? 'No broken invariant, no failed job, and no repeated effect.'
      : isRace
        ? 'The same replies and data as in a serial order, that is, when they run one after the other.'
        : 'The same data as in a serial order, in which each attempt takes effect completely or not at all.',
    '### Actual',
    fenced([describeDifferences(finding).message]),
    `This happened in ${repeats} of ${attempts} attempts.`,
    ...(fix === undefined ? [] : ['### Usual fix', fix]),
  ];
  return `${paragraphs.join('\n\n')}\n`;
}

function actorLines(trial: Trial, position: number): readonly string[] {
  const actor = trial.actors[position]!;
  const lines = (trial.exchanges?.[position] ?? []).flatMap(({ method, url, body, response }) => [
    [method, url, body].filter(Boolean).join(' '),
    response === undefined ? '→ no response' : `→ ${response.status} ${response.body}`.trim(),
  ]);
  if (lines.length === 0 && 'outcome' in actor) lines.push(`→ ${actor.outcome} ${JSON.stringify(actor.body)}`);
  return [actorTitle(trial, position), ...lines.map((line) => `   ${clipped(line, MAX_BODY_LENGTH)}`)];
}

/** Wraps lines in a code fence that is longer than any fence in the data. */
function fenced(lines: readonly string[]): string {
  const text = lines.join('\n');
  let fence = '```';
  while (text.includes(fence)) fence += '`';
  return `${fence}\n${text}\n${fence}`;
}
