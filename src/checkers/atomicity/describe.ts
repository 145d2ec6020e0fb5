import { canonicalText, isPlainObject, sameValue } from '../../history/canonical.ts';
import { clipped } from '../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import type { Anomaly } from '../core/verdict.ts';
import type { Analysis, Finding } from './analysis.ts';
import { mainDifferences } from './causes.ts';
import { type Difference, tablesOf } from './differences.ts';
import { nameExperiment, operationsOf, type Row } from './experiment.ts';

const MAX_ROWS = 3;
const MAX_COLUMNS = 4;
const MAX_VALUE_LENGTH = 80;

/** An anomaly for each cause, with a unique name. Its evidence is the trial of its first finding. */
export function anomaliesOf({ causes }: Analysis): readonly Anomaly[] {
  return causes.map(anomalyOf).map((anomaly, i, all) => {
    const earlier = all.slice(0, i).filter(({ cause }) => cause === anomaly.cause).length;
    return earlier === 0 ? anomaly : { ...anomaly, cause: `${anomaly.cause} (${earlier + 1})` };
  });
}

function anomalyOf(findings: readonly Finding[]): Anomaly {
  const { trial, entry, diagnosis, differences, serial } = findings[0]!;
  const { experiment } = trial;
  const [name, ...others] = new Set(findings.map((finding) => nameExperiment(finding.trial.experiment)));
  const [one, other] = operationsOf(experiment);
  const tables = tablesOf(differences);
  const subject =
    other === undefined
      ? sentence`An interrupted ${one!} leaves`
      : one === other
        ? sentence`Two concurrent ${other} requests leave`
        : sentence`Concurrent ${one!} and ${other} requests leave`;
  const nearest = nameExperiment({ kind: 'serial', requests: serial[0]!.experiment.requests });
  const shown = mainDifferences(findings[0]!).slice(0, MAX_ROWS);
  const rest = differences.length - shown.length;
  const more = rest > 0 ? [sentence`and ${cite.count(rest, 'more row')}`] : [];
  const rows = cite.join([...shown.map(describeDifference), ...more], '; ');
  const also = others.length === 0 ? sentence`` : sentence` Also in ${cite.list(others, Infinity)}.`;
  return {
    kind: diagnosis.kind,
    headline: sentence`${subject} ${cite.list(tables)} in a state that no serial order gives.`,
    ...sentence`Compared with the nearest serial order (${nearest}): ${rows}.${also}`,
    operations: [entry.index],
    cause: `${name} in ${tables.join(', ')}`,
  };
}

function describeDifference({ table, identity, key, actual, expected, columns }: Difference): Sentence {
  if (expected === null) return sentence`${table} has an extra row (${describeRow(actual!)})`;
  if (actual === null) return sentence`${table} lacks a row (${describeRow(expected)})`;
  const row =
    identity === undefined ? sentence`a new row of ${table}` : sentence`${table} (${describeRow(actual, key)})`;
  const values = columns.flatMap((column) => describeValues(column, actual[column], expected[column]));
  return sentence`${row} has ${cite.list(values, MAX_COLUMNS)}`;
}

/** Of two objects, only the fields that differ. */
function describeValues(path: string, actual: unknown, expected: unknown): readonly Sentence[] {
  if (!isPlainObject(actual) || !isPlainObject(expected))
    return [sentence`${path} ${textOf(actual)} instead of ${textOf(expected)}`];
  return Object.keys({ ...actual, ...expected })
    .filter((name) => !sameValue(actual[name], expected[name]))
    .flatMap((name) => describeValues(`${path}.${name}`, actual[name], expected[name]));
}

/** Placeholders and empty columns say little, so they come last. */
export function describeRow(row: Row, columns: readonly string[] = Object.keys(row)): string {
  const rank = (column: string): number => Number(/^(<.*>|null|""|\[\]|\{\})$/.test(textOf(row[column])));
  const shown = columns.toSorted((a, b) => rank(a) - rank(b)).map((column) => `${column} ${textOf(row[column])}`);
  return [...shown.slice(0, MAX_COLUMNS), ...(shown.length > MAX_COLUMNS ? ['…'] : [])].join(', ');
}

function textOf(value: unknown): string {
  return clipped(valueText(value), MAX_VALUE_LENGTH);
}

/** A masked value as JSON, with its placeholders unquoted. */
export function valueText(value: unknown): string {
  return canonicalText(value ?? null).replaceAll(/"(<(?:time[ +\dd]*|generated|new id|id \w+)>)"/g, '$1');
}
