// Finds the folder of the service, and the packages that it declares.
import { posix, relative, resolve } from 'node:path';
import { UsageError } from '../../support/usage-error.ts';
import { type Folder, prefer } from './folder.ts';
import { readManifest } from './sources/package-json.ts';

export const PYTHON_MANIFESTS: readonly string[] = [
  'pyproject.toml',
  'requirements.txt',
  'requirements/base.txt',
  'requirements/production.txt',
  'Pipfile',
];
/** Without package.json, which services in all languages have for their front ends. */
const MANIFESTS = [
  ...PYTHON_MANIFESTS,
  'Gemfile',
  'go.mod',
  'pom.xml',
  'build.gradle',
  'build.gradle.kts',
  'Cargo.toml',
  'composer.json',
  'mix.exs',
];
const FRONT_END = /front|client|\b(ui|assets|website)\b/;
const MAX_DEPTH = 2;

export interface Application {
  readonly app: Folder;
  /** The main file from the root, if the user has named it. */
  readonly entry: string | undefined;
  /** The folders of further services. */
  readonly others: readonly string[];
}

/**
 * @param given the folder or the main file of the service
 * @throws UsageError if that does not exist
 */
export function findApplication(root: Folder, given: string | undefined): Application {
  const manifests = root.files.filter((file) => [...MANIFESTS, 'package.json'].includes(posix.basename(file)));
  const folders = [...new Set(manifests.map((file) => posix.dirname(file)))];
  if (given !== undefined) {
    if (!root.has(given)) throw new UsageError(`file not found: "${given}".`);
    const path = relative(root.absolute, resolve(root.absolute, given)).replaceAll('\\', '/') || '.';
    if (!root.hasFile(path)) return { app: root.at(path), entry: undefined, others: [] };
    return {
      app: root.at(folders.findLast((folder) => path.startsWith(`${folder}/`)) ?? '.'),
      entry: path,
      others: [],
    };
  }
  const has = (folder: string, names: readonly string[]): boolean =>
    names.some((name) => root.hasFile(`${folder}/${name}`));
  const isDeployed = (folder: string): boolean => has(folder, ['Dockerfile', 'Procfile']);
  const mayServe = (folder: string): boolean =>
    has(folder, [...MANIFESTS, 'server.js']) ||
    readManifest(root, posix.join(folder, 'package.json')).scripts?.['start'] !== undefined;
  const candidates = folders.filter((folder) => folder.split('/').length <= MAX_DEPTH && !FRONT_END.test(folder));
  const path = prefer(candidates, isDeployed, mayServe) ?? '.';
  return { app: root.at(path), entry: undefined, others: candidates.filter((one) => one !== path && isDeployed(one)) };
}

/** Whether the folder has the manifest of another language than JavaScript. */
export function hasOtherLanguage(app: Folder): boolean {
  return MANIFESTS.flatMap((name) => app.upwards(name)).some(app.hasFile);
}

/** The text of some manifests in the folder and above it, without comments. */
export function readManifests(app: Folder, names: readonly string[]): string {
  return names
    .flatMap((name) => app.upwards(name))
    .map(app.read)
    .join('\n')
    .replaceAll(/#.*|.*\/\/ indirect/g, '');
}

/** A text with the names of all dependencies. */
export function declaredPackages(app: Folder): string {
  return [readManifests(app, MANIFESTS), ...Object.keys(readManifest(app).dependencies ?? {})].join('\n');
}
