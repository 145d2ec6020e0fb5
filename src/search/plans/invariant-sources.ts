import type { ClaimResult } from '../../checkers/core/claims/claim-result.ts';
import { INVARIANTS } from '../../checkers/core/invariants.ts';
import type { Anomaly } from '../../checkers/core/verdict.ts';
import type { Run } from '../../definition/run.ts';

/** The name of the function, if any, then the file, line and column, in a line of a V8 stack trace. */
const FRAME = /^ +at (?:(.*?) \()?(.+):(\d+):(\d+)\)?$/;

/** Adds the assertion's source location to each broken invariant. */
export function withSources(claimResult: ClaimResult, { stacks }: Run): ClaimResult {
  if (stacks === undefined) return claimResult;
  const located = (anomaly: Anomaly): Anomaly => {
    const source = callerIn(stacks.get(anomaly.operations[0]!) ?? '');
    return source === undefined ? anomaly : { ...anomaly, source };
  };
  const guarantees = claimResult.guarantees.map((result) => {
    if (result.name !== INVARIANTS.name || result.verdict.verdict !== 'violated') return result;
    const [first, ...others] = result.verdict.anomalies;
    return { ...result, verdict: { ...result.verdict, anomalies: [located(first), ...others.map(located)] as const } };
  });
  return { ...claimResult, guarantees };
}

/** The caller of `Host.always` as `file:line`, relative to the working directory if the file is inside it. */
function callerIn(stack: string): string | undefined {
  // The playground runs this code in a browser, so it cannot import modules of Node.
  if (typeof process === 'undefined') return undefined;
  const frames = stack.split('\n').flatMap((line) => [FRAME.exec(line) ?? []].filter(({ length }) => length > 0));
  const [, , place, line, column] =
    frames.slice(1).find(([, name = '']) => !/\b(?:always|assertSynced)\d*$/.test(name)) ?? [];
  if (place === undefined) return undefined;
  const origin = originOf(pathOf(place), Number(line), Number(column));
  return `${shortPathOf(origin.file)}:${origin.line}`;
}

function shortPathOf(file: string): string {
  const { relative, sep } = process.getBuiltinModule('node:path');
  try {
    const path = relative('.', file);
    return path.startsWith(`..${sep}`) ? file : path;
  } catch {
    // The working directory was deleted. Fall back to the absolute path rather than failing the run.
    return file;
  }
}

/** Follows the source map beside a built file, since Node does so only with `--enable-source-maps`. */
function originOf(file: string, line: number, column: number): { readonly file: string; readonly line: number } {
  const { existsSync, readFileSync } = process.getBuiltinModule('node:fs');
  if (!existsSync(`${file}.map`)) return { file, line };
  const { SourceMap } = process.getBuiltinModule('node:module');
  const entry = new SourceMap(JSON.parse(readFileSync(`${file}.map`, 'utf8'))).findEntry(line - 1, column - 1);
  if (!('originalSource' in entry)) return { file, line };
  const { resolve } = process.getBuiltinModule('node:path');
  return { file: resolve(file, '..', pathOf(entry.originalSource)), line: entry.originalLine + 1 };
}

function pathOf(place: string): string {
  return place.startsWith('file:') ? process.getBuiltinModule('node:url').fileURLToPath(place) : place;
}
