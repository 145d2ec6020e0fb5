import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { copyOnlyCommands } from './console-blocks.ts';
import { sidebar } from './sidebar.ts';

export default defineConfig({
  title: 'capcheck',
  description: 'Jepsen-style correctness testing of distributed systems, in TypeScript',
  base: process.env['CAPCHECK_SITE_BASE'] ?? '/',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  srcDir: 'staged',
  outDir: 'dist',
  markdown: {
    // The same anchors as on a code host, where the pages are also read.
    anchor: { slugify: slug },
    // In plain Markdown, braces are text.
    attrs: { disable: true },
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-high-contrast' },
    codeTransformers: [
      copyOnlyCommands,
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
    search: { provider: 'local' },
  },
});
