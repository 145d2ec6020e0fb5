import { readdirSync, readFileSync } from 'node:fs';
import type { DefaultTheme } from 'vitepress';

/** The folders of each sidebar, with the pages that come first. Other pages follow in alphabetical order. */
const SIDEBARS = [
  [
    {
      folder: 'tutorials',
      text: 'Tutorials',
      first: [
        'getting-started',
        'cap-costs',
        'atomicity',
        'services',
        'replicated-service',
        'any-language',
        'live-runs',
        'check-a-history',
      ],
    },
    {
      folder: 'how-to',
      text: 'How-to guides',
      first: ['recording', 'recorder', 'online', 'campaign', 'shrink'],
    },
    { folder: 'explanation', text: 'Explanation', first: ['simulation'] },
    { folder: 'internals', text: 'Internals', first: ['architecture'] },
  ],
  [
    {
      folder: 'reference',
      text: 'Reference',
      first: [
        'commands',
        'cli',
        'test-file',
        'api',
        'workloads',
        'nemesis',
        'verdicts',
        'glossary',
        'history-format',
        'histories',
      ],
    },
  ],
  [{ folder: 'api', text: 'Entry points', first: ['index', 'capcheck'] }],
  [{ folder: 'systems', text: 'Case studies', first: ['README'] }],
];

/** Lists every page in `pages` under its first heading. No section collapses: the theme's toggle is not accessible. */
export function sidebar(pages: URL): DefaultTheme.SidebarMulti {
  const itemOf = (folder: string, name: string): DefaultTheme.SidebarItem => ({
    text: /^# (.*)/m.exec(readFileSync(new URL(`${folder}/${name}.md`, pages), 'utf8'))?.[1] ?? name,
    link: `/${folder}/${name === 'index' ? '' : name}`,
  });
  const entries = SIDEBARS.flatMap((sections) => {
    const groups = sections.map(({ folder, text, first }) => {
      const names = readdirSync(new URL(folder, pages)).map((file) => file.replace(/\.md$/, ''));
      return { text, items: [...new Set([...first, ...names.toSorted()])].map((name) => itemOf(folder, name)) };
    });
    return sections.map(({ folder }) => [`/${folder}/`, groups]);
  });
  return Object.fromEntries(entries);
}
