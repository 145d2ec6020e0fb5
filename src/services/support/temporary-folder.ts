import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Makes a temporary folder. Except on Windows, a shell removes it when this thread ends for any reason, which closes the
 * shell's input.
 */
export function makeTemporaryFolder(prefix: string, parent: string = tmpdir()): string {
  const folder = mkdtempSync(join(parent, prefix));
  if (process.platform === 'win32') return folder;
  const remove = 'read -r _; until rm -rf "$0"; do sleep 0.1; done';
  const remover = spawn('/bin/sh', ['-c', remove, folder], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  remover.unref();
  (remover.stdin as unknown as { unref(): void }).unref();
  return folder;
}
