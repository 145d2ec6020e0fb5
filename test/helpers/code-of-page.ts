import { readFileSync } from 'node:fs';

/** The code of a page of the docs, up to some text. */
export function codeOf(page: string, end: string): string {
  const [text = ''] = readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8').split(end);
  return [...`${text}\`\`\``.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code).join('\n');
}
