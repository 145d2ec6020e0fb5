import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { HistoryError } from './history-error.ts';

/** The history files of a Jepsen or Maelstrom run, the simplest format first. A crashed run has only the last two. */
export const JEPSEN_FILES: readonly string[] = ['history.edn', 'history.txt', 'test.jepsen', 'jepsen.log'].flatMap(
  (name) => [name, `${name}.gz`],
);

/** Jepsen names the folder of a run after its start time. */
const RUN_NAME = /^\d{8}T\d/;

/** The history file of a run that capcheck has saved, and the name of its folder: `seed-3`, or `seed-3.2` for a repeat. */
export const SAVED_HISTORY = 'history.jsonl';
export const SAVED_RUN_NAME: RegExp = /^seed-\d+(\.\d+)?$/;

const ETCD_CLIENT = /^client-\d+$/;
const ETCD_FILE = 'operations.json';

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

/**
 * Resolves a user-supplied path to the history to read. A Jepsen or capcheck run folder resolves to its history file,
 * and a folder of Jepsen runs to the latest run. One client of an etcd robustness report resolves to the whole report,
 * since that client read what the others wrote. Any other path is returned unchanged.
 */
export function resolveHistoryPath(path: string): string {
  const client = basename(path) === ETCD_FILE ? dirname(path) : path;
  if (ETCD_CLIENT.test(basename(client)) && existsSync(path) && isEtcdReport(dirname(client))) return dirname(client);
  if (!isFolder(path)) return path;
  const file = [...JEPSEN_FILES, SAVED_HISTORY, `${SAVED_HISTORY}.gz`]
    .map((name) => join(path, name))
    .find((one) => existsSync(one) && statSync(one).size > 0);
  if (file !== undefined) return file;
  const runs = readdirSync(path).filter((name) => name === 'latest' || RUN_NAME.test(name));
  const latest = runs.sort().at(-1);
  return latest === undefined ? path : resolveHistoryPath(join(path, latest));
}

/**
 * Lists the folders of all saved runs under a path such as `reports` or `reports/runs/TEST`. Each has a different seed,
 * so checking only the latest run could miss a failure.
 */
export function savedRunsIn(path: string): readonly string[] {
  if (!isFolder(path)) return [];
  return readdirSync(path).flatMap((name) => {
    const child = join(path, name);
    if (SAVED_RUN_NAME.test(name)) return [child];
    return name === 'runs' || basename(path) === 'runs' ? savedRunsIn(child) : [];
  });
}

/** The files that make up an etcd robustness report's history. Empty for any other path. */
export function etcdReportFiles(path: string): readonly string[] {
  if (!isFolder(path)) return [];
  const clients = readdirSync(path).filter((name) => ETCD_CLIENT.test(name));
  const files = clients.sort().map((name) => join(path, name, ETCD_FILE));
  return files.filter((file) => existsSync(file));
}

export function isEtcdReport(path: string): boolean {
  return etcdReportFiles(path).length > 0;
}

/**
 * Maps an error's line number back to a file and line in an etcd robustness report, whose files are read as one
 * newline-joined text. Returns any other error unchanged.
 */
export function locateInReport(error: unknown, path: string): unknown {
  if (!(error instanceof HistoryError) || error.place.line === undefined) return error;
  let { line } = error.place;
  for (const file of etcdReportFiles(path)) {
    const lines = readFileSync(file, 'latin1').split('\n').length;
    if (line <= lines) return new HistoryError(error.problem, { ...error.place, file, line });
    line -= lines;
  }
  return error;
}
