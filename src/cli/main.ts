#!/usr/bin/env node
// This file is bundled separately, so that no outdated code has been loaded when a checkout is rebuilt.
import { refreshBuild } from '../support/fresh-build.ts';
import { entryFile, PROGRAMS } from '../support/package-files.ts';

/** As in terminal.ts. Node's own exit code after an error is 1, which would mean a violated guarantee. */
const EXIT_INTERNAL = 255;

try {
  refreshBuild();
  await import(entryFile(PROGRAMS.commandStart).href);
} catch (error) {
  process.stderr.write(`capcheck: ${(error as Error).message}\n`);
  process.exitCode = EXIT_INTERNAL;
}
