import { MADE_UP_SECRET } from '../environment/secret-variables.ts';
import { fact, type Fact, guess, type Variables, type Words } from '../fact.ts';
import type { Folder } from '../folder.ts';

interface AppJson {
  readonly env?: Readonly<Record<string, string | { readonly generator?: string }>>;
}

/** The commands of a Procfile, by their process types. */
export function readProcfile(app: Folder): Readonly<Record<string, Fact<Words>>> {
  const file = app.upwards('Procfile').find(app.hasFile) ?? 'Procfile';
  const lines = [...app.read(file).matchAll(/^([\w-]+): *(.+)/gm)];
  return Object.fromEntries(
    lines.map(([, type = '', line = '']) => [type, fact(['sh', '-c', line], app.pathOf(file))]),
  );
}

/** The secrets that a platform would generate for those commands. */
export function readGeneratedSecrets(root: Folder): Variables {
  const { env = {} } = root.parse('app.json', (text) => JSON.parse(text || '{}') as AppJson | null) ?? {};
  const generated = Object.entries(env).filter(([, one]) => typeof one === 'object' && one.generator !== undefined);
  return Object.fromEntries(
    generated.map(([name]) => [name, guess(MADE_UP_SECRET, 'app.json asks for generated secrets')]),
  );
}
