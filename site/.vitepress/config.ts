import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { deadLinksIn } from '../dead-links.ts';
import { consoleBlocks } from './console-blocks.ts';
import { sidebar } from './sidebar.ts';

export default defineConfig({
  title: 'capcheck',
  description: 'Jepsen-style correctness testing of distributed systems, in TypeScript',
  base: process.env['CAPCHECK_SITE_BASE'] ?? '/',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  srcDir: 'staged',
  outDir: 'dist',
  buildEnd({ outDir, site }) {
    const dead = deadLinksIn(outDir, site.base);
    if (dead.length > 0) throw new Error(`the site has dead links:\n${dead.join('\n')}`);
  },
  markdown: {
    // The same anchors as on a code host, where the pages are also read.
    anchor: { slugify: slug },
    // In plain Markdown, braces are text.
    attrs: { disable: true },
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-high-contrast' },
    codeTransformers: [
      consoleBlocks,
      {
        // Links to a line of a source file end in `#L12`, as on a code host.
        line(node, line) {
          if (this.options.meta?.__raw?.includes('line-anchors')) node.properties['id'] = `L${line}`;
        },
      },
    ],
    languageAlias: { edn: 'clojure' },
  },
  themeConfig: {
    nav: [
      { text: 'Contents', link: '/README' },
      { text: 'Guide', link: '/tutorials/getting-started', activeMatch: '^/(tutorials|how-to|explanation|internals)/' },
      { text: 'Case studies', link: '/systems/README', activeMatch: '^/systems/' },
      { text: 'Reference', link: '/reference/commands', activeMatch: '^/reference/' },
      { text: 'API', link: '/api/', activeMatch: '^/api/' },
      { text: 'Playground', link: '/playground' },
      { text: 'Changelog', link: '/project/CHANGELOG' },
    ],
    sidebar: sidebar(new URL('../staged/', import.meta.url)),
    outline: [2, 3],
    // A section need not have every word of a query, but ranks higher the more it has.
    search: {
      provider: 'local',
      options: {
        miniSearch: {
          searchOptions: {
            // "CAP" is not the start of "capcheck".
            prefix: (term) => term.toLowerCase() !== 'cap',
            // Tutorials come first, and the changelog and the source last. A page's title counts more than its sections.
            boostDocument: (id: string, _term, stored) => {
              const isTitle = (stored!['titles'] as readonly string[]).length === 0;
              return (id.includes('/tutorials/') ? 1.5 : id.includes('/project/') ? 0.5 : 1) * (isTitle ? 1.5 : 1);
            },
          },
        },
      },
    },
  },
});
