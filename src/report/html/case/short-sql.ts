interface Statement {
  readonly text: string;
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/** Shortens SQL by removing ORM quotes around names, and table prefixes on columns if there is only one table. */
export function shortText({ text, reads, writes }: Statement): string {
  if (!/^(select|insert|update|delete|with) /i.test(text)) return text;
  const hasOneTable = new Set([...reads, ...writes]).size === 1 && !/ join |\(select /i.test(text);
  return text.replaceAll(/'[^']*'|["`](\w+)["`](\.?)/g, (literal, name?: string, dot?: string) =>
    name === undefined ? literal : dot && hasOneTable ? '' : name + dot,
  );
}
