// Derives the environment of the test that `init` writes from the project's own `.env` files.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';

/** A store, as variables name it. */
export interface StoreAddress {
  readonly role: string;
  /** The first host of a cluster. Default: the role. */
  readonly host?: string;
  /** Set if it has only this database. */
  readonly database?: string;
  readonly port: number;
  /** The usual variable, and its value. */
  readonly url: readonly [name: string, value: string];
  /** Matches the names of the variables that may concern it. */
  readonly settings: RegExp;
}

/** Files that are meant to be published. The values of `.env` itself may be secrets, so only its names are used. */
const TEMPLATES = ['.env.example', '.env.sample', '.env.template', '.example.env', 'env.example', 'env-example'];

/** The values of the project's template, with its stores and its own port redirected to those of the test. */
export function composeEnvironment(
  folder: string,
  port: number,
  stores: readonly StoreAddress[],
): Readonly<Record<string, string>> {
  const read = (name: string | undefined): Record<string, string> =>
    name === undefined ? {} : (parseEnv(readFileSync(join(folder, name), 'utf8')) as Record<string, string>);
  const exists = (name: string): boolean => existsSync(join(folder, name));
  const { NODE_ENV: _, ...template } = read(TEMPLATES.find(exists));
  const names = Object.keys({ ...read(['.env'].find(exists)), ...template });
  const ports = names.filter((name) => /^(APP|SERVER|HTTP)_PORT$/.test(name));
  const namesOf = (store: StoreAddress): readonly string[] =>
    names.filter((name) => stores.find(({ settings }) => settings.test(name)) === store);
  const variables = stores.flatMap((store) => variablesFor(store, namesOf(store), template));
  return Object.fromEntries([
    ...Object.entries(template).filter(([, value]) => value !== ''),
    ...['PORT', ...ports].map((name) => [name, String(port)] as const),
    // A name such as DATABASE_URL can fit several stores. The first one gets it.
    ...variables.filter(([name], i) => variables.findIndex(([other]) => other === name) === i),
  ]);
}

/** Entries that point the service to a store: for the variables that it uses, or else the usual one. */
function variablesFor(
  { role, host = role, port, url, database }: StoreAddress,
  names: readonly string[],
  template: Readonly<Record<string, string>>,
): readonly (readonly [string, string])[] {
  const valueOf = (name: string): string => {
    if (name.endsWith('HOST')) return host;
    if (name.endsWith('PORT')) return String(port);
    return /^[\w.-]+:\d+$/.test(template[name] ?? '') ? `${host}:${port}` : url[1];
  };
  const used = names.filter((name) => /(HOST|PORT|URL|URI)$/.test(name));
  const entries = used.map((name) => [name, valueOf(name)] as const);
  if (database !== undefined)
    for (const name of names) if (/(^DB_NAME|DATABASE_NAME|_DATABASE|_DB)$/.test(name)) entries.push([name, database]);
  return used.some((name) => !name.endsWith('PORT')) ? entries : [...entries, url];
}
