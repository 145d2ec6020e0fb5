import type { RecordedOptions } from '../definition/plan.ts';
import type { HasSource } from '../definition/systems/system.ts';
import { flagOf } from '../history/text/plain-text.ts';
import { quoted, shellWord } from '../support/shell-words.ts';

/** The command that replays, shrinks or explains a case. The case records the flags that change its test. */
export function caseCommand({ source }: HasSource, command: 'replay' | 'shrink' | 'explain', caseFile: string): string {
  return commandLine({ source: source && { ...source, options: {} } }, [command, shellWord(caseFile)]);
}

/** A command for the user to type, with the flags that name and change the code under test. */
export function commandLine({ source }: HasSource, parts: readonly string[]): string {
  const { module, otherModules = [], bin, options = {} } = source ?? {};
  const args = bin === undefined || bin.args.length === 0 ? [] : ['--', ...bin.args.map(quoted)];
  const modules = module ? [...otherModules, module].flatMap((file) => ['--module', shellWord(file)]) : [];
  const variables = (bin?.env ?? []).flatMap((word) => ['--env', quoted(word)]);
  const code = bin ? [...variables, '--bin', shellWord(bin.path), ...args] : modules;
  return ['npx capcheck', ...parts, ...flagWords(options).map(quoted), ...code].join(' ');
}

function flagWords(options: RecordedOptions): readonly string[] {
  return Object.entries(options).flatMap(([name, given]) =>
    given === true ? [flagOf(name)] : [given].flat().flatMap((one) => [flagOf(name), one]),
  );
}
