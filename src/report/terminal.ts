import type { VerdictKind } from '../checkers/core/verdict.ts';
import { stopOnInterrupt } from '../support/stop.ts';
import { type InterruptWatch, watchInterrupt } from '../support/watch-interrupt.ts';
import { causeOfFailure } from '../support/write-atomically.ts';
import { renderPaint } from './reporters/text/paint.ts';

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/** Output streams and interruption of a command. */
export interface Terminal {
  /** Standard output, for results only. */
  readonly out: (text: string) => void;
  /** Standard error, for progress, notes and errors. */
  readonly err: (text: string) => void;
  /** Standard output for GitHub's workflow commands. In `out` and `err`, such commands are escaped. */
  readonly annotate: (text: string) => void;
  /** Whether standard error is a terminal. */
  readonly isInteractive: boolean;
  /** Width of standard output in characters; undefined if it is not a terminal. */
  readonly columns?: number | undefined;
  /** Aborted by Ctrl-C and SIGTERM. */
  readonly signal: AbortSignal;
  /** Lets Ctrl-C end the command immediately again. Blocking work would otherwise ignore it. Returns whether it came. */
  readonly releaseSignal?: () => boolean;
}

/**
 * The terminal of the process. Ctrl-C ends a command immediately, unless the command has read `signal` to shut down
 * gracefully. A second Ctrl-C or SIGTERM always ends it immediately.
 *
 * If the reader of standard output closes it, as `head` does, the command continues without output, and its exit code
 * is unchanged. Any other write error changes the exit code to `EXIT_USAGE`.
 */
export function processTerminal(): Terminal {
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  let interrupt: InterruptWatch | undefined;
  process.stderr.on('error', () => undefined);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') return;
    process.stderr.write(`capcheck: cannot write to standard output: ${causeOfFailure(error) ?? error.message}.\n`);
    process.once('exit', () => {
      process.exitCode = EXIT_USAGE;
    });
  });
  // Bound now, since the command later wraps these methods for the prints of the user's code.
  const writerOf = (stream: NodeJS.WriteStream): ((text: string) => void) => {
    const write = stream.write.bind(stream);
    return (text) => {
      if (stream.writable) write(text);
    };
  };
  const writeOut = writerOf(process.stdout);
  const writeErr = writerOf(process.stderr);
  return {
    out: (text) => {
      writeOut(withoutCommands(withoutControls(text)));
    },
    err: (text) => {
      writeErr(withoutCommands(withoutControls(text)));
    },
    annotate: (text) => {
      writeOut(withoutControls(text));
    },
    isInteractive: process.stderr.isTTY,
    columns: process.stdout.isTTY ? process.stdout.columns : undefined,
    get signal() {
      if (interrupt === undefined) {
        // The watch takes SIGINT over. With a listener in place, that of a library cannot take it back.
        for (const name of SIGNALS) process.once(name, abort);
        const { hasArrived } = (interrupt = watchInterrupt(abort));
        stopOnInterrupt(() => controller.signal.aborted || hasArrived());
      }
      if (interrupt.hasArrived()) abort();
      return controller.signal;
    },
    releaseSignal() {
      for (const name of SIGNALS) process.off(name, abort);
      interrupt?.end();
      return controller.signal.aborted || interrupt?.hasArrived() === true;
    },
  };
}

/** C0 except tab and newline, DEL, C1, and Unicode's direction marks and line separators. */
const CONTROL = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;

/**
 * Escapes control characters as `\uXXXX`, so that text from files cannot manipulate the terminal. JSON output keeps its
 * meaning. Only words marked by `paint` are coloured.
 */
export function withoutControls(text: string): string {
  return renderPaint(text, (plain) => plain.replace(CONTROL, escapeCharacter));
}

/** Escapes GitHub's workflow commands, which begin a line with `::`, or contain `##[`. */
export function withoutCommands(text: string): string {
  return text.replace(/^[^\S\n]*:(?=:)|#(?=#\[)/gm, (found) => found.slice(0, -1) + escapeCharacter(found.slice(-1)));
}

function escapeCharacter(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** Invalid usage or input; nothing was checked. */
export const EXIT_USAGE = 254;

/** The harness or the code under test failed, or a run was not reproducible. */
export const EXIT_INTERNAL = 255;

/** Ended by Ctrl-C, after a report on the finished runs. */
export const EXIT_INTERRUPTED = 130;

/** No violation, but some runs are missing, so the result is unknown. */
export const EXIT_INCOMPLETE = 2;

/**
 * Maps a verdict to an exit code, as Jepsen's tools do: 0 for holds, 1 for violated, and 2 for unknown or vacuous. A
 * test that passes when it was expected to fail also exits with 2.
 */
export function exitCodeOf(verdict: VerdictKind, isUnexpected = false): number {
  if (verdict === 'holds' && !isUnexpected) return 0;
  return verdict === 'violated' ? 1 : 2;
}
