#!/usr/bin/env node
// This file is bundled on its own, so that it can rebuild a checkout before any stale code is loaded.
import { EXIT_INCOMPLETE, EXIT_INTERNAL, processTerminal } from '../report/terminal.ts';
import { refreshBuild } from '../support/fresh-build.ts';
import { entryFile, PROGRAMS } from '../support/package-files.ts';
import { endWithGuard, needsHeapGuard, runHeapGuarded } from './check/heap-guard.ts';
import { loadSharedScript } from './code-cache.ts';

const argv = process.argv.slice(2);
try {
  refreshBuild();
  if (needsHeapGuard(argv)) process.exitCode = await runHeapGuarded(argv, processTerminal());
  else {
    endWithGuard();
    const saveCompiledCode = loadSharedScript();
    await import(entryFile(PROGRAMS.commandStart).href);
    // Only after a check has given a verdict have the functions of the next one been compiled.
    if (argv[0] === 'check' && Number(process.exitCode) <= EXIT_INCOMPLETE) saveCompiledCode();
  }
} catch (error) {
  // Node exits with 1 after an uncaught error, which would look like a violated guarantee.
  process.stderr.write(`capcheck: ${(error as Error).message}\n`);
  process.exitCode = EXIT_INTERNAL;
}
