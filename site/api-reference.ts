import { join } from 'node:path';
import { Application, type TypeDocOptions } from 'typedoc';
import type { PluginOptions } from 'typedoc-plugin-markdown';
import { publicEntries } from '../src/support/package-files.ts';
import { ROOT } from './stage.ts';

/** Writes one page for each entry point of the package, from its types and docstrings. */
export async function writeApiReference(out: string): Promise<void> {
  // TypeDoc documents a symbol in the first entry point that exports it, so the stable one comes first.
  const entries = Object.entries(publicEntries()).toSorted(
    ([a], [b]) => Number(b === 'capcheck') - Number(a === 'capcheck'),
  );
  const options: TypeDocOptions & PluginOptions = {
    name: 'API',
    plugin: ['typedoc-plugin-markdown'],
    entryPoints: entries.map(([, entry]) => join(ROOT, 'src', `${entry}.ts`)),
    tsconfig: join(ROOT, 'tsconfig.json'),
    out,
    // `npm run typecheck` does that.
    skipErrorChecking: true,
    readme: 'none',
    router: 'module',
    entryFileName: 'index',
    flattenOutputFiles: true,
    disableSources: true,
    excludeExternals: true,
    groupOrder: ['Functions', 'Classes', 'Variables', '*'],
    hideBreadcrumbs: true,
    hidePageHeader: true,
    // Names such as `host.timer` and `HostTimer` have the same slug, which TypeDoc and VitePress number differently.
    useHTMLAnchors: true,
    anchorPrefix: 'api-',
    sanitizeComments: true,
    parametersFormat: 'table',
    propertiesFormat: 'table',
    interfacePropertiesFormat: 'table',
    classPropertiesFormat: 'table',
    typeAliasPropertiesFormat: 'table',
    typeDeclarationFormat: 'table',
    tableColumnSettings: { hideInherited: true, hideModifiers: true, hideOverrides: true },
    logLevel: 'Error',
  };
  const app = await Application.bootstrapWithPlugins(options, []);
  const project = await app.convert();
  if (project === undefined) throw new Error('TypeDoc could not read the entry points');
  for (const [name, entry] of entries) {
    // TypeDoc names a module by its folder; users know it by its import specifier.
    const module = project.children?.find((child) => child.name === entry.replace(/\/index$/, ''));
    if (module === undefined) throw new Error(`TypeDoc found no module for ${name}`);
    module.name = name;
  }
  await app.generateOutputs(project);
  if (app.logger.hasErrors()) throw new Error('TypeDoc reported errors');
}
