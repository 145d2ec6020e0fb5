import type { Anomaly, Verdict } from '../../checkers/core/verdict.ts';
import type { Progress } from '../../checkers/progress/measure-progress.ts';
import { progressNotes, progressTables } from '../../checkers/progress/progress-text.ts';
import { formatParts, withStepsOnLines } from '../../history/text/part.ts';
import type { formatTable as FormatTable } from '../../report/reporters/text/table.ts';
import { describeExercised, paintVerdict } from '../../report/reporters/text/words.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import type { CheckFinding, FileResult } from './check.ts';
import type { Headline } from './circumstances.ts';

const ANOMALIES_SHOWN = 5;
const STEPS_SHOWN = 12;

const STOPPED_NOTE =
  '  note: stopped at the first violation; to list all, save the history (tee FILE) and check the complete file\n';

/**
 * The result for one file as text.
 *
 * @param headline the first two lines, about the earliest violation
 * @param formatTable if given, the details of progress are included
 */
export function formatResult(result: FileResult, headline?: Headline, formatTable?: typeof FormatTable): string {
  const reasons = result.guarantees.flatMap(({ verdict }) => (verdict.verdict === 'unknown' ? verdict.reason : []));
  const unsaid = (result.assumed ?? []).filter(({ text }) => !reasons.some((reason) => reason.includes(text)));
  return [
    formatFindings(result.file, result.guarantees, headline),
    ...unsaid.map(({ text }) => `  assumed: ${text}\n`),
    formatUntested(result),
    result.stopped?.reason === 'violation' ? STOPPED_NOTE : '',
    formatProgress(result.progress, formatTable),
  ].join('');
}

export function formatFindings(file: string, findings: readonly CheckFinding[], headline?: Headline): string {
  const first = headline === undefined ? [file] : [`${file}: ${headline.what}`, `  ${headline.circumstances}`];
  const lines = findings.flatMap(({ name, verdict }) => [
    `  ${name}: ${paintVerdict(verdict.verdict)}${inParentheses(describeExercised(verdict.exercised))}`,
    ...explain(verdict, headline).map((line) => `    ${line}`),
  ]);
  return `${[...first, ...lines].join('\n')}\n`;
}

/** The line that keeps the guarantees that hold from passing for the whole. */
function formatUntested({ verdict, guarantees: findings, notTested = [] }: FileResult): string {
  const held = findings
    .filter((one) => one.verdict.verdict === 'holds')
    .map(({ name }) => quotedFlag('--guarantee', name));
  if (notTested.length === 0 || held.length === 0 || verdict === 'violated') return '';
  const advice = verdict === 'vacuous' ? `. To ask for less, add ${held.join(' ')}` : '';
  return `  ${paintVerdict(verdict)}; not tested: ${notTested.join(', ')}${advice}\n`;
}

function inParentheses(text: string): string {
  return text === '' ? '' : ` (${text})`;
}

function explain(verdict: Verdict, headline: Headline | undefined): readonly string[] {
  if ('reason' in verdict) return [verdict.reason];
  const lines: string[] = [];
  if (verdict.levels !== undefined) {
    const { strongest, refuted, undecided = [] } = verdict.levels;
    if (strongest.length > 0) lines.push(`strongest level that holds: ${strongest.join(', ')}`);
    if (refuted.length > 0) lines.push(`weakest level refuted: ${refuted.join(', ')}`);
    if (undecided.length > 0) lines.push(`undecided within the budget: ${undecided.join(', ')}`);
  }
  const assumed = verdict.assumed?.map(({ text }) => text);
  if (assumed !== undefined) lines.push(`assumed: ${assumed.join('; ') || 'nothing'}`);
  const warnings = verdict.warnings?.filter(({ message }) => headline?.what.endsWith(message) !== true) ?? [];
  lines.push(...warnings.map(({ message }) => `warning: ${message}`));
  if (verdict.verdict === 'holds') return lines;
  const shown = oneOfEachKindFirst(verdict.anomalies).slice(0, ANOMALIES_SHOWN);
  lines.push(...shown.flatMap((anomaly) => explainAnomaly(anomaly, anomaly === headline?.quoted)));
  const left = verdict.anomalies.filter((anomaly) => !shown.includes(anomaly));
  if (left.length > 0) lines.push(`and ${left.length} more: ${countKinds(left)}`);
  return [...lines, ...(verdict.hints ?? []).map((hint) => `hint: ${hint}`)];
}

/** Sorts the first anomaly of each kind to the front, so that no kind is cut off by others. */
function oneOfEachKindFirst(anomalies: readonly Anomaly[]): readonly Anomaly[] {
  const first = anomalies.filter(({ kind }, i) => anomalies.findIndex((other) => other.kind === kind) === i);
  return [...first, ...anomalies.filter((anomaly) => !first.includes(anomaly))];
}

function countKinds(anomalies: readonly Anomaly[]): string {
  const counts = new Map<string, number>();
  for (const { kind } of anomalies) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return [...counts].map(([kind, count]) => (count === 1 ? kind : `${kind} (${count})`)).join(', ');
}

/** A cycle's message already lists its edges, so add only their reasons. The headline's anomaly isn't repeated. */
function explainAnomaly(anomaly: Anomaly, isQuoted: boolean): readonly string[] {
  const { kind, message, parts, cycle, forced = [] } = anomaly;
  const steps = (anomaly.steps ?? []).map(({ message }) => message);
  if (isQuoted) return shorten(steps);
  const further = cycle === undefined ? shorten(steps) : steps.slice(0, forced.length);
  const text =
    cycle === undefined ? [`${kind}: ${message}`] : `${kind}: ${formatParts(withStepsOnLines(parts))}`.split('\n');
  return [...text, ...further.map((step) => `  ${step}`)];
}

/** The first and the last of many steps. The last ones show the error. */
function shorten(steps: readonly string[]): readonly string[] {
  const hidden = steps.length - STEPS_SHOWN;
  if (hidden < 2) return steps;
  return [...steps.slice(0, 1), `… ${hidden} more steps (use --json to see all) …`, ...steps.slice(1 - STEPS_SHOWN)];
}

/** The notes on a lack of progress and, with `formatTable`, the tables. */
function formatProgress(progress: Progress, formatTable: typeof FormatTable | undefined): string {
  const lines = progressNotes(progress).map((note) => `  note: ${note}`);
  if (formatTable) {
    const { unrecognized } = progress;
    if (unrecognized.length > 0)
      lines.push(
        `  note: unknown nemesis operations: ${unrecognized.join(', ')}; name them start-KIND or stop-KIND with --rename`,
      );
    lines.push(...progressTables(progress).flatMap(({ rows }) => ['', ...formatTable(rows, '  ')]));
  }
  return lines.map((line) => `${line}\n`).join('');
}
