// Builds the documentation site in site/dist: `npm run site`. A dead link or anchor fails the build.
// `npm --prefix site run preview` serves the result.
import { appendFileSync, cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'vitepress';
import { refreshBuild } from '../src/support/fresh-build.ts';
import { systems } from '../src/models/index.ts';
import { writeApiReference } from './api-reference.ts';
import { claimTables } from './claim-tables.ts';
import { commandReference } from './command-reference.ts';
import { bundlePlayground } from '../playground/bundle.ts';
import { SITE, STAGED, stageDocs, writePage } from './stage.ts';

rmSync(STAGED, { recursive: true, force: true });
stageDocs();
cpSync(join(SITE, 'pages'), STAGED, { recursive: true });
for (const system of systems.filter(({ runsByDefault }) => runsByDefault !== false))
  appendFileSync(join(STAGED, 'systems', `${system.name}.md`), `\n${claimTables(system)}\n`);
writePage('reference/commands.md', await commandReference());
await writeApiReference(join(STAGED, 'api'));
refreshBuild();
await bundlePlayground(join(STAGED, 'public/playground-app'));
await build(SITE);
