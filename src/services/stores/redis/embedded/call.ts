import type * as Library from 'js-redis-server/core';

/** One execution of a command. Texts have one character for each byte, so that binary data is unchanged. */
export interface CommandCall {
  readonly library: typeof Library;
  readonly context: Library.RedisExecutionContext;
  /** In lower case. */
  readonly name: string;
  readonly args: readonly string[];
  readonly nowMillis: number;
  /**
   * Runs js-redis-server's implementation of this command, by default with the original arguments. Unlike `run`, it can
   * block or run a script.
   */
  readonly proceed: (args?: readonly string[]) => Library.CommandExecutionResult;
  /** Executes any command as js-redis-server does, and throws its error. */
  readonly run: (name: string, ...args: readonly string[]) => Library.RedisValue;
  /** Ends the run, because the embedded engine lacks a feature. */
  readonly refuse: (feature: string) => never;
}

/**
 * Overrides, keyed by command name, that make js-redis-server behave like Redis. A thrown `RedisCommandError` becomes
 * the reply.
 */
export type Corrections = Readonly<
  Record<string, (call: CommandCall) => Library.RedisValue | Library.CommandExecutionResult>
>;

/** A hook around each command. The package does not export this type. */
export type Policy = ReturnType<typeof Library.createAuthPolicy>;

/** For commands that give the same reply for a missing key whatever the other arguments are, even invalid ones. */
export function ifKeyIsMissing(reply: Library.RedisValue): Corrections[string] {
  return ({ args: [key = ''], context, proceed }) =>
    context.db.getType(textAsBuffer(key)) === null ? reply : proceed();
}

export function textAsBuffer(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}

export function bulk(text: string): Library.RedisValue {
  return { kind: 'bulk-string', value: textAsBuffer(text) };
}

export function array(items: readonly Library.RedisValue[]): Library.RedisValue {
  return { kind: 'array', items: [...items] };
}

export function integer(value: number): Library.RedisValue {
  return { kind: 'integer', value };
}

/** The items of an array; none for a null. */
export function itemsOf(value: Library.RedisValue | undefined): readonly Library.RedisValue[] {
  return value !== undefined && 'items' in value ? value.items : [];
}

/** The text of a string or a number; undefined for a null. */
export function textOf(value: Library.RedisValue | undefined): string | undefined {
  if (value?.kind === 'bulk-string') return value.value?.toString('latin1');
  return value?.kind === 'integer' ? String(value.value) : undefined;
}

/** The position of a keyword in any case, at or after `from`; -1 if it is absent. */
export function indexOfKeyword(args: readonly string[], keyword: string, from = 0): number {
  return args.findIndex((word, i) => i >= from && word.toLowerCase() === keyword);
}
