import { guardExitCode } from '../actions/guard-exit-code.ts';
import { processTerminal } from '../report/terminal.ts';
import { entryFile } from '../support/package-files.ts';
import { onSlowStep } from '../support/slow-steps.ts';
import { mapStackTraces } from '../support/source-positions.ts';
import { redactPrint, redactPrints } from './output/redact-prints.ts';

/** The time that an interrupted process has to end by itself, after its last output. */
const EXIT_MILLIS = 2_000;

mapStackTraces();

const argv = process.argv.slice(2);
const terminal = processTerminal();
redactPrints();
onSlowStep((line) => terminal.err(`${line}\n`));
// An uncaught error may quote anything.
await guardExitCode({ err: (text) => terminal.err(redactPrint(text)) }, argv, async () => {
  // Imported here, so that the guard also catches errors during loading.
  const { runCli } = await import('./run-cli.ts');
  return runCli(argv, terminal, entryFile('models/index'));
});

// The thread of an abandoned run may be blocked on a program that hangs, and would keep this process from ending.
if (terminal.releaseSignal?.()) setTimeout(() => process.kill(process.pid, 'SIGINT'), EXIT_MILLIS).unref();
