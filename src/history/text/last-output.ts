const MAX_LAST_LINES = 20;

/** The end of an error message; empty without lines. */
export function formatLastOutput(lines: readonly string[]): string {
  return lines.length === 0 ? '' : [' Last output:', ...lines.slice(-MAX_LAST_LINES)].join('\n  ');
}

/** Keeps the last lines that each host has written, for error messages. */
export class LastOutput {
  readonly #lines = new Map<string, string[]>();

  add(node: string, line: string): void {
    this.#lines.set(node, [...(this.#lines.get(node) ?? []).slice(1 - MAX_LAST_LINES), line]);
  }

  /** As `formatLastOutput`. Lines of several hosts are labelled. */
  of(...nodes: readonly string[]): string {
    const label = (node: string, text: string): string => (nodes.length > 1 ? `${node} | ${text}` : text);
    const share = Math.ceil(MAX_LAST_LINES / nodes.length);
    return formatLastOutput(
      nodes.flatMap((node) => (this.#lines.get(node) ?? []).slice(-share).map((text) => label(node, text))),
    );
  }
}
