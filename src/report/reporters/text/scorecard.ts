import {
  type AvailabilityCost,
  describeNeverFailed,
  describeSkipped,
  minorityText,
  NEVER_CHOSEN,
  rateText,
} from '../../../checkers/core/claims/claim-result.ts';
import { type Score, describeRuns } from '../../../checkers/core/claims/scorecard.ts';
import { type ClaimSummary, describeStrength } from '../../../checkers/core/claims/summary.ts';
import { WARNING } from '../../../checkers/core/guarantee.ts';
import type { Claim } from '../../../definition/systems/claim.ts';
import type { System } from '../../../definition/systems/system.ts';
import { listText } from '../../../history/text/plain-text.ts';
import { describeClientView } from '../../html/faults.ts';
import { formatProfile } from './profile-text.ts';
import { formatTable } from './table.ts';
import { count, describeExercised, describeMicros, paintVerdict } from './words.ts';

const EXCUSED = '  excused: the client could reach no healthy server, or a fault hit the request itself';

/**
 * The scorecard of a system: a line for each guarantee, the observed trade-offs, and the availability.
 *
 * @param system its claim explains the numbers
 */
export function formatScore(heading: string, score: Score | ClaimSummary, system?: System): string {
  const claim = system?.claim;
  const notes = notesOf(score);
  // The heading names the guarantees that no run checked.
  const checked = score.guarantees.filter(
    ({ verdict, runs }) => verdict !== 'vacuous' || runs.vacuous + runs.holds > 0,
  );
  const rows = checked.map((guarantee) => {
    const { name, verdict, runs, exercised, reason = '' } = guarantee;
    // An earlier failure can give a verdict that the only run did not have.
    const needsRuns = score.runs > 1 || runs[verdict] === 0;
    const isUnexplained = verdict === 'vacuous' && !notes.some((note) => note.endsWith(reason));
    return [
      name,
      paintVerdict(verdict) + (needsRuns ? ` ${describeRuns(guarantee)}` : ''),
      [describeExercised(exercised), isUnexplained && reason].filter(Boolean).join('; '),
    ];
  });
  const tradeoffs = score.tradeoffs
    .filter(({ rate }) => rate === undefined)
    .map(({ name, observed, of }) => {
      const meaning = claim?.tradeoffs.find((tradeoff) => tradeoff.name === name)?.meaning;
      return `  ${name}: ${observed} of ${of} (price${meaning === undefined ? '' : `: ${meaning}`})`;
    });
  const strength = 'strength' in score ? score.strength : undefined;
  const hasClients = system?.runner.capabilities?.interruptsRequests !== true;
  return [
    heading,
    ...formatTable(rows, '  '),
    ...tradeoffs,
    ...statisticsOf(score),
    ...(hasClients ? [`  availability: ${describeCost(score.availabilityCost)}`] : []),
    ...(hasClients ? describeMinority(score, claim) : []),
    ...notes,
    ...(strength ? [`  strength: ${describeStrength(strength)}`, `  search further: ${strength.command}`] : []),
    ...('choice' in score && score.choice !== undefined ? ['', ...formatProfile(score, '  ')] : []),
    '',
  ].join('\n');
}

/** Lines for the measures that have a unit, such as messages per operation, unless nothing was measured. */
function statisticsOf({ tradeoffs }: Score): readonly string[] {
  return tradeoffs
    .filter(({ rate, of }) => rate !== undefined && of > 0)
    .map((measure) => `  ${measure.name}: ${rateText(measure)!}`);
}

/** Lines about what the runs could not test or decide, and about processes that exited. */
export function notesOf(score: Score): readonly string[] {
  const explained = score.guarantees.filter(
    ({ runs, reason }) =>
      (runs.unknown > 0 || score.verdict === 'vacuous') &&
      reason !== undefined &&
      score.caveats?.includes(reason) !== true,
  );
  const undecided = [...Map.groupBy(explained, ({ reason }) => reason)].map(
    ([reason, own]) => `${listText(own.map(({ name }) => name))}: ${reason}`,
  );
  // A search that stops at a failure has not had the time to choose every kind.
  const skipped = describeSkipped(
    score.skippedFaults?.filter(({ reason }) => score.verdict !== 'violated' || reason !== NEVER_CHOSEN),
  );
  return noteLines([
    ...new Set([...undecided, ...skipped, ...(score.caveats ?? [])]),
    ...describeClientView(score),
    ...(score.verdict === 'holds' ? describeNeverFailed(score.calls) : []),
  ]);
}

export function noteLines(notes: readonly string[] = []): readonly string[] {
  return notes.map((note) => (note.startsWith(WARNING) ? `  ${note}` : `  note: ${note}`));
}

/**
 * What a minority side answered, and which of its requests the CAP choice covers. Without that, a CP system that answers
 * during a partition, or an AP system that doesn't, seems to contradict its verdict.
 */
function describeMinority({ availabilityCost: cost, guarantees }: Score, claim: Claim | undefined): readonly string[] {
  const scope =
    claim?.scope === undefined || cost.minorityOperations === 0 ? [] : [`  scope of its CAP choice: ${claim.scope}`];
  // The verdict of an AP system has already counted the requests that were owed an answer.
  if (claim?.cap === 'AP') {
    // The counters of a service name their reasons.
    const hasExcused = guarantees.some(
      ({ exercised }) =>
        (exercised['excused'] ?? 0) > 0 && !Object.keys(exercised).some((name) => /^excused./.test(name)),
    );
    return [...(hasExcused ? [EXCUSED] : []), ...scope];
  }
  if (cost.minorityOperations === 0) return [];
  const exempt = claim?.cap === 'CP' && cost.minorityAnswered > 0;
  return [
    `  all requests on a minority side: ${minorityText(cost)} answered`,
    ...(exempt
      ? ['    (unlike the verdict, this counts rejections, reads under a lease, and requests that need no quorum)']
      : []),
    ...scope,
  ];
}

function describeCost(availabilityCost: AvailabilityCost): string {
  const { operations, answered, refused, unknown, serveAgainMicros } = availabilityCost;
  const parts = [
    `${answered} of ${count(operations, 'operation')} answered, ${refused} refused, ${unknown} unknown`,
    ...(serveAgainMicros === undefined
      ? []
      : [`cut-off clients were served again within ${describeMicros(serveAgainMicros)}`]),
  ];
  return parts.join('; ');
}
