import { availableParallelism } from 'node:os';
import type { Command, Option } from 'commander';
import { buildProgram } from '../src/cli/program.ts';
import { processTerminal } from '../src/report/terminal.ts';
import { entryFile } from '../src/support/package-files.ts';
import { escaped, table } from './markdown.ts';

/** The help of every command as one Markdown page. */
export async function commandReference(): Promise<string> {
  const program = await buildProgram(undefined, processTerminal(), entryFile('models/index'), () => undefined);
  return [
    '# Commands',
    'This page is generated from `capcheck COMMAND --help`. See [command line](cli.md) for exit codes and JSON output.',
    ...program.commands.flatMap(section),
  ].join('\n\n');
}

function section(command: Command): string[] {
  const help = command.createHelp();
  // The default number of threads is that of the machine that prints the help.
  const describe = (option: Option): string => {
    const text = help.optionDescription(option);
    return option.long === '--workers'
      ? text.replace(`default: ${availableParallelism()})`, 'default: one per core)')
      : text;
  };
  const rows = [
    ...help.visibleArguments(command).map((each) => row(help.argumentTerm(each), help.argumentDescription(each))),
    ...command.options.filter(({ hidden }) => !hidden).map((each) => row(help.optionTerm(each), describe(each))),
  ];
  return [
    `## ${command.name()}`,
    shell(help.commandUsage(command)),
    escaped(command.description()),
    table(['argument or option', 'description'], rows),
    'Examples:',
    shell(examplesOf(command)),
  ];
}

/** Commander exposes the text after the options only by printing it. */
function examplesOf(command: Command): string {
  let text = '';
  command.configureOutput({ writeOut: (part) => void (text += part) }).outputHelp();
  const [, examples] = text.split('\nExamples:\n');
  if (examples === undefined) throw new Error(`the help of ${command.name()} has no examples`);
  return examples.replace(/^ +/gm, '').replace(/ {2,}/g, '$&# ').trim();
}

function row(term: string, description: string): string[] {
  return [`\`${term}\``, escaped(description)];
}

function shell(code: string): string {
  return `\`\`\`sh\n${code}\n\`\`\``;
}
