// A report folder may also hold the user's files. Where capcheck chooses a file's name, it replaces an existing file
// only if that begins like the file that it is about to write. Unlike a list of written files, this also works for
// folders that were copied, or written by an earlier version.
import { copyFileSync, readFileSync, statSync } from 'node:fs';
import { attempt } from './attempt.ts';
import { readStart } from './probe-file.ts';
import { writeAtomically, WriteError, writingTo } from './write-atomically.ts';

const HEAD_BYTES = 4096;

type FileKind = 'page' | 'results' | 'case' | 'history' | 'run' | 'log' | 'scenario' | 'shard' | 'journal';

const BEGINNINGS: Readonly<Record<FileKind, RegExp>> = {
  page: /^<!doctype html>\n<html lang="en">\n?<head>\n?<meta charset="utf-8"\/?>\n?<meta http-equiv="Content-Security-Policy" content="default-src 'none'; \w+-src 'sha256-/,
  results: /^\{"kind":"(result",.*"preset":|incomplete","reason":|overview","rows":)/,
  case: /"format":\s*"capcheck-case\//,
  history: /^\{"index":\d+,"time":/,
  run: /^\{"(isSimulated|digest|checkpoints|events|coverage|maxima|trace|output)":/,
  log: /^ *-?\d+\.\d{6} /,
  scenario: /^ *1\. +\d+\.\d+ s |^So \S+ is violated \(/m,
  shard: /^\{"format":"capcheck-shard\//,
  journal: /^\{"format":"capcheck-shrink-journal\//,
};

/** @throws WriteError if the path has a file that is neither empty nor one of ours */
export function refuseForeignFile(path: string, kind: FileKind): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() !== true || found.size === 0 || beginsLike(kind, path)) return;
  throw new WriteError(
    path,
    'it would replace a file that capcheck did not write. Move that file, or write to another folder with --out',
  );
}

/** Whether the path has one of our files. */
export function isOwnFile(path: string, kind: FileKind): boolean {
  return attempt(() => beginsLike(kind, path)) === true;
}

/**
 * Writes a file atomically, unless that would replace a file of the user.
 *
 * @throws WriteError
 */
export function writeOwnFile(path: string, kind: FileKind, text: string): void {
  refuseForeignFile(path, kind);
  writeAtomically(path, text);
}

/**
 * Copies a file that is about to be replaced although this release could not use it. Returns the path of the copy, which
 * is named after its contents, so that it replaces no other.
 *
 * @throws WriteError
 */
export function keepCopy(path: string): string {
  // Loaded here, since every command loads this file, and a short check would take a tenth longer.
  const { createHash } = process.getBuiltinModule('node:crypto');
  const copy = `${path}.${createHash('sha256').update(readFileSync(path)).digest('hex').slice(0, 8)}.bak`;
  writingTo(copy, () => copyFileSync(path, copy));
  return copy;
}

function beginsLike(kind: FileKind, path: string): boolean {
  return BEGINNINGS[kind].test(new TextDecoder().decode(readStart(path, HEAD_BYTES)));
}
