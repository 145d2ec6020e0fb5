// Follows a shell script without running it, to learn which commands it would run.
import { type Command, type CommandArgument, parse, type SyntaxNode, type WordPart } from 'unbash';
import type { Texts, Words } from '../fact.ts';
import { interpolate } from './interpolate.ts';

/** Stands for a text that only running the script would give. */
export const UNKNOWN = '\u{fffd}';

export interface ShellCommand {
  readonly argv: Words;
  /** The variables that the script has set for it. */
  readonly env: Texts;
  /** False under a condition whose result is unknown. */
  readonly isCertain: boolean;
}

/** Success, failure, or unknown. */
type Status = boolean | undefined;

const NO_EFFECT = /^(echo|printf|sleep|cd|pwd|ls|trap|wait|umask|ulimit|unset|break|continue|return)$/;

/** Splits a line at its spaces and removes its quotes, without any expansion. */
export function splitWords(line: string): Words {
  const { commands } = parse(line.replaceAll('\n', ' '));
  const [only] = parse(line).commands.length === 1 ? parse(line).commands : commands;
  if (commands.length !== 1 || only?.command.type !== 'Command' || only.command.prefix.length > 0)
    return ['sh', '-c', line];
  return [only.command.name!, ...only.command.args].map((word) => (word.type === 'Word' ? word.value : word.text));
}

export function commandsOf(script: string, args: Words, env: Texts): readonly ShellCommand[] {
  const shell = new Shell(args, env);
  shell.visit(parse(script), true);
  return shell.commands;
}

class Shell {
  readonly commands: ShellCommand[] = [];
  readonly #variables: Record<string, string>;
  readonly #exported = new Set<string>();
  readonly #functions = new Map<string, SyntaxNode>();
  #args: Words;
  #hasEnded = false;

  constructor(args: Words, env: Texts) {
    this.#args = args;
    this.#variables = { ...env };
  }

  visit(node: SyntaxNode | undefined, isCertain: boolean): Status {
    if (node === undefined || this.#hasEnded) return undefined;
    if (node.type === 'Command') return this.#run(node, isCertain);
    if (node.type === 'Statement' || node.type === 'Redirected') return this.visit(node.command, isCertain);
    if (node.type === 'Subshell' || node.type === 'BraceGroup') return this.visit(node.body, isCertain);
    if (node.type === 'TestCommand' || node.type === 'TestGroup') return this.visit(node.expression, isCertain);
    if (node.type === 'TestUnary') return evaluate([node.operator, this.#text(node.operand)]);
    if (node.type === 'TestBinary') return evaluate([this.#text(node.left), node.operator, this.#text(node.right)]);
    if (node.type === 'TestNot') return negate(this.visit(node.operand, isCertain));
    if (node.type === 'TestLogical') return this.#chain(node.operands, () => node.operator, isCertain);
    if (node.type === 'AndOr') return this.#chain(node.commands, (i) => node.operators[i], isCertain);
    if (node.type === 'Script' || node.type === 'CompoundList')
      return node.commands.map((one) => this.visit(one, isCertain)).at(-1);
    if (node.type === 'Function') this.#functions.set(node.name.value, node.body);
    else if (node.type === 'Pipeline') this.visit(node.commands[0], false);
    else if (node.type === 'While') this.visit(node.body, this.visit(node.clause, false) === true && isCertain);
    else if (node.type === 'Case') {
      const word = this.#text(node.word);
      const item = node.items.find(({ pattern }) => pattern.some(({ value }) => value === word || value === '*'));
      this.visit(item?.body, isCertain && !word.includes(UNKNOWN));
    } else if (node.type === 'If') {
      let isKnown = isCertain;
      for (const branch of [node, ...node.elif]) {
        const status = this.visit(branch.clause, false);
        isKnown &&= status !== undefined;
        if (status !== false) this.visit(branch.then, isKnown);
        if (status === true) return undefined;
      }
      this.visit(node.else, isKnown);
    }
    return undefined;
  }

  #chain(
    [first, ...others]: readonly SyntaxNode[],
    operatorAfter: (i: number) => string | undefined,
    isCertain: boolean,
  ): Status {
    let status = this.visit(first, isCertain);
    for (const [i, node] of others.entries()) {
      const deciding = operatorAfter(i) === '||';
      if (status === deciding) continue;
      const next = this.visit(node, isCertain && status !== undefined);
      status = status !== undefined || next === deciding ? next : undefined;
    }
    return status;
  }

  /** Outside a condition, a program is assumed to succeed. */
  #run({ name, args, prefix, redirects }: Command, isCertain: boolean): Status {
    const assigned: Record<string, string> = {};
    for (const one of [...prefix, ...args])
      if (one.type === 'Assignment') assigned[one.name] = one.value.type === 'Word' ? this.#text(one.value) : UNKNOWN;
    const argv = [name ?? [], ...args].flat().flatMap((word) => this.#words(word));
    const [program, ...rest] = argv;
    if (program === 'true' || program === ':') return true;
    if (program === '[' || program === 'test') return evaluate(rest.filter((word) => word !== ']'));
    if (program === undefined || /^(export|local|readonly|declare)$/.test(program)) {
      for (const [key, value] of Object.entries(assigned))
        if (isCertain) this.#variables[key] = value;
        else this.#variables[key] ??= UNKNOWN;
      if (program === 'export') for (const word of rest) this.#exported.add(word.split('=')[0]!);
    } else if (program === 'shift') this.#args = this.#args.slice(Number(isCertain));
    else if (program === 'set') this.#args = isCertain && rest[0] === '--' ? rest.slice(1) : this.#args;
    // A script that exits with an error misses a variable, which the test may yet provide.
    else if (program === 'exit') this.#hasEnded = isCertain && (rest[0] ?? '0') === '0';
    else if (this.#functions.has(program)) this.#call(program, rest, isCertain);
    else if (!NO_EFFECT.test(program)) {
      const exported = Object.entries(this.#variables).filter(([key]) => this.#exported.has(key));
      const hasInput = redirects.some(({ operator }) => operator.startsWith('<'));
      this.commands.push({
        argv,
        env: { ...Object.fromEntries(exported), ...assigned },
        isCertain: isCertain && !hasInput,
      });
      this.#hasEnded = isCertain && program === 'exec' && rest.length > 0;
    }
    return isCertain || undefined;
  }

  /** The function is hidden meanwhile, so that a recursion ends. */
  #call(name: string, args: Words, isCertain: boolean): void {
    const body = this.#functions.get(name)!;
    const outer = this.#args;
    this.#functions.delete(name);
    this.#args = args;
    this.visit(body, isCertain);
    this.#args = outer;
    this.#functions.set(name, body);
  }

  #words(word: CommandArgument): Words {
    if (word.type === 'Assignment') return [word.text];
    if (/^"?\$\{?[@*]\}?"?$/.test(word.text)) return this.#args;
    return /^\$[^"']*$/.test(word.text) ? (this.#text(word).match(/\S+/g) ?? []) : [this.#text(word)];
  }

  #text(part: WordPart | Extract<CommandArgument, { type: 'Word' }>): string {
    if ((part.type === 'Word' || part.type === 'DoubleQuoted') && part.parts !== undefined)
      return part.parts.map((one) => this.#text(one)).join('');
    if ('value' in part) return part.value;
    if (part.type !== 'SimpleExpansion' && part.type !== 'ParameterExpansion') return UNKNOWN;
    if (part.text === '$#') return String(this.#args.length);
    if (/^\$[@*]$/.test(part.text)) return this.#args.join(' ');
    const text = interpolate(
      part.text.replaceAll(/["']/g, ''),
      (name) => this.#variables[name] ?? this.#args[Number(name) - 1],
    );
    if (part.type === 'ParameterExpansion' && part.operation?.operator === ':=') this.#variables[part.parameter] = text;
    return text.startsWith('$') ? UNKNOWN : text;
  }
}

function negate(status: Status): Status {
  return status === undefined ? undefined : !status;
}

/** The result of `test`, if it compares known texts. */
function evaluate(words: Words): Status {
  const [first = '', second = '', third] = words;
  if (first === '!') return negate(evaluate(words.slice(1)));
  if (words.length > 3 || words.some((word) => word.includes(UNKNOWN) || word.includes('*'))) return undefined;
  if (first === '-z' || first === '-n') return (second === '') === (first === '-z');
  if (/^(==?|-eq)$/.test(second)) return first === third;
  if (/^(!=|-ne)$/.test(second)) return first !== third;
  return words.length <= 1 ? first !== '' : undefined;
}
