import { readdirSync, readFileSync } from 'node:fs';
import type { DefaultTheme } from 'vitepress';

/** The folders of the site, each with the pages that come first. Other pages follow in alphabetical order. */
const SECTIONS = [
  { folder: 'tutorials', text: 'Tutorials', first: ['getting-started', 'services', 'cluster', 'check-a-history'] },
  { folder: 'how-to', text: 'How-to guides', first: ['recording', 'online', 'campaign', 'shrink', 'explain'] },
  { folder: 'reference', text: 'Reference', first: ['commands', 'cli', 'glossary', 'history-format', 'histories'] },
  { folder: 'api', text: 'API', first: ['index', 'capcheck'] },
  { folder: 'explanation', text: 'Explanation', first: ['simulation'] },
  { folder: 'systems', text: 'Case studies', first: ['README', 'spanner', 'dynamo'] },
  { folder: 'internals', text: 'Internals', first: [] },
];

/** Lists every page in `pages` under its first heading. */
export function sidebar(pages: URL): DefaultTheme.SidebarItem[] {
  return SECTIONS.map(({ folder, text, first }, index) => {
    const names = readdirSync(new URL(folder, pages)).map((file) => file.replace(/\.md$/, ''));
    const ordered = new Set([...first.filter((name) => names.includes(name)), ...names.toSorted()]);
    const items = [...ordered].map((name) => ({
      text: /^# (.*)/m.exec(readFileSync(new URL(`${folder}/${name}.md`, pages), 'utf8'))?.[1] ?? name,
      link: `/${folder}/${name === 'index' ? '' : name}`,
    }));
    return { text, items, collapsed: index > 1 };
  });
}
