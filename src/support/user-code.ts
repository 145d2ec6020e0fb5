import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { assertionOptions } from './assertions.ts';
import { ModuleError } from './errors.ts';
import { createCachingJiti } from './jiti.ts';
import { entryFile, publicEntries } from './package-files.ts';
import { addUserFile } from './stack-frames.ts';
import { UnknownNameError } from './unknown-name-error.ts';

const IMPORT_OF_ASSERT = /from ['"](node:)?assert(\/strict)?['"]/;

/** The parts of Babel's path of an `import x from 'y'` that we use. */
interface DefaultImport {
  readonly node: { local: { readonly name: string } };
  readonly parent: { readonly source: { readonly value: string } };
  readonly parentPath: { insertAfter(statement: unknown): void };
  readonly scope: {
    generateUidIdentifier(): { readonly name: string };
    removeBinding(name: string): void;
    crawl(): void;
  };
}

/**
 * A Babel plugin. Once a CommonJS module is loaded, jiti returns its exports in place of its namespace, so a second
 * file's default import of it would be undefined.
 */
function defaultImportsOfCommonJs(babel: { template: { statement: { ast(code: string): unknown } } }): object {
  function ImportDefaultSpecifier({ node, parent, parentPath, scope }: DefaultImport): void {
    const { value } = parent.source;
    if (/^([./#]|node:|capcheck\b)/.test(value) && !value.endsWith('.cjs')) return;
    const { name } = node.local;
    scope.removeBinding(name);
    node.local = scope.generateUidIdentifier();
    const fallback = `require(${JSON.stringify(value)})`;
    parentPath.insertAfter(babel.template.statement.ast(`const ${name} = ${node.local.name} ?? ${fallback};`));
    scope.crawl();
  }
  return { visitor: { ImportDefaultSpecifier } };
}

/**
 * The exports of a JavaScript or TypeScript file.
 *
 * @param aliases files that replace entries of this package, by import specifier
 * @throws ModuleError if it is missing, or fails while it is loaded
 */
export async function importFile(
  path: string,
  aliases: Readonly<Record<string, string>> = {},
): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(path)) throw new ModuleError(`file not found: "${path}".`);
  addUserFile(resolve(path));
  // Lets the module import this package without installing it.
  const alias = Object.fromEntries(
    Object.entries(publicEntries()).map(([specifier, entry]) => [specifier, fileURLToPath(entryFile(entry))]),
  );
  try {
    const loader = createCachingJiti(import.meta.url, 'user file', {
      alias: { ...alias, ...aliases },
      interopDefault: false,
      ...assertionOptions(defaultImportsOfCommonJs),
    });
    const code = readFileSync(path, 'utf8');
    const imported = importedValues(code);
    if (imported.length > 0) requireExports(await loader.import('capcheck'), imported);
    if (!/\.m?js$/.test(path) || !IMPORT_OF_ASSERT.test(code)) return await loader.import(resolve(path));
    // Otherwise Node itself would load the file, and its assertions would not be seen.
    const options = { filename: resolve(path), async: true, forceTranspile: true };
    return (await loader.evalModule(code, options)) as Record<string, unknown>;
  } catch (error) {
    throw new ModuleError(`cannot load ${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** The names of the functions and namespaces that a module imports from `capcheck`. Types begin with a capital. */
function importedValues(code: string): readonly string[] {
  const lists = [...code.matchAll(/^import \{([\w\s,]*)\} from ['"]capcheck['"]/gm)];
  return lists.flatMap(([, list]) => list!.split(',').flatMap((item) => /^(?!type )[a-z]\w*/.exec(item.trim()) ?? []));
}

/** The loader makes a missing import undefined. A client function that calls it would only have an unknown outcome. */
function requireExports(entry: Readonly<Record<string, unknown>>, names: readonly string[]): void {
  const missing = names.find((name) => !(name in entry));
  if (missing === undefined) return;
  const known = Object.entries(entry).flatMap(([name, value]) =>
    typeof value === 'object' ? [name, ...Object.keys(value!).map((member) => `${name}.${member}`)] : [name],
  );
  throw new UnknownNameError('export of capcheck', missing, known);
}
