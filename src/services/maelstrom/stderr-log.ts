import { isEventLine } from '../../history/printed-events.ts';
import { PANIC } from '../../history/text/exit.ts';
import { clipped, printable } from '../../history/text/plain-text.ts';

const MAX_LINE_LENGTH = 2_000;
const KEPT_LINES = 500;
const SHOWN_LINES = 10;
const MAX_SHOWN_LENGTH = 240;

/** Splits the standard error of a process into lines, and keeps the last ones. */
export class StderrLog {
  readonly #onLines: (lines: readonly string[]) => void;
  #lines: readonly string[] = [];
  #unfinished = '';

  constructor(onLines: (lines: readonly string[]) => void) {
    this.#onLines = onLines;
  }

  write(text: string): void {
    if (text === '') return;
    const all = (this.#unfinished + text).split(/\r?\n/).map((line) => {
      return line.length > MAX_LINE_LENGTH ? clipped(line, MAX_LINE_LENGTH) : line;
    });
    this.#unfinished = all.pop()!;
    const lines = all.filter((line) => !isEventLine(line));
    if (lines.length === 0) return;
    this.#lines = this.#lines.concat(lines).slice(-KEPT_LINES);
    this.#onLines(lines);
  }

  /** Ends an unfinished line. */
  flush(): void {
    if (this.#unfinished !== '') this.write('\n');
  }

  /** The lines to quote in an error message: from the start of a panic, or else the last lines. */
  excerpt(): readonly string[] {
    this.flush();
    const lines = this.#lines.filter((line) => line.trim() !== '');
    const panic = lines.findLastIndex((line) => PANIC.test(line));
    const shown = panic < 0 ? lines.slice(-SHOWN_LINES) : lines.slice(panic, panic + SHOWN_LINES);
    return shown.map((line) => printable(clipped(line, MAX_SHOWN_LENGTH)));
  }
}

/** The end of an error message about a node. It starts with a newline. */
export function stderrText(node: string, lines: readonly string[]): string {
  if (lines.length === 0) return `\n${node} wrote nothing to stderr.`;
  return `\nLast lines of its stderr:${lines.map((line) => `\n  ${node} | ${line}`).join('')}`;
}
