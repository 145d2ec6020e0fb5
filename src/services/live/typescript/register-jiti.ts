// Preloaded into real processes whose TypeScript needs no compiler of the project. It replaces `jiti/register`, which
// would print a deprecation warning to the program's log.
import { registerHooks } from 'node:module';

const JITI = JSON.stringify(import.meta.resolve('jiti'));
/** Jiti's own cache is in a folder whose changes a run drops. Without a cache, each start would take seconds. */
const OPTIONS = JSON.stringify({ fsCache: new URL(import.meta.url).searchParams.get('cache') ?? false });

registerHooks({
  load(url, context, next) {
    if (!/^file:.*\.[cm]?tsx?$/.test(url) || !context.conditions.includes('import')) return next(url, context);
    // From here on, jiti loads the file and all that it imports.
    const source = `import { createJiti } from ${JITI};
      export default await createJiti(import.meta.filename, ${OPTIONS}).import(import.meta.filename);`;
    return { format: 'module', source, shortCircuit: true };
  },
});
