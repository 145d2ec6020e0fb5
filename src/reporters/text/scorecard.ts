import type { VerdictKind } from '../../checkers/verdict.ts';
import { type AvailabilityCost, rateText } from '../../claims/claim-result.ts';
import type { GuaranteeScore, Score } from '../../claims/scorecard.ts';
import { formatTable } from './table.ts';
import { count, describeExercised, describeMicros, paintVerdict } from './words.ts';

/** The scorecard of a system: a line for each guarantee, the observed trade-offs, and the availability. */
export function formatScore(heading: string, score: Score): string {
  const rows = score.guarantees.map((guarantee) => [
    guarantee.name,
    paintVerdict(guarantee.verdict),
    describeRuns(guarantee),
    describeExercised(guarantee.exercised),
  ]);
  const tradeoffs = score.tradeoffs.map(
    (measure) => `  ${measure.name}: ${rateText(measure) ?? `${measure.observed} of ${measure.of}`} (trade-off)`,
  );
  const availability = `  availability: ${describeCost(score.availabilityCost)}`;
  const reasons = score.verdict === 'vacuous' ? score.guarantees.flatMap(({ reason }) => reason ?? []) : [];
  const notes = [...new Set([...reasons, ...(score.caveats ?? [])])].map((note) => `  note: ${note}`);
  return [heading, ...formatTable(rows, '  '), ...tradeoffs, availability, ...notes, ''].join('\n');
}

function describeRuns({ runs }: GuaranteeScore): string {
  const kinds: readonly VerdictKind[] = ['violated', 'unknown', 'holds', 'vacuous'];
  return kinds
    .filter((kind) => runs[kind] > 0)
    .map((kind) => `${runs[kind]} ${kind}`)
    .join(', ');
}

function describeCost(availabilityCost: AvailabilityCost): string {
  const {
    operations,
    answered: ok,
    refused,
    unknown,
    minorityOperations,
    minorityAnswered,
    serveAgainMicros,
  } = availabilityCost;
  const parts = [
    `${ok} of ${count(operations, 'operation')} answered, ${refused} refused, ${unknown} unknown`,
    ...(minorityOperations === 0
      ? []
      : [`${minorityAnswered} of ${minorityOperations} answered in a minority partition`]),
    ...(serveAgainMicros === undefined ? [] : [`recovered within ${describeMicros(serveAgainMicros)}`]),
  ];
  return parts.join('; ');
}
