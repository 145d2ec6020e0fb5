import type { VerdictKind } from '../checkers/core/verdict.ts';
import type { Terminal } from '../report/terminal.ts';

/**
 * Writes a report or other result file. After a violation, a write error is only printed and null is returned, since
 * the exit code must still say that a bug was found.
 *
 * @throws the error from `write`, for any other verdict
 */
export async function keepingViolation<T>(
  verdict: VerdictKind,
  terminal: Terminal,
  write: () => T | Promise<T>,
): Promise<T | null> {
  try {
    return await write();
  } catch (error) {
    reportUnwritten(verdict, terminal, error);
    return null;
  }
}

/** Like `keepingViolation`, for a write that has failed already. */
export function reportUnwritten(verdict: VerdictKind, terminal: Terminal, error: unknown): void {
  if (verdict !== 'violated') throw error;
  terminal.err(`capcheck: ${error instanceof Error ? error.message : String(error)}\n`);
}
