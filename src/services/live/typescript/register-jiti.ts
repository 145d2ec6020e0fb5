// Preloaded into real processes whose TypeScript needs no compiler of the project. It replaces `jiti/register`, which
// would print a deprecation warning to the program's log.
import { realpathSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { isModuleFile, isTypeScript } from '../../support/modules/project.ts';

const JITI = JSON.stringify(import.meta.resolve('jiti'));
/** Jiti's own cache is in a folder whose changes a run drops. Without a cache, each start would take seconds. */
const OPTIONS = JSON.stringify({ fsCache: new URL(import.meta.url).searchParams.get('cache') ?? false });

const moduleOf = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;

/** Whether Node itself can load a program, which is then run as it is. The simulation follows the same rule. */
async function runsWithoutCompiler(main: string): Promise<boolean> {
  if (!isTypeScript(main) || !isModuleFile(main)) return false;
  // Node links all modules before it runs the first, which ends the attempt. The query keeps this copy from becoming
  // the main module.
  const imports = [moduleOf('throw new Error("linked")'), `${pathToFileURL(main).href}?attempt`];
  const attempt = import(moduleOf(imports.map((url) => `import ${JSON.stringify(url)};`).join('')));
  return (await attempt.catch((error: Error) => error.message)) === 'linked';
}

function loadWithJiti(): void {
  registerHooks({
    load(url, context, next) {
      if (!/^file:.*\.[cm]?tsx?$/.test(url) || !context.conditions.includes('import')) return next(url, context);
      // From here on, jiti loads the file and all that it imports.
      const source = `import { createJiti } from ${JITI};
      export default await createJiti(import.meta.filename, ${OPTIONS}).import(import.meta.filename);`;
      return { format: 'module', source, shortCircuit: true };
    },
  });
}

if (!(await runsWithoutCompiler(realpathSync(process.argv[1]!)))) loadWithJiti();
