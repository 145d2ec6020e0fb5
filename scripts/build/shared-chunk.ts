// The build adds these imports to every module, so that the code of a small `check` forms one chunk. Otherwise it forms
// dozens, and Node takes a millisecond for each. Nearly every other command and thread needs most of that code too.
/* oxlint-disable import/no-unassigned-import -- the imports exist for the bundler */
import '../../src/actions/guard-exit-code.ts';
import '../../src/cli/bind-command.ts';
import '../../src/cli/commands/check.ts';
import '../../src/cli/run-cli.ts';
import '../../src/history/formats/read-jsonl.ts';
import '../../src/support/source-positions.ts';
