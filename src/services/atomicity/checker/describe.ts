import type { Anomaly } from '../../../checkers/core/verdict.ts';
import { clipped, listText, words } from '../../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../../history/text/sentence.ts';
import { isFlaw } from './accept.ts';
import type { TestAnalysis } from './analysis.ts';
import { mainDifferences } from './causes.ts';
import { declarationFor } from './declarations.ts';
import { type Difference, differingTables, inData, rowOf } from './differences.ts';
import { nameExperiment } from './experiment.ts';
import type { Finding } from './findings.ts';
import { cellAfter, isReplyTable, type MaskedRow } from './outcome.ts';
import { missingRefusalsOf } from './severity.ts';
import type { TrialComparison } from './specification.ts';
import { jobStateOf, repliesOf, type Reply } from './trial.ts';

const MAX_ROWS = 3;
const MAX_COLUMNS = 4;
const MAX_VALUE_LENGTH = 80;
const MAX_ERROR_LENGTH = 160;

/** Returns one uniquely named anomaly per cause, citing the trial of the cause's first finding. */
export function anomaliesOf({ causes, copies }: TestAnalysis): readonly Anomaly[] {
  const trials = new Map(copies.flatMap((copy) => [...copy.trials]));
  const names = numberRepeats(causes.map(([finding]) => nameCause(finding!)));
  return causes.map((findings, i) => {
    const finding = findings[0]!;
    const others = otherExperiments(findings);
    const also = others.length === 0 ? sentence`` : sentence` Also in ${cite.list(others, Infinity)}.`;
    const advice = adviceOn(finding).map((text) => ` ${text}`);
    return {
      kind: finding.diagnosis.kind,
      headline: sentence`${summarizeFinding(finding)}.`,
      ...sentence`${describeDifferences(finding)}${also}${advice.join('')}`,
      operations: [trials.get(finding.trial)!],
      cause: names[i]!,
    };
  });
}

/** The names of a cause's other experiments, plus their damage where it differs from the first finding's. */
export function otherExperiments(findings: readonly Finding[]): readonly string[] {
  const [, ...others] = Map.groupBy(findings, ({ trial }) => nameExperiment(trial.experiment));
  return others.map(([name, [one]]) =>
    nameAnomaly(one!) === nameAnomaly(findings[0]!) ? name : `${name} (${nameAnomaly(one!)})`,
  );
}

/** Makes names unique by adding `(2)`, `(3)` and so on. */
export function numberRepeats(names: readonly string[]): readonly string[] {
  return names.map((name, i) => {
    const earlier = names.slice(0, i).filter((other) => other === name).length;
    return earlier === 0 ? name : `${name} (${earlier + 1})`;
  });
}

function nameCause({ trial, differences }: TrialComparison): string {
  return `${nameExperiment(trial.experiment)} in ${differingTables(inData(differences)).join(', ') || 'the replies'}`;
}

/** One line without any data, such as `[lost or repeated] move + rename: lost update in feeds; both requests succeeded`. */
export function summarizeFinding(finding: Finding): string {
  return `[${finding.severity}] ${findingHeadline(finding)}`;
}

export function findingHeadline(finding: Finding): string {
  return `${nameFinding(finding)}; ${describeReplies(finding)}`;
}

/** Formats a finding's name, for example `move + rename: lost update in feeds`. */
export function nameFinding(finding: Finding): string {
  return `${nameExperiment(finding.trial.experiment)}: ${nameAnomaly(finding)}`;
}

function nameAnomaly(finding: Finding): string {
  const { diagnosis } = finding;
  if (diagnosis.kind === 'broken-invariant') return `broken invariant ${diagnosis.table!.split(':')[1]}`;
  const main = mainDifferences(finding);
  const alike = main.filter(({ damage }) => diagnosis.kind !== 'not-atomic' || damage === main[0]!.damage);
  const tables = diagnosis.table ?? differingTables(inData(alike)).slice(0, MAX_ROWS).join(', ');
  const damage = words(diagnosis.kind === 'not-atomic' ? main[0]!.damage : diagnosis.kind);
  return `${damage}${tables && ` in ${tables}`}`;
}

function describeReplies({ trial }: TrialComparison): string {
  const replies = repliesOf(trial);
  const outcomes = replies.map(describeOutcome);
  const named = replies.map(({ operation }, i) => `${operation} ${outcomes[i]}`);
  if (replies.length === 0) return 'no request was sent';
  if (replies.length === 1) return `the request ${outcomes[0]}`;
  if (trial.experiment.kind === 'interruption') return named.join(', then ');
  if (new Set(outcomes).size === 1) return `${nameAll(replies)} ${outcomes[0]}`;
  return replies.length === 2 && replies[0]!.operation === replies[1]!.operation
    ? `one request ${outcomes[0]} and the other ${outcomes[1]}`
    : listText(named);
}

/** Callers that are equal modulo 2 send the same data. */
function nameAll(replies: readonly Reply[]): string {
  const areIdentical = new Set(replies.map(({ operation, caller }) => `${operation} ${caller % 2}`)).size === 1;
  return `${replies.length === 2 ? 'both' : 'all'} ${areIdentical ? 'identical ' : ''}requests`;
}

function describeOutcome({ outcome, status }: Reply): string {
  if (outcome !== 'ok' && status !== undefined) return `failed with ${status}`;
  return { ok: 'succeeded', refused: 'got a refusal', error: 'failed', timeout: 'timed out' }[outcome];
}

/** Returns `ok`, or a failure's status code, or its outcome if it has no status. */
export function nameOutcome({ outcome, status }: Reply): string {
  return outcome === 'ok' || status === undefined ? outcome : String(status);
}

/** Suggests what to declare in the test if the finding is intended behaviour. */
export function adviceOn(finding: Finding): readonly string[] {
  const { trial, differences, diagnosis } = finding;
  const advice: string[] = [];
  // Only Redis rows have a `(key)` column.
  if (differences.every((one) => one.damage === 'missing-row' && rowOf(one).change.key.includes('(key)')))
    advice.push(
      `If this is a cache, add { table: '${differences[0]!.table}', damage: 'missing-row', reason: 'a cache' } to "accept".`,
    );
  else if (trial.experiment.kind === 'interruption' && ['partial-write', 'not-atomic'].includes(diagnosis.kind))
    advice.push('If background work repairs this later, set "repairMillis" to how long the repair takes.');
  if (diagnosis.kind === 'failed-job' && jobStateOf(rowOf(differences[0]!).change) === 'retrying')
    advice.push('If a later retry succeeds, set "repairMillis" to how long that takes.');
  const declaration = declarationFor(finding);
  if (declaration !== undefined) advice.push(declaration);
  else if (diagnosis.kind === 'lost-write' && differences.some(({ table }) => isReplyTable(table)))
    advice.push('If the response body reports the failure, make the operation throw Refused.');
  return advice;
}

/** One line for each kind of warning and place, without a final period. */
export function describeWarnings({ warnings }: TestAnalysis): readonly string[] {
  const groups = Map.groupBy(warnings, ({ warning, differences }) =>
    [warning!.name, ...differingTables(differences)].join(),
  );
  return [...groups.values()].map((own) => {
    const first = own[0]!;
    const names = [...new Set(own.map(({ trial }) => nameExperiment(trial.experiment)))];
    const { name, advice } = first.warning!;
    return `${name} (${names.join(', ')}). ${describeDifferences(first).message} ${advice}`;
  });
}

/** What is wrong with a trial's outcome. The facts that matter most come before the list of rows. */
export function describeDifferences(finding: Finding): Sentence {
  const differences = finding.differences.filter((one) => !isFlaw(one));
  const rows = differences.length === 0 ? [] : [describeRows({ ...finding, differences })];
  return sentence`${cite.join([...keyFactsOf(finding), ...rows], ' ')}`;
}

/** The sentences that show a finding to be wrong without a look at its rows. */
export function keyFactsOf(finding: Finding): readonly string[] {
  const flaws = Map.groupBy(finding.differences.filter(isFlaw), ({ table }) => table);
  const facts = [...flaws].map(([table, own]) => {
    const { damage, actual } = own[0]!;
    if (damage === 'broken-invariant') return String(actual!.change.after!['message']);
    if (damage === 'failed-job') return `A job in ${table} failed without any fault (${describeRow(actual!)}).`;
    return `The request failed, and the client's retry repeated ${table} (${describeRow(actual!)}).`;
  });
  const outcomes = new Set(missingRefusalsOf(finding, finding.specification).map(describeOutcome));
  if (outcomes.size === 0) return facts;
  const all = nameAll(repliesOf(finding.trial)).replace(/^./, (letter) => letter.toUpperCase());
  return [`${all} succeeded, but in every serial order one of them ${[...outcomes].join(' or ')}.`, ...facts];
}

/** The differences from the nearest serial order, as a sentence. */
function describeRows(finding: Finding): Sentence {
  const { specification, trial, serial, differences, diagnosis } = finding;
  const replies = [...specification.outcomeOf(trial).replies, ...specification.outcomeOf(serial).replies];
  const replyOf = (row: MaskedRow | undefined): Reply | undefined =>
    replies.find(([, { change }]) => change === row?.change)?.[0];
  const named = differences.filter(({ table }) => table === diagnosis.table);
  const ranked = [...new Set([...named, ...mainDifferences(finding), ...differences])];
  // A wrong reference also flags the values that it should point to. Hide those, since they look identical.
  const visible = ranked.filter(
    ({ column, actual, expected }) => !column || columnValueOf(actual!, column) !== columnValueOf(expected!, column),
  );
  const rows = [...Map.groupBy(visible.length > 0 ? visible : ranked, (one) => rowOf(one).change).values()];
  const shown = rows.slice(0, MAX_ROWS).map((own) => describeRowDifference(own, replyOf));
  if (rows.length > MAX_ROWS) shown.push(sentence`and ${cite.count(rows.length - MAX_ROWS, 'more row')}`);
  const failed = diagnosis.calls.find(({ reply }) => reply?.isError);
  const reason = failed ? ` A call to ${failed.to} failed: ${clipped(failed.reply!.text, MAX_ERROR_LENGTH)}.` : '';
  if (diagnosis.kind === 'unexpected-error') return sentence`${cite.join(shown, '; ')}.${reason}`;
  return sentence`Compared with the nearest serial order (${nameExperiment(serial.experiment)}): ${cite.join(shown, '; ')}.`;
}

function describeRowDifference(
  own: readonly Difference[],
  replyOf: (row: MaskedRow | undefined) => Reply | undefined,
): Sentence {
  const { table, damage, actual, expected } = own[0]!;
  if (damage === 'extra-row' && actual!.identity !== undefined)
    return sentence`${table} still has a deleted row (${describeRow(actual!)})`;
  if (damage === 'extra-row') return sentence`${table} has an extra row (${describeRow(actual!)})`;
  if (damage === 'missing-row') return sentence`${table} is missing a row (${describeRow(expected!)})`;
  const reply = replyOf(actual);
  const twin = replyOf(expected);
  if (reply !== undefined && damage !== 'wrong-value') {
    const usual =
      twin === undefined ? 'but only when the requests overlapped' : `but in serial order it ${describeOutcome(twin)}`;
    const message = reply.outcome === 'ok' ? '' : ` (${clipped(String(reply.body), MAX_ERROR_LENGTH)})`;
    return sentence`${reply.operation} ${describeOutcome(reply)}${message}, ${usual}`;
  }
  const values = own.map(({ column }) => contrast(column!, actual!, expected!));
  const row =
    actual!.identity === undefined ? `a new row of ${table}` : `${table} (${describeRow(actual!, actual!.change.key)})`;
  return sentence`in ${reply === undefined ? row : `the reply to ${reply.operation}`}, ${cite.list(values, MAX_COLUMNS)}`;
}

/** Long values are shown from just before their first difference. */
function contrast(column: string, actualRow: MaskedRow, expectedRow: MaskedRow): string {
  const actual = columnValueOf(actualRow, column);
  const expected = columnValueOf(expectedRow, column);
  let common = 0;
  while (common < actual.length && actual[common] === expected[common]) common++;
  const start = Math.max(actual.length, expected.length) > MAX_VALUE_LENGTH ? common - MAX_VALUE_LENGTH / 2 : 0;
  const shorten = (text: string): string => clipped(start > 0 ? `…${text.slice(start)}` : text, MAX_VALUE_LENGTH);
  if (actual === expected) return `${column} is ${shorten(actual)} (other rows refer to this value)`;
  const found = actualRow.has(column) ? shorten(actual) : 'missing';
  return `${column} is ${found} (expected ${expectedRow.has(column) ? shorten(expected) : 'no value'})`;
}

/** Formats a row. Placeholders and empty columns are the least informative, so they come last. */
export function describeRow(row: MaskedRow, columns: readonly string[] = row.columns): string {
  const rank = (column: string): number => {
    const { shape, generated, measures } = cellAfter(row, column);
    return Number(generated.length + measures.length > 0 || ['null', '""', '[]'].includes(shape));
  };
  const shown = columns.toSorted((a, b) => rank(a) - rank(b)).slice(0, MAX_COLUMNS);
  const values = shown.map((column) => `${column} ${clipped(columnValueOf(row, column), MAX_VALUE_LENGTH)}`);
  return [...values, ...(columns.length > MAX_COLUMNS ? ['…'] : [])].join(', ');
}

/** A column's value after the trial, as JSON with placeholders. */
export function columnValueOf(row: MaskedRow, column: string): string {
  return row.show(cellAfter(row, column));
}
