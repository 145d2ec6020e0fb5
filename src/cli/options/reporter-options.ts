import { lstatSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { ChosenReporter, ReporterName } from '../../report/reporters/run-reporters.ts';
import { UsageError } from '../../support/errors.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import type { Flags } from './table.ts';

const NAMES: readonly ReporterName[] = ['console', 'json', 'junit', 'github'];

/** Reporters that produce a document, and so cannot share standard output. */
const DOCUMENTS: readonly ReporterName[] = ['json', 'junit'];

/**
 * Also deletes the reporters' old files, so that CI can't publish stale results if this command ends early.
 *
 * @throws UnknownNameError for an unknown reporter, or UsageError if reporters can't share standard output or a file is
 *   not writable
 */
export function chooseReporters({ reporter = [], json, verbose }: Flags): readonly ChosenReporter[] {
  const chosen = [...reporter, ...(json === true ? ['json'] : [])].map(parseReporter);
  const shown = chosen.filter(({ file }) => file === undefined).map(({ name }) => name);
  const [document] = shown.filter((name) => DOCUMENTS.includes(name));
  if (document !== undefined && shown.length > 1)
    throw new UsageError(
      `${shown.join(' and ')} cannot share standard output; redirect one to a file, as in ${quotedFlag('--reporter', `${document}=${document}.out`)}.`,
    );
  for (const { file } of chosen) {
    if (file === undefined) continue;
    prepareDirectory(dirname(file), '--reporter');
    if (lstatSync(file, { throwIfNoEntry: false })?.isFile() === true) rmSync(file);
  }
  return (chosen.length === 0 ? [parseReporter('console')] : chosen).map((one) => ({
    ...one,
    isVerbose: verbose === true,
  }));
}

function parseReporter(given: string): Pick<ChosenReporter, 'name' | 'file'> {
  const [name = '', ...path] = given.split('=');
  const file = path.length === 0 ? undefined : path.join('=');
  if (file === '')
    throw new UsageError(`invalid --reporter "${given}": missing file name; omit the "=" to use standard output.`);
  return { name: parseName('reporter', name, NAMES), file };
}
