// Go's libraries for configuration derive the names of variables from a prefix and from keys, so the code lacks the names.
import { parseDocument } from 'yaml';
import type { Folder } from '../folder.ts';
import type { UsedVariable, UsedVariables } from '../sources/code-variables.ts';
import { flattenConfig } from '../sources/config-keys.ts';

const PREFIX =
  /(?:EnvPrefix\(|envconfig\.(?:Must)?Process\(|PrefixLookuper\(|\benv\.(?:New|Provider)\(|E(?:NV|nv)Prefix: *)"(\w+?)_?"/;
const CONFIG = /^(configs?\/[\w.-]+|config[\w.-]*)\.(ya?ml|json)$/;

export function goVariables(app: Folder, code: RegExp, found: UsedVariables): UsedVariables {
  const prefix = app.search(code, PREFIX)?.value ?? '';
  const variables = new Map<string, UsedVariable>(found);
  const add = (key: string, variable: UsedVariable): void => {
    const name = [prefix || [], key].flat().join('_').toUpperCase().replaceAll(/[.-]/g, '_');
    if (!variables.has(name)) variables.set(name, variable);
  };
  for (const [name, variable] of found) if (!name.startsWith(prefix.toUpperCase())) add(name, variable);
  if (app.search(code, /AutomaticEnv\(|\benv\.Provider\(/) === undefined) return variables;
  for (const file of app.find(CONFIG))
    for (const [key, fallback] of Object.entries(flattenConfig(parseDocument(app.read(file)).toJS())))
      add(key, { source: app.pathOf(file), fallback, isRequired: false });
  for (const {
    source,
    groups: [key = '', fallback],
  } of app.matches(code, /(?:SetDefault|viper\.Get\w*)\("([\w.-]+)"(?:, "?([^")]*))?/))
    add(key, { source, fallback, isRequired: false });
  return variables;
}
