import type { MarkdownOptions } from 'vitepress';

type Transformer = NonNullable<MarkdownOptions['codeTransformers']>[number];
type Node = Parameters<NonNullable<Transformer['code']>>[0]['children'][number];

const PROMPT = '$ ';
/** VitePress's copy button skips elements of this class. */
const NOT_COPIED = 'vp-copy-ignore';

const text = (value: string): Node => ({ type: 'text', value });
const span = (name: string, ...children: Node[]): Node => ({
  type: 'element',
  tagName: 'span',
  properties: { class: name },
  children,
});

/** A row of a table has a gap between its columns. */
const TABLE_ROW = /\S {2,}\S/;

/** In a `console` block, the copy button takes only the commands, if there are prompts, and tables don't wrap. */
export const consoleBlocks: Transformer = {
  code(node) {
    if (this.options.lang !== 'console') return;
    const lines = this.source.split('\n');
    const hasPrompts = lines.some((line) => line.startsWith(PROMPT));
    let isContinued = false;
    node.children = lines.flatMap((line) => {
      const prompt = line.startsWith(PROMPT) ? PROMPT : '';
      if (prompt === '' && !isContinued)
        return span(`${hasPrompts ? NOT_COPIED : ''} ${TABLE_ROW.test(line) ? 'table-row' : ''}`, text(`${line}\n`));
      isContinued = line.endsWith('\\');
      return [span(NOT_COPIED, text(prompt)), span('command', text(`${line.slice(prompt.length)}\n`))];
    });
  },
};
