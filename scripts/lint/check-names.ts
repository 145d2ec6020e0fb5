// Fails if two modules of src export the same name, so that a search for a name finds one meaning.
import { readFileSync } from 'node:fs';
import { STORE_NAMES } from '../../src/services/stores/catalogue.ts';
import { filesBelow } from '../../src/support/files-below.ts';

const DECLARATION = /^export (?:abstract |async )*(?:function\*?|class|const|let|interface|type) (\w+)/gm;
/** No other folder imports a model's names. The exports of a test file are the names of its variants. */
const SELF_CONTAINED = /^models\/(?!parts\/)[^/]+\/|\/tests\.ts$|^services\/init\/template\.ts$/;
/** Two public entries export each of these, and users import them by name. */
const PUBLISHED = new Set(['Attempt', 'Cluster', 'Role', 'mix', 'simulate']);

/** Stores implement the same things side by side, such as `connect` and `PORT`. */
function areInDifferentStores(files: readonly string[]): boolean {
  const stores = files.map((file) => STORE_NAMES.find((name) => file.startsWith(`services/stores/${name}/`)));
  return !stores.includes(undefined) && new Set(stores).size === files.length;
}

const exported = filesBelow('src')
  .filter((file) => /\.tsx?$/.test(file) && !SELF_CONTAINED.test(file))
  .flatMap((file) =>
    [...readFileSync(`src/${file}`, 'utf8').matchAll(DECLARATION)].map(([, name]) => ({ name: name!, file })),
  );

for (const [name, places] of Map.groupBy(exported, (one) => one.name)) {
  const files = [...new Set(places.map(({ file }) => file))];
  if (files.length === 1 || PUBLISHED.has(name) || areInDifferentStores(files)) continue;
  console.error(`${name} is exported by ${files.map((file) => `src/${file}`).join(' and ')}; rename one.`);
  process.exitCode = 1;
}
