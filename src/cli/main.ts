#!/usr/bin/env node
// This file is bundled on its own, so that it can rebuild a checkout before any stale code is loaded.
import { refreshBuild } from '../support/fresh-build.ts';
import { entryFile, PROGRAMS } from '../support/package-files.ts';

/** Must match terminal.ts. Node exits with 1 after an uncaught error, which would look like a violated guarantee. */
const EXIT_INTERNAL = 255;

try {
  refreshBuild();
  await import(entryFile(PROGRAMS.commandStart).href);
} catch (error) {
  process.stderr.write(`capcheck: ${(error as Error).message}\n`);
  process.exitCode = EXIT_INTERNAL;
}
