import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Columns } from '../../src/history/columns.ts';
import { packageFile } from '../../src/support/package-files.ts';
import { generate, registers } from './histories.ts';

const TYPES = ['invoke', 'ok', 'fail', 'info'];
const LINES_AT_ONCE = 10_000;
export const COMMAND: string = fileURLToPath(packageFile('dist/cli/main.js'));
/** Prints the process's resource usage on exit. */
const REPORT_USAGE = `data:text/javascript,process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`;

/** Writes a history of integers as JSON lines. */
export function writeLines(path: string, columns: Columns): void {
  const file = openSync(path, 'w');
  let lines: string[] = [];
  const flush = (): void => {
    writeSync(file, lines.join(''));
    lines = [];
  };
  for (let row = 0; row < columns.length; row++) {
    const process = columns.clients[columns.process[row]!]!;
    const type = TYPES[columns.type[row]!]!;
    const f = columns.fNames[columns.f[row]!]!;
    const value = columns.values[columns.value[row]!];
    const time = row * 1_000;
    const key = columns.keys[columns.key[row]!];
    lines.push(`${JSON.stringify({ index: row, time, process, type, f, value, key })}\n`);
    if (lines.length === LINES_AT_ONCE) flush();
  }
  flush();
  closeSync(file);
}

/** Resource usage of a process. */
export interface Used {
  readonly cpuMs: number;
  readonly wallMs: number;
  /** Peak memory. */
  readonly mebibytes: number;
  readonly verdict: string;
}

/** Measures `capcheck check` on a file, including parsing. */
export function checkByCommand(path: string, spec: string): Used {
  return useNode([COMMAND, 'check', path, '--spec', spec]);
}

/**
 * Measures Node with these arguments, in a clean environment: extra certificates take longer to load than a short
 * command.
 */
function useNode(args: readonly string[]): Used {
  const started = performance.now();
  const { stdout, stderr } = spawnSync(process.execPath, ['--import', REPORT_USAGE, ...args], {
    encoding: 'utf8',
    // Otherwise a large file is checked in a child process, which is not measured.
    env: { CAPCHECK_HEAP_GUARDED: '1' },
  });
  const wallMs = performance.now() - started;
  const used = JSON.parse(stderr.trim().split('\n').at(-1)!) as NodeJS.ResourceUsage;
  const verdict = /\b(holds|violated|unknown)\b/.exec(stdout)?.[1] ?? `no verdict: ${stderr}`;
  return {
    cpuMs: (used.userCPUTime + used.systemCPUTime) / 1000,
    wallMs,
    mebibytes: Math.round(used.maxRSS / 1024),
    verdict,
  };
}

/** Measures a file with a million operations by 50 clients. */
export function measureFile(): Used {
  const directory = mkdtempSync(join(tmpdir(), 'capcheck-bench-'));
  try {
    const path = join(directory, 'history.jsonl');
    writeLines(path, generate({ operations: 1_000_000, clients: 50, seed: 1 }, registers()));
    return checkByCommand(path, 'register');
  } finally {
    rmSync(directory, { recursive: true });
  }
}
