import { parse as parseProperties } from 'dot-properties';
import { parseAllDocuments } from 'yaml';
import { type Texts, type Variables, variablesOf } from '../fact.ts';
import type { Folder } from '../folder.ts';
import { flattenConfig } from '../sources/config-keys.ts';

const FILE = /^src\/main\/resources\/(?:config\/)?application(?:-([\w-]+))?\.(properties|ya?ml)$/;

/** The properties of each profile. Those for all profiles have the empty name. Keys are in lower case, without hyphens. */
export function readProfiles(app: Folder): ReadonlyMap<string, Variables> {
  const profiles = new Map<string, Variables>();
  for (const file of app.find(FILE)) {
    const [, suffix = '', extension] = FILE.exec(file)!;
    const documents = app.parse(file, (text): readonly unknown[] =>
      extension === 'properties'
        ? text.split(/^#---$/m).map((part) => parseProperties(part))
        : // Maven replaces these tokens, which are not valid YAML.
          parseAllDocuments(text.replaceAll(/(?<=: )@[\w.-]+@/g, '"$&"')).map((document): unknown => document.toJS()),
    );
    for (const properties of documents.map(propertiesOf)) {
      const name = properties['spring.config.activate.onprofile'] ?? properties['spring.profiles'] ?? suffix;
      profiles.set(name, { ...profiles.get(name), ...variablesOf(properties, app.pathOf(file)) });
    }
  }
  return profiles;
}

function propertiesOf(document: unknown): Texts {
  return Object.fromEntries(
    Object.entries(flattenConfig(document)).map(([key, value]) => [key.replaceAll('-', ''), value]),
  );
}

/** Replaces each `${name:default}`. */
export function resolveProperty(text: string, known: Variables): string {
  return text.replaceAll(
    /\$\{([^:{}]+)(?::([^{}]*))?\}/g,
    (_, name: string, fallback: string | undefined) => known[name]?.value ?? fallback ?? '',
  );
}
