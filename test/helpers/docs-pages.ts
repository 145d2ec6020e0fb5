import { readdirSync } from 'node:fs';

/** Every Markdown page under `docs`, as a path from the root of the repository. */
export const DOCS_PAGES = readdirSync(new URL('../../docs', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name}`);
