import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { attempt } from './attempt.ts';
import { isReadableFile } from './probe-file.ts';

const ENV_FILE = /^\.env(?!.*\.(example|sample|template|dist)$)(\.|$)/;

/** The `.env` files of a folder, from which many programs take their settings. */
export function readEnvFiles(folder: string): readonly { readonly path: string; readonly env: NodeJS.Dict<string> }[] {
  const names = (attempt(() => readdirSync(folder)) ?? []).filter((name) => ENV_FILE.test(name));
  const paths = names.map((name) => join(folder, name)).filter(isReadableFile);
  return paths.map((path) => ({ path, env: parseEnv(readFileSync(path, 'utf8')) }));
}
