import type { Guarantee } from '../../../src/checkers/core/guarantee.ts';
import type { Verdict } from '../../../src/checkers/core/verdict.ts';
import { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.generated.ts';

/**
 * A history from operations separated by semicolons: `process f argument result`, with JSON in single quotes. The result
 * defaults to the argument, and may be `info` or `fail`, followed by a value or an error. `final` at the end marks the
 * operation. Operations joined by ` & ` are concurrent.
 */
export function script(text: string): History {
  const parse = (json: string): unknown => JSON.parse(json.replaceAll("'", '"'));
  const entriesOf = (operation: string): readonly [invoke: object, completion: object] => {
    const [process, f, argument = 'null', result = argument, ...rest] = operation.replace(/ final$/, '').split(' ');
    const common = { process: Number(process), f, value: parse(argument) };
    const invoke = { ...common, type: 'invoke', ...(operation.endsWith(' final') && { 'final?': true }) };
    if (result === 'fail') return [invoke, { ...common, type: 'fail', error: rest.join(' ') || undefined }];
    if (result === 'info') return [invoke, { ...common, type: 'info', value: parse(rest[0] ?? argument) }];
    return [invoke, { ...common, type: 'ok', value: parse(result) }];
  };
  const entries = text.split('; ').flatMap((group) => {
    const pairs = group.split(' & ').map(entriesOf);
    return [...pairs.map(([invoke]) => invoke), ...pairs.map(([, completion]) => completion)];
  });
  return new History(entries.map((entry, index) => ({ ...entry, index, time: index }) as Operation));
}

/** The verdicts of a workload on a script, by the order of its guarantees. */
export function verdictsOn({ guarantees }: { readonly guarantees: readonly Guarantee[] }, text: string): Verdict[] {
  return guarantees.map(({ check }) => check(script(text)));
}

/** The kinds of all anomalies, or else the first verdict. */
export function summaryOf(verdicts: readonly Verdict[]): string {
  const anomalies = verdicts.flatMap((verdict) => (verdict.verdict === 'violated' ? verdict.anomalies : []));
  return anomalies.map(({ kind }) => kind).join(' ') || verdicts[0]!.verdict;
}
