import { stripVTControlCharacters } from 'node:util';
import type { OutputLine } from './output-lines.ts';
import { clipped } from './plain-text.ts';

const MAX_LINES = 20;
const MAX_LINE_LENGTH = 400;
const MAX_PROGRESS_LENGTH = 160;
const LINES_BEFORE_ERROR = 2;
const LINES_FROM_ERROR = 14;
/** The first error may be harmless, so this many final lines are shown too. */
const LAST_LINES = 8;
/** Matches a log level, label or exception name, but not part of a path or setting, such as `error.log`. */
const ERROR =
  /\b(?:ERROR|FATAL|PANIC|CRITICAL|SEVERE)\b|(?:Error|Exception)(?::|\)| [[(]|$)|\b(?:error|fatal|panic):|\[(?:error|emerg|E)\]|level"?[=:] ?"?(?:error|fatal|[56]0)|^Traceback|^Exception in/;
const FRAME = String.raw`\n(?:[ \t]+(?:at|from) .*|  File ".*(?:\n {4}(?!at |from ).*)*)`;
/** The middle of a long stack trace. Python has the cause at its end, and most other languages at its start. */
const MIDDLE_FRAMES = new RegExp(`((?:${FRAME}){2})(?:${FRAME}){2,}(${FRAME})`, 'g');

type Line = Pick<OutputLine, 'node' | 'text' | 'micros'>;

/** Whether a line of output seems to report an error. */
export function isErrorLine(text: string): boolean {
  return ERROR.test(stripVTControlCharacters(text));
}

function linesOf(output: string): readonly string[] {
  return stripVTControlCharacters(output).replaceAll(MIDDLE_FRAMES, '$1\n    …$2').match(/.+/g) ?? [];
}

/** Formats the last lines of one host, to append to an error message. Empty if it has written nothing. */
export function formatLastLines(all: readonly Line[], host: string): string {
  const own = all.flatMap(({ node, text }) => (node.toLowerCase() === host ? [text] : []));
  const lines = linesOf(own.join('\n')).slice(-LAST_LINES);
  if (lines.length === 0) return '';
  return [`\nLast output of ${host}:`, ...lines.map((line) => clipped(line, MAX_LINE_LENGTH))].join('\n  ');
}

/** The lines around the first error, and the last ones. */
export function excerptOf(output: string, maxLastLines: number = MAX_LINES): readonly string[] {
  const lines = linesOf(output);
  const first = lines.findIndex(isErrorLine);
  const rest = first < 0 ? lines.slice(-maxLastLines) : lines.slice(Math.max(0, first - LINES_BEFORE_ERROR));
  const head = LINES_BEFORE_ERROR + LINES_FROM_ERROR;
  const shown = rest.length <= head + LAST_LINES ? rest : [...rest.slice(0, head), '…', ...rest.slice(-LAST_LINES)];
  return shown.map((line) => clipped(line, MAX_LINE_LENGTH));
}

/**
 * Formats an excerpt of each host's output, to append to an error message. Empty if there is no output. Startup errors
 * (which have negative times) are used only if there are no later errors.
 */
export function formatOutput(all: readonly Line[], isLabelled = true): string {
  const hasError = (lines: readonly Line[]): boolean => lines.some(({ text }) => isErrorLine(text));
  const later = all.filter(({ micros }) => micros >= 0);
  const hosts = [...Map.groupBy(hasError(later) ? later : all, ({ node }) => node)];
  if (hosts.length === 0) return '';
  const lines = hosts.flatMap(([node, own]) =>
    excerptOf(own.map(({ text }) => text).join('\n'), Math.ceil(MAX_LINES / hosts.length)).map((text) =>
      isLabelled ? `${node} | ${text}` : text,
    ),
  );
  return [hasError(all) ? ' Output around the first error:' : ' Last output:', ...lines].join('\n  ');
}

/** Keeps the lines that hosts have written, for error messages. */
export class LastOutput {
  lines: OutputLine[] = [];

  add(node: string, text: string, stream: OutputLine['stream'] = 'stdout', micros = 0): void {
    this.lines.push({ node, text, stream, micros, operation: -1 });
  }

  /** Called when the clients start. Shifts all earlier lines to negative times. */
  endStartUp(elapsedMicros = 0): void {
    this.lines = this.lines.map((line) => ({ ...line, micros: Math.min(-1, line.micros - elapsedMicros) }));
  }

  /** A host's latest line of output, as a suffix for a progress message. Empty if it has written nothing. */
  latestOf(host: string): string {
    const line = this.lines.findLast(({ node }) => node === host);
    return line === undefined
      ? ''
      : `; last output: ${clipped(stripVTControlCharacters(line.text).trim(), MAX_PROGRESS_LENGTH)}`;
  }

  /** As `formatOutput`. Lines of several hosts are labelled. */
  of(...nodes: readonly string[]): string {
    return formatOutput(
      this.lines.filter(({ node }) => nodes.includes(node)),
      nodes.length > 1,
    );
  }
}
