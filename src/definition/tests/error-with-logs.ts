import type { OutputLine } from '../../history/text/output-lines.ts';
import { InvalidTestError } from '../../support/module-error.ts';

/** An error of a test, with everything that its hosts have written. The command saves that, since it knows where to. */
export class ErrorWithLogs extends InvalidTestError {
  readonly output: readonly OutputLine[];

  constructor(message: string, output: readonly OutputLine[]) {
    super(message);
    this.output = output;
  }
}
