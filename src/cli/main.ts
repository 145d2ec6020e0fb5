#!/usr/bin/env node
// This file is bundled on its own, so that it can rebuild a checkout before any stale code is loaded.
import { enableCompileCache } from 'node:module';
import { EXIT_INTERNAL, processTerminal } from '../report/terminal.ts';
import { optionalCacheFolder } from '../support/build-cache.ts';
import { refreshBuild } from '../support/fresh-build.ts';
import { entryFile, PROGRAMS } from '../support/package-files.ts';
import { endWithGuard, needsHeapGuard, runHeapGuarded } from './check/heap-guard.ts';

const argv = process.argv.slice(2);
try {
  refreshBuild();
  if (needsHeapGuard(argv)) process.exitCode = await runHeapGuarded(argv, processTerminal());
  else {
    endWithGuard();
    // Node's default folder is in /tmp, where another user could plant code.
    const cache = optionalCacheFolder('node');
    if (cache !== undefined) enableCompileCache(cache);
    await import(entryFile(PROGRAMS.commandStart).href);
  }
} catch (error) {
  // Node exits with 1 after an uncaught error, which would look like a violated guarantee.
  process.stderr.write(`capcheck: ${(error as Error).message}\n`);
  process.exitCode = EXIT_INTERNAL;
}
