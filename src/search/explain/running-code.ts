// Asks V8 where a function is defined, and which functions have run.
import { type Debugger, type Profiler, type Runtime, Session } from 'node:inspector';
import { runInThisContext } from 'node:vm';
import { memoized } from '../../support/memoized.ts';
import { framesOf, isInModel, originOf, localPath, type SourceLine } from '../../support/source-positions.ts';
import { functionAt, type SourceFunction } from './source-code.ts';

const connect = memoized((): Session => {
  const session = new Session();
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => scripts.set(params.scriptId, params));
  return session;
});

/** A session in the same thread answers before `post` returns. */
function post<Answer>(method: string, parameters?: object): Answer {
  let outcome: { error: Error | null; answer: unknown } | undefined;
  connect().post(method, parameters, (error, answer) => (outcome = { error, answer }));
  if (outcome!.error) throw outcome!.error;
  return outcome!.answer as Answer;
}

const scripts = new Map<string, Debugger.ScriptParsedEventDataType>();

/** Enabling the debugger announces all scripts. It slows down all code, so it is disabled again. */
function withDebugger<Result>(action: () => Result): Result {
  post('Debugger.enable');
  try {
    return action();
  } finally {
    post('Debugger.disable');
  }
}

/** Makes an error at the location, since stack traces are the only place where every loader applies its source maps. */
function lineOf({ scriptId, lineNumber, columnNumber = 0 }: Debugger.Location): SourceLine {
  const { url } = scripts.get(scriptId) ?? withDebugger(() => scripts.get(scriptId)!);
  const position = { filename: localPath(url), lineOffset: lineNumber, columnOffset: columnNumber };
  const [frame] = framesOf(runInThisContext('new Error().stack', position) as string);
  return frame === undefined ? { file: url, line: lineNumber + 1 } : originOf(frame);
}

/** The inspector reaches only values that an expression can name. */
const LOCATED = 'capcheck.located';

/** The source of a function. Undefined for a native or bound function, or if its file is missing. */
export function functionSource(method: { readonly name: string }): SourceFunction | undefined {
  Reflect.set(globalThis, Symbol.for(LOCATED), method);
  const expression = `globalThis[Symbol.for('${LOCATED}')]`;
  const { objectId } = post<Runtime.EvaluateReturnType>('Runtime.evaluate', { expression }).result;
  Reflect.deleteProperty(globalThis, Symbol.for(LOCATED));
  const { internalProperties = [] } = post<Runtime.GetPropertiesReturnType>('Runtime.getProperties', {
    objectId,
    ownProperties: true,
  });
  const location = internalProperties.find(({ name }) => name === '[[FunctionLocation]]')?.value;
  return location && functionAt(lineOf(location.value as Debugger.Location), method.name.replace(/^[gs]et /, ''));
}

/** The number of calls of each function of a model. */
export type CallCounts = ReadonlyMap<SourceFunction, number>;

/** Runs `action`, and returns the calls in each of its periods. Calling `split` ends a period and starts the next. */
export function countCalls(action: (split: () => void) => void): readonly CallCounts[] {
  const take = (): Profiler.ScriptCoverage[] =>
    post<Profiler.TakePreciseCoverageReturnType>('Profiler.takePreciseCoverage').result;
  const periods: Profiler.ScriptCoverage[][] = [];
  post('Profiler.enable');
  try {
    post('Profiler.startPreciseCoverage', { callCount: true });
    take();
    action(() => periods.push(take()));
    periods.push(take());
  } finally {
    // This also stops the counting.
    post('Profiler.disable');
  }
  return withDebugger(() => periods.map(countsOf));
}

function countsOf(period: readonly Profiler.ScriptCoverage[]): CallCounts {
  const counts = new Map<SourceFunction, number>();
  for (const { scriptId, url, functions } of period) {
    if (url === '' || url.startsWith('node:')) continue;
    const { scriptSource } = post<Debugger.GetScriptSourceReturnType>('Debugger.getScriptSource', { scriptId });
    const starts = [0, ...[...scriptSource.matchAll(/\n/g)].map(({ index }) => index + 1)];
    for (const { ranges, functionName } of functions) {
      const { startOffset, count } = ranges[0]!;
      if (count === 0) continue;
      const lineNumber = starts.findLastIndex((start) => start <= startOffset);
      const line = lineOf({ scriptId, lineNumber, columnNumber: startOffset - starts[lineNumber]! });
      const found = isInModel(line) ? functionAt(line, functionName) : undefined;
      // A callback adds nothing to the count of its function, which is listed first.
      if (found !== undefined && !counts.has(found)) counts.set(found, count);
    }
  }
  return counts;
}
