import { posix } from 'node:path';
import { types } from 'node:util';
import { is, type Schema } from '../../../support/options.ts';
import { checkOptionNames } from '../../../support/unknown-name-error.ts';

export const DEFAULT_GRACE_MILLIS = 5_000;

/** Describes an intentional process exit. An exit must match every field that is set. */
export interface ExpectedExit {
  /** The exit code, from 0 to 255. For a signal, it is 128 plus the signal's number, as in a shell. */
  readonly code?: number;
  /** Must match a line of the process's final output, as shown in the violation. */
  readonly output?: RegExp;
}

/** The options that `node()`, `command()` and the stores share. An invalid value throws `TypeError`. */
export interface ServerOptions {
  /**
   * The exits that do not fail a run, such as `[{ code: 1, output: /lost the database/ }]`, or `true` for all. The
   * process is restarted, and must still recover.
   */
  readonly expectedExits?: true | readonly ExpectedExit[];
  /**
   * Log files, relative to the host's data folder (available to the program as `CAPCHECK_DATA`). Their lines appear in
   * the run's logs and in the run report, and `noLogLine` checks them.
   */
  readonly logFiles?: readonly string[];
}

/** For `checkOptions`. */
export const SERVER_OPTIONS: Schema<ServerOptions> = {
  expectedExits: is.anything,
  logFiles: is.anything,
};

/** Validates and picks the shared options. @throws TypeError or UnknownNameError */
export function serverOptionsOf(subject: string, options: ServerOptions): Required<ServerOptions> {
  const { expectedExits = [], logFiles = [] } = options;
  const isExit = (exit: ExpectedExit): boolean => {
    if (typeof exit !== 'object' || exit === null) return false;
    checkOptionNames(`expectedExits in ${subject}`, exit, ['code', 'output']);
    const { code = 0, output = /./ } = exit;
    const isCode = Number.isInteger(code) && code >= 0 && code <= 255;
    return (exit.code ?? exit.output) !== undefined && isCode && types.isRegExp(output);
  };
  if (expectedExits !== true && !(Array.isArray(expectedExits) && expectedExits.every(isExit)))
    throw new TypeError(
      `${subject}: expectedExits must be true, or a list such as [{ code: 1, output: /no database/ }].`,
    );
  const isFile = (path: unknown): boolean =>
    typeof path === 'string' && !/^\/|^\.\.?(\/|$)|\/$|\*/.test(posix.normalize(path));
  if (!Array.isArray(logFiles) || !logFiles.every(isFile))
    throw new TypeError(
      `${subject}: logFiles must list files within the data folder, without wildcards, such as ['logs/server.log'].`,
    );
  return { expectedExits, logFiles: [...new Set(logFiles.map((path: string) => posix.normalize(path)))] };
}

/** A copy without the `g` and `y` flags, which would make each match depend on the previous one. */
export function stateless({ source, flags }: RegExp): RegExp {
  return new RegExp(source, flags.replaceAll(/[gy]/g, ''));
}
