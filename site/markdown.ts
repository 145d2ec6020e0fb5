export function table(columns: readonly string[], rows: readonly (readonly string[])[]): string {
  return [columns, columns.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');
}

/** Plain text as Markdown. Code spans are kept, and options become code spans. */
export function escaped(text: string): string {
  return text.replace(/`[^`]*`|--[a-z][a-z-]*|[<*_]/g, (found) => {
    if (found.startsWith('`')) return found;
    return found.startsWith('--') ? `\`${found}\`` : `\\${found}`;
  });
}
