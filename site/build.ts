// Builds the documentation site in site/dist: `npm run site`. A dead link fails the build.
// `npm --prefix site run preview` serves the result.
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'vitepress';
import { writeApiReference } from './api-reference.ts';
import { commandReference } from './command-reference.ts';
import { SITE, STAGED, stageDocs, writePage } from './stage.ts';

rmSync(STAGED, { recursive: true, force: true });
stageDocs();
cpSync(join(SITE, 'pages'), STAGED, { recursive: true });
writePage('reference/commands.md', await commandReference());
await writeApiReference(join(STAGED, 'api'));
await build(SITE);
