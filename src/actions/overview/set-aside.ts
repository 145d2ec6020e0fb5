// The files of a case are named after its seed and faults. After an edit, the same seed may fail for another reason,
// and its case would take the place of one that is still open.
import { existsSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { CaseEntry } from '../../report/html/report-view.ts';
import { caseName } from '../../report/reporters/text/reproduce.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { shrunkFile } from '../../search/shrink/shrink-case.ts';
import { attempt } from '../../support/attempt.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import { locateCase } from './failures.ts';

/** The contents of case files, by their absolute paths. */
export type EarlierCases = ReadonlyMap<string, string>;

/** Reads the cases that those of these failing runs will overwrite. */
export function readEarlierCases(directory: string | null, failing: readonly RunResult[]): EarlierCases {
  if (directory === null) return new Map();
  const wholes = failing.map((run) => resolve(directory, 'cases', caseName(run)));
  const paths = wholes.flatMap((whole) => [whole, shrunkFile(whole)]).filter((path) => existsSync(path));
  return new Map(paths.map((path) => [path, readFileSync(path, 'utf8')]));
}

const planIn = (text: string): unknown => attempt(() => (JSON.parse(text) as { plan: unknown }).plan);

/** Gives the files of `older` new names. Undefined if `newer`, which has taken their names, has the same plan. */
export function setAside(
  directory: string,
  older: CaseEntry,
  newer: CaseEntry,
  earlier: EarlierCases,
): CaseEntry | undefined {
  const path = locateCase(directory, older);
  const text = earlier.get(resolve(path));
  if (text === undefined || older.codeVersion === newer.codeVersion) return undefined;
  if (isDeepStrictEqual(planIn(text), planIn(readFileSync(newer.caseFile, 'utf8')))) return undefined;

  const renamed = (name: string): string => name.replace(/(\.shrunk)?\.(json|html)$/, `-${older.result.digest}$&`);
  writeAtomically(renamed(path), text);
  const page = join(directory, older.page);
  if (older.page.endsWith('.html') && existsSync(page)) {
    const commands = readFileSync(page, 'utf8').replaceAll(basename(path), renamed(basename(path)));
    writeAtomically(renamed(page), commands);
  }
  return { ...older, caseFile: renamed(path), page: renamed(older.page) };
}
