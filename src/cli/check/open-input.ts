import { fstatSync } from 'node:fs';
import { LiveInput } from '../../actions/check/live-input.ts';
import type { ProgressStatus } from '../../actions/check/still-working.ts';
import { followFile } from '../../history/formats/follow-file.ts';
import { STANDARD_INPUT } from '../../history/source.ts';
import { UsageError } from '../../support/errors.ts';
import { isRunning } from '../../support/is-running.ts';
import { parseCount, parseDuration } from '../options/arguments.ts';
import type { CheckOptions } from './check-options.ts';

const MAX_PID = 2 ** 31 - 1;

/**
 * The live input for a file argument; undefined for a complete file.
 *
 * @throws UsageError for flags that do not apply
 */
export function openLiveInput(
  files: readonly string[],
  flags: CheckOptions,
  status: ProgressStatus,
): LiveInput | undefined {
  const [file = ''] = files;
  if (flags.follow !== true) {
    if ((flags.pid ?? flags.idleTimeout) !== undefined)
      throw new UsageError(`${flags.pid === undefined ? '--idle-timeout' : '--pid'} requires --follow.`);
    const isPipe = files.length === 1 && file === STANDARD_INPUT && !fstatSync(0).isFile();
    return isPipe ? new LiveInput(readStandardInput, true, status) : undefined;
  }
  if (files.length > 1) throw new UsageError('--follow requires a single history.');
  if (file === STANDARD_INPUT)
    throw new UsageError('--follow requires a file; a pipe is always checked as it arrives.');
  if (file.endsWith('.gz')) throw new UsageError('--follow requires an uncompressed file.');
  const pid = flags.pid === undefined ? undefined : parseCount('--pid', flags.pid, MAX_PID);
  const maxIdle = flags.idleTimeout === undefined ? Infinity : parseDuration('--idle-timeout', flags.idleTimeout);
  const isFinished = (idleMillis: number): boolean => idleMillis >= maxIdle || (pid !== undefined && !isRunning(pid));
  const hasEnd = pid !== undefined || maxIdle < Infinity;
  return new LiveInput((signal) => followFile(file, { isFinished, signal }), hasEnd, status);
}

/** Unlike a read of `/dev/stdin`, this can be cancelled, so the process can exit while the pipe is open. */
function readStandardInput(closed: AbortSignal): AsyncIterable<Buffer> {
  closed.addEventListener('abort', () => process.stdin.destroy());
  return process.stdin;
}
