import type { OperationRecord } from '../../src/history/read.ts';

const CALL =
  /^(?:(\d+): )?(\S+)( final)?(?: @(\S+))?(?: (?!→|fails |times out)(\S+))?(?: → (\S+)| fails (\S+)| (times out))?$/;

/**
 * The entries of calls that run one after another. A call is `[PROCESS: ]F[ final][ @KEY][ ARGUMENT]`, followed by
 * `→ RESULT`, `fails ERROR` or `times out`; without any of these, it succeeds and repeats its argument. Values are JSON
 * without spaces, in which `'` may stand for `"`.
 */
export function calls(...lines: readonly string[]): OperationRecord[] {
  const parse = (text: string): unknown => JSON.parse(text.replaceAll("'", '"'));
  return lines.flatMap((line): OperationRecord[] => {
    const match = CALL.exec(line);
    if (match === null) throw new SyntaxError(`invalid call ${line}`);
    const [, process = '0', f = '', final, key, argument = 'null', result = argument, error, timeout] = match;
    const common = { process: Number(process), f };
    const type = timeout === undefined ? (error === undefined ? 'ok' : 'fail') : 'info';
    return [
      { ...common, type: 'invoke', value: parse(argument), ...(key && { key }), ...(final && { 'final?': true }) },
      { ...common, type, value: parse(result), ...(error && { error: parse(error) }) },
    ];
  });
}

/** The same calls, all invoked before the first one completes. Each needs a process of its own. */
export function concurrently(...lines: readonly string[]): OperationRecord[] {
  return calls(...lines).sort((a, b) => Number(b.type === 'invoke') - Number(a.type === 'invoke'));
}

/** The same entries, one millisecond apart. */
export function timed(records: readonly OperationRecord[]): OperationRecord[] {
  return records.map((record, i) => ({ ...record, time: i * 1e6 }));
}

export function jsonLinesOf(records: readonly object[]): string {
  return records.map((record) => `${JSON.stringify(record)}\n`).join('');
}
