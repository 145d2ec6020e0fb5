import type { OutputLine } from '../history/text/output-lines.ts';
import { InvalidTestError } from '../support/errors.ts';

/** A test error that carries the hosts' output, so that the CLI can save it. Only the CLI knows the output folder. */
export class ErrorWithLogs extends InvalidTestError {
  readonly output: readonly OutputLine[];

  constructor(message: string, output: readonly OutputLine[]) {
    super(message);
    this.output = output;
  }
}
