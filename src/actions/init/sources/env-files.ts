import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { parseEnv } from 'node:util';
import { isSecret, MADE_UP_SECRET } from '../environment/secret-variables.ts';
import { storeOfUrl } from '../environment/store-kinds.ts';
import { blank, fact, type Fact, guess, type Variables } from '../fact.ts';
import { type Folder, prefer } from '../folder.ts';
import { interpolate } from './interpolate.ts';

const TEMPLATE =
  /^(?=(.*[._-]|dot)?env([._-]|$))(.*[._-])?(example|sample|template|tpl|dist|defaults?)([._-](?!(md|[jt]s|py|json|ya?ml)$)\w+)*$/i;
/** The values that cannot be private, whatever the variable means. */
const PLAIN =
  /^(\d{0,4}|true|false|dev(elopment)?|local(host)?|prod(uction)?|debug|info|postgres(ql)?|mysql|sqlite3?|HS256)$/i;

/** The template of an environment file, such as `.env.example` for `.env`. */
function templateOf(folder: Folder, file: string): string | undefined {
  const { dir, base } = posix.parse(file);
  const names = folder.list(dir).filter((name) => TEMPLATE.test(name) && (base === '.env' || name.includes(base)));
  const name = prefer(
    names.toSorted((a, b) => a.length - b.length),
    (one) => /postgres|relational/.test(one),
  );
  return name && posix.join(dir, name);
}

/** The variables of an environment file. Their values come from its template, since the file itself may have secrets. */
export function readEnvFile(folder: Folder, file: string): Variables {
  const template = templateOf(folder, file);
  return { ...withoutSecrets(folder, file), ...(template !== undefined && parseFile(folder, template)) };
}

function parseFile(
  folder: Folder,
  file: string,
  conceal: (name: string, found: Fact) => Fact | undefined = (_, found) => found,
): Variables {
  // Node 20 takes comments with an equals sign for variables.
  const values = parseEnv(folder.read(file).replaceAll(/^\s*(#.*)?(\n|$(?![^]))/gm, ''));
  const resolve = (name: string, outer: readonly string[]): Fact | undefined => {
    if (values[name] === undefined || outer.includes(name)) return undefined;
    const value = interpolate(values[name], (other) => resolve(other, [...outer, name])?.value);
    return conceal(name, fact(value, folder.pathOf(file)));
  };
  const names = Object.keys(values).filter((name) => /^[\w.]+$/.test(name));
  return Object.fromEntries(names.flatMap((name) => [resolve(name, []) ?? []].flat().map((one) => [name, one])));
}

function withoutSecrets(folder: Folder, file: string): Variables {
  const isShared = folder.has(file) && isCommitted(folder.root, folder.pathOf(file));
  return parseFile(folder, file, (name, found) => {
    const { value, source } = found;
    const replaced = (text: string): Fact => guess(text, `in place of the private values of ${source}`);
    if (value === '') return found;
    if (storeOfUrl(value) !== undefined) return replaced(outlineOf(value));
    if (!isShared && value.startsWith('sqlite'))
      return replaced(`${value.split(':')[0]}${value.includes(':') ? ':///app.db' : ''}`);
    if (isSecret(name)) return replaced(MADE_UP_SECRET);
    if (PLAIN.test(value) || (isShared && !/(?<!file|sqlite):\/\/(?!localhost\b)|\w{20}/.test(value))) return found;
    return /(HOST|SERVER|ADDR|ADDRESS|UR[LI]|USER|USERNAME|NAME|DB|DATABASE)$/i.test(name)
      ? blank('', `${name}, whose value in ${source} may be private`)
      : undefined;
  });
}

/** Only the syntax of an address, which selects a driver. */
function outlineOf(address: string): string {
  const scheme = /^[\w+:]+:\/\//.exec(address)?.[0];
  if (scheme !== undefined) return `${scheme}localhost`;
  return address.includes('tcp(') ? 'root@tcp(localhost)/test?parseTime=true' : 'host=localhost dbname=app';
}

/** Searches the index, since git itself can run programs that the repository configures. */
function isCommitted(root: Folder, path: string): boolean {
  const entry = Buffer.from(`${String.fromCharCode(0, path.length)}${path}\0`);
  return root.hasFile('.git/index') && readFileSync(join(root.absolute, '.git/index')).includes(entry);
}
