import { LIVE_REPORTERS } from '../live-search/live-reporters.ts';
import { type LiveResult, problemOf } from '../live-search/live-result.ts';
import { type ChosenReporter, writeReports } from './reporter-options.ts';
import { EXIT_INTERRUPTED, EXIT_USAGE, exitCodeOf, type Terminal } from './terminal.ts';

export function progressOn(terminal: Terminal): (line: string) => void {
  return (line) => terminal.err(`${line}\n`);
}

/** Runs the reporters, and returns the exit code. */
export function reportLive(result: LiveResult, reporters: readonly ChosenReporter[], terminal: Terminal): number {
  writeReports((name, isVerbose) => LIVE_REPORTERS[name](result, isVerbose), reporters, terminal);
  const [problem] = result.runs.flatMap((run) => problemOf(run) ?? []);
  const isShown = reporters.some(({ name, file }) => name === 'console' && file === undefined);
  if (problem !== undefined && !isShown) terminal.err(`capcheck: ${problem}\n`);
  if (result.interrupted) return EXIT_INTERRUPTED;
  if (problem !== undefined && result.verdict !== 'violated') return EXIT_USAGE;
  return exitCodeOf(result.verdict, result.expected === 'violated');
}
