import type { Command } from 'commander';
import { moduleOf } from '../program/bin-test.ts';
import type { NamedProgram } from '../program/open-program.ts';
import { readOptions } from '../program/options.ts';
import { CaseError, type CaseFile, readCaseWith } from '../search/case-file.ts';
import { type Catalog, loadCatalog } from '../search/catalog.ts';
import { presentCommand } from '../text/present-command.ts';
import { UsageError } from './arguments.ts';
import { flagsText, parseTestFlags, readTestFlags, type TestFlags } from './maelstrom-options.ts';
import type { Terminal } from './terminal.ts';

/**
 * Loads the system of the program that a command names with `--bin`. Its test is defined by the flags of `maelstrom`, by
 * `--maelstrom`, or by the case file that is the command's argument.
 *
 * @param args the arguments after `--`
 * @throws UsageError if the test is not defined exactly once; ModuleError if the program cannot run
 */
export async function loadProgram(command: Command, args: readonly string[], terminal: Terminal): Promise<Catalog> {
  const { bin, maelstrom } = command.opts<{ readonly bin: string; readonly maelstrom?: string }>();
  const program = { path: bin, args };
  if (command.name() === 'maelstrom') return loadTest(program, readTestFlags(command));
  const [path] = command.args;
  const recorded = path === undefined ? undefined : readCaseWith('program', path);
  if (recorded === undefined) {
    if (maelstrom !== undefined) return loadTest(program, parseTestFlags(maelstrom));
    const problem = path === undefined ? '' : `${path} is not the case of a program, so `;
    throw new UsageError(
      `${problem}--bin requires the flags of the test, as in --maelstrom '-w broadcast --rate 100'.`,
    );
  }
  if (maelstrom !== undefined) throw new UsageError('a case file has the options of its test; remove --maelstrom.');
  const catalog = await loadTest(program, flagsOfCase(path!, recorded), recorded.plan.system);
  const { hash } = catalog.systems[0]!.program!;
  if (Object.values(recorded.engines ?? {}).some((engine) => !engine.endsWith(` ${hash}`)))
    terminal.err(`capcheck: ${bin} is not the build with which ${path} was recorded, so the run may differ.\n`);
  return catalog;
}

function flagsOfCase(path: string, { plan }: CaseFile): TestFlags {
  try {
    const options = readOptions(plan.program!, (option) => `"plan.program.${option}"`);
    return { options, text: flagsText(options) };
  } catch (error) {
    throw new CaseError(path, (error as Error).message);
  }
}

function loadTest(
  program: NamedProgram,
  { options, text }: TestFlags,
  name = `maelstrom-${options.workload}`,
): Promise<Catalog> {
  presentCommand.bin = { ...program, testFlags: text };
  return loadCatalog([moduleOf({ name, program, directory: process.cwd(), options })]);
}
