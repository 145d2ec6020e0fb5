import { join } from 'node:path';
import { ErrorWithLogs } from '../../definition/error-with-logs.ts';
import { excerptOf, formatLastLines, formatOutput, isErrorLine } from '../../history/text/last-output.ts';
import { formatLogLine, type OutputLine } from '../../history/text/output-lines.ts';
import { hostAskedIn } from '../../history/text/request-errors.ts';
import { InvalidTestError } from '../../support/errors.ts';
import { writeOwnFile } from '../../support/own-files.ts';
import { makeFolderFor } from '../../support/write-atomically.ts';

/** Writes a file for each host into the subfolder `logs`, and returns their paths. */
export function writeLogs(directory: string, output: readonly OutputLine[]): readonly string[] {
  return [...Map.groupBy(output, ({ node }) => node)].map(([node, lines]) => {
    const path = join(directory, 'logs', `${node}.log`);
    makeFolderFor(path);
    writeOwnFile(path, 'log', lines.map((line) => `${formatLogLine(line)}\n`).join(''));
    return path;
  });
}

/**
 * Appends the output around the first error to a broken test's message, unless it already quotes an error. If a request
 * of `setup` has failed, appends only the last lines of its host.
 */
export function withOutput(message: string, output: readonly OutputLine[]): string {
  const asked = hostAskedIn(message);
  if (asked !== undefined) return message + formatLastLines(output, asked);
  const errors = output.filter(({ text }) => isErrorLine(text));
  const isQuoted = errors.some(({ text }) => message.includes(excerptOf(text)[0]!.trim()));
  return errors.length === 0 || isQuoted ? message : `${message}\n${formatOutput(output).trimStart()}`;
}

/**
 * Runs `action`. If it throws an error that carries logs, saves them in `directory` and adds their paths to the error
 * message.
 */
export async function savingLogs<T>(directory: string, action: () => T | Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (!(error instanceof ErrorWithLogs) || error.output.length === 0) throw error;
    throw new InvalidTestError(`${withOutput(error.message, error.output)}\n${tryToSave(directory, error.output)}`);
  }
}

function tryToSave(directory: string, output: readonly OutputLine[]): string {
  try {
    return `logs: ${writeLogs(directory, output).join(', ')}`;
  } catch (error) {
    return `could not save the logs: ${(error as Error).message}`;
  }
}
