import { clipped } from './plain-text.ts';

const MAX_LENGTH = 300;

/** The value of the observation `exit`: a process has ended by itself. */
export interface Exit {
  readonly code: number;
  /** The uncaught error that ended it. Only the simulation knows it. */
  readonly error?: string;
  /** Otherwise, if the code is not 0: the last line of its standard error that mentions an error. */
  readonly stderr?: string;
}

/** An error message as one line of limited length. */
export function oneLine(message: string): string {
  return clipped(message.replaceAll(/\s+/g, ' ').trim(), MAX_LENGTH);
}

/** The last line of some output that mentions an error. What follows an error is indented or in parentheses. */
export function errorLineOf(output: string): string | undefined {
  const line = output.split('\n').findLast((each) => /^[^\s(]/.test(each) && /error|exception|fatal|panic/i.test(each));
  return line && oneLine(line);
}

/** The end of a sentence about an exit, such as ` with code 1: TypeError: x is not a function`. */
export function describeExit(exit: unknown): string {
  const { code, error, stderr } = Object(exit) as Partial<Exit>;
  const status = typeof code === 'number' ? ` with code ${code}` : '';
  if (error !== undefined) return `${status}: ${error}`;
  return stderr === undefined ? `${status}.` : `${status}. Its last logged error: ${stderr}`;
}
