import { createRequire, SourceMap, type SourceMapPayload } from 'node:module';
import type * as Acorn from 'acorn';

/**
 * Moves the lines of generated code to the lines of its source, so that stacks and pages need no source map. The code
 * must have all its semicolons.
 *
 * @throws SyntaxError if the code is not of this type
 */
export function keepLines(code: string, sourceMap: string, sourceType: 'script' | 'module'): string {
  const { Parser } = createRequire(import.meta.url)('acorn') as typeof Acorn;
  const map = new SourceMap(JSON.parse(sourceMap) as SourceMapPayload);
  let result = '';
  let line = 0;
  let previous = { end: 0, line: 1 };
  const onToken = ({ start, end, loc }: Acorn.Token): void => {
    if (loc!.start.line === previous.line && previous.end > 0) result += code.slice(previous.end, start);
    else {
      const { originalLine = 0 } = map.findEntry(loc!.start.line - 1, loc!.start.column) as { originalLine?: number };
      if (originalLine > line) result += '\n'.repeat(originalLine - line) + ' '.repeat(loc!.start.column);
      else result += ' ';
      line = Math.max(line, originalLine);
    }
    result += code.slice(start, end);
    line += loc!.end.line - loc!.start.line;
    previous = { end, line: loc!.end.line };
  };
  Parser.parse(code, { ecmaVersion: 'latest', sourceType, locations: true, allowReturnOutsideFunction: true, onToken });
  return result;
}
