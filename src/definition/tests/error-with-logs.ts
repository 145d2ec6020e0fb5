import type { OutputLine } from '../../history/text/output-lines.ts';
import { InvalidTestError } from '../../support/module-error.ts';

/** A test error that carries its hosts' output. The command saves the output, since it knows the destination. */
export class ErrorWithLogs extends InvalidTestError {
  readonly output: readonly OutputLine[];

  constructor(message: string, output: readonly OutputLine[]) {
    super(message);
    this.output = output;
  }
}
