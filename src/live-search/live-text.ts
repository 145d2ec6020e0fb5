import { overallVerdict } from '../checkers/verdict.ts';
import { describeUnexpected } from '../claims/expected-verdict.ts';
import { groupBy } from '../group-by.ts';
import { countOfFaults } from '../report/faults.ts';
import { formatScore } from '../reporters/text/scorecard.ts';
import { clipped, countOf, countText, listText } from '../text/plain-text.ts';
import { patternOf } from './client-error-counts.ts';
import { type LiveResult, type LiveRunResult, problemOf, scoreOf } from './live-result.ts';
import { titleOf } from './open-test.ts';

const ERRORS_SHOWN = 3;
const MAX_ERROR_LENGTH = 120;
/** The message of a cycle can have thousands of characters; `--verbose` shows all of it. */
const MAX_WITNESS_LENGTH = 400;

type NotedRun = Pick<LiveRunResult, 'verdict' | 'guarantees' | 'faults' | 'errors' | 'ending'>;

/** Notes on the verdict of these runs: their faults and client errors, and a difference from `expect`. */
export function notesOn(runs: readonly NotedRun[], expected: LiveResult['expected']): readonly string[] {
  const verdict = overallVerdict(runs.map((run) => run.verdict));
  const ended = runs.flatMap(({ ending }) => ('message' in ending ? [ending.message] : []));
  const unexpected = describeUnexpected(expected, verdict);
  return [
    ...describeFaults(
      verdict === 'holds' ? 'survived' : 'faults',
      verdict === 'holds' ? runs.filter((run) => run.verdict === verdict) : runs,
    ),
    ...describeErrors(runs),
    ...(verdict === 'holds' ? describeAssumptions(runs) : []),
    ...ended,
    ...(unexpected === undefined ? [] : [unexpected]),
  ];
}

function describeFaults(label: string, runs: readonly NotedRun[]): readonly string[] {
  if (runs.every(({ ending }) => ending.type === 'failed-to-start')) return [];
  const kinds = [
    ...groupBy(
      runs.flatMap(({ faults }) => faults),
      ({ kind }) => kind,
    ),
  ].map(([kind, own]) => ({
    text: countOfFaults(sumOf(own), kind),
    isNoticed: own.some(({ effect }) => effect !== 'none'),
  }));
  if (kinds.length === 0) return ['faults: none'];
  const unnoticed = kinds.filter(({ isNoticed }) => !isNoticed).map(({ text }) => text);
  const remark = unnoticed.length === 0 ? '' : ` (without effect on errors or latency: ${listText(unnoticed)})`;
  return [`${label}: ${listText(kinds.map(({ text }) => text))}${remark}`];
}

function describeErrors(runs: readonly NotedRun[]): readonly string[] {
  return [
    ...groupBy(
      runs.flatMap(({ errors }) => errors),
      ({ error }) => patternOf(error),
    ),
  ]
    .map(([, own]) => ({ error: own[0]!.error, count: sumOf(own) }))
    .sort((a, b) => b.count - a.count)
    .slice(0, ERRORS_SHOWN)
    .map(({ error, count }) => `client error, ${countText(count)} ×: ${clipped(error, MAX_ERROR_LENGTH)}`);
}

/** The assumptions of the checks, such as that dequeues without a reply took the missing items. One of each kind. */
function describeAssumptions(runs: readonly NotedRun[]): readonly string[] {
  const notes = runs
    .flatMap(({ guarantees }) => guarantees)
    .flatMap(({ name, verdict }) =>
      verdict.verdict === 'holds' ? (verdict.assumed ?? []).map((text) => `${name} assumes ${text}`) : [],
    );
  return [...groupBy(notes, patternOf).values()].map(([first]) => first!);
}

function sumOf(items: readonly { readonly count: number }[]): number {
  return items.reduce((sum, { count }) => sum + count, 0);
}

/** A result for the console: the scorecard, the notes, the first violation, and the files. */
export function formatLiveResult(result: LiveResult, isVerbose = false): string {
  const { test, setting, expected, runs } = result;
  const [first, last] = [runs[0], runs.at(-1)];
  if (first === undefined || last === undefined) return '';
  const seeds = first.seed === last.seed ? `seed ${first.seed}` : `seeds ${first.seed}..${last.seed}`;
  const heading = `${titleOf(test, setting)}: ${countOf(runs.length, 'live run')}, ${seeds}`;
  const score = scoreOf(result);
  // The message of a problem replaces the scorecard, which would only say `unknown`.
  const hasScore = problemOf(last) === undefined || runs.length > 1 || score.verdict === 'violated';
  const notes = notesOn(runs, expected);
  const shown = runs.find(({ verdict }) => verdict === 'violated') ?? last;
  const lines = [
    hasScore ? formatScore(heading, score).trimEnd() : heading,
    ...notes.map((note) => note.replaceAll(/^/gm, '  ')),
    '',
    ...describeViolations(shown, isVerbose),
    ...(shown.page === null ? [] : [`page: ${shown.page}`, `history and logs: ${shown.directory}`]),
    ...(shown.verdict === 'violated' ? [`reproduce: ${shown.reproduce}`] : []),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

/** The headline of a run, then each violated guarantee with one witness or, if `isVerbose`, all of them in full. */
export function describeViolations(
  { seed, headline, guarantees }: LiveRunResult,
  isVerbose = false,
): readonly string[] {
  if (headline === null) return [];
  const witnesses = guarantees.flatMap(({ name, verdict }) => {
    if (verdict.verdict !== 'violated') return [];
    if (isVerbose) return verdict.anomalies.map(({ kind, message }) => `  ${name} violated, ${kind}: ${message}`);
    const [{ kind, message, count }] = verdict.anomalies;
    const times = count ?? verdict.anomalies.filter((other) => other.kind === kind).length;
    const more = times > 1 ? ` (${countText(times)} times)` : '';
    return [`  ${name} violated, ${kind}${more}: ${clipped(message, MAX_WITNESS_LENGTH)}`];
  });
  return [`seed ${seed}: ${headline}`, ...witnesses];
}
