import { existsSync } from 'node:fs';
import { systemNamed } from '../../definition/systems/look-up.ts';
import { isPrice } from '../../report/html/report-view.ts';
import { exitCodeOf } from '../../report/terminal.ts';
import { readCaseFile, validateCase } from '../../search/cases/case-file.ts';
import type { OpenedCase } from '../../search/cases/recorded-case.ts';
import { fileBeside } from '../../search/cases/saved-run.ts';
import { UsageError } from '../../support/errors.ts';
import { shellWord } from '../../support/shell-words.ts';
import { changedVariables } from '../../support/variables.ts';
import type { CommandInput } from '../command.ts';
import { type OptionName, refuseFlags } from './table.ts';

/**
 * Reads a case file and loads the system under test, using the options saved in the file.
 *
 * @throws CaseError if the file is invalid; UsageError if `path` is a system name
 */
export async function openCase(
  { load, terminal }: Pick<CommandInput, 'load' | 'terminal'>,
  path: string,
): Promise<OpenedCase> {
  if (/^[\w-]+$/.test(path) && !existsSync(path) && (await load()).systems.some(({ name }) => name === path))
    throw new UsageError(
      `${path} is a system; expected a case file, which \`capcheck run ${shellWord(path)}\` writes for each failure.`,
    );
  const content = readCaseFile(path);
  // Compare environment variables after loading, since the test file may set some. Warn even if loading fails, since a
  // missing variable may be the cause.
  const catalogue = await load({ path, plan: content.plan, engines: content.engines }).finally(() => {
    const names = changedVariables(content.environment ?? {}).join(', ');
    if (names !== '')
      terminal.err(`capcheck: the test reads variables that have changed since ${path} was recorded: ${names}.\n`);
  });
  const recorded = validateCase(catalogue.systems, path, content);
  const system = systemNamed(catalogue.systems, recorded.plan.system);
  if (recorded.migrated !== undefined) terminal.err(`capcheck: ${path} was migrated. ${recorded.migrated}\n`);
  const { codeHash } = system;
  const hashes = Object.values(recorded.engines ?? {}).map((engine) => engine.split(' ').at(-1));
  if (codeHash !== undefined && hashes.length > 0 && hashes.join() !== codeHash)
    terminal.err(`capcheck: ${path} was recorded with a different build of the program, so the run may differ.\n`);
  if (recorded.isUnreplayable !== true) return { path, catalogue, system, recorded };
  terminal.err(`capcheck: ${fileBeside(path, 'history.jsonl')} is a real history, but cannot be replayed exactly.\n`);
  return { path, catalogue, system: { ...system, runner: { ...system.runner, replay: 'repeat' } }, recorded };
}

/** The exit code of `shrink` or `explain`. Finding a price again is no failure. */
export async function unlessPrice({ recorded }: OpenedCase, exiting: Promise<number>): Promise<number> {
  const code = await exiting;
  return code === exitCodeOf('violated') && isPrice(recorded.plan) ? 0 : code;
}

/** Stands in for `shrink` and `explain` if the runner has found the causes already. @throws UsageError for their flags */
export async function showWithoutSearch(opened: OpenedCase, { given, terminal }: CommandInput): Promise<number> {
  const others = (Object.keys(given) as OptionName[]).filter((name) => name !== 'module');
  refuseFlags(given, others, `does not apply to ${opened.system.name}, whose cases need no search`);
  return (await import('../../actions/cases/show-causes.ts')).showCauses(opened, terminal);
}
