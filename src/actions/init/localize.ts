// A declared command runs in a container, where its programs are on the path. The test runs it in the checkout.
import { posix } from 'node:path';
import { isSourceFile } from '../run/find-modules.ts';
import { PYTHON_MANIFESTS, readManifests } from './application.ts';
import type { Words } from './fact.ts';
import { type Folder, withDot } from './folder.ts';
import { readManifest } from './sources/package-json.ts';
import { UNKNOWN } from './sources/shell.ts';

const PYTHON = /^python[\d.]*$/;
const INTERPRETERS = ['node', 'ruby', 'php', 'java'];
/** An argument that is a path in the container, or the file of a program. */
const NEEDED_FILE = /^\/(?!dev\/|tmp\b).|^[\w./-]+\.(jar|py|rb|[cm]?[jt]s)$/;
/** Packages whose programs have other names. */
const PACKAGES: Readonly<Record<string, string>> = {
  nest: '@nestjs/cli',
  sequelize: 'sequelize-cli',
  'django-admin': 'django',
};

/** Undefined if the checkout lacks its program or one of its files, as for a binary that the Dockerfile compiles. */
export function localize(app: Folder, argv: Words): Words | undefined {
  const [program = '', ...args] = argv;
  const isMissing = (word: string): boolean =>
    NEEDED_FILE.test(word) &&
    (word.startsWith('/') || !app.has(word)) &&
    !isBuildOutput(app, word) &&
    !posix.normalize(word).startsWith('node_modules/');
  if (argv.some((word) => word.includes(UNKNOWN)) || args.some(isMissing)) return undefined;
  const start = localizeProgram(app, program);
  return start && [...start, ...args];
}

/** Whether the script `build` of package.json is likely to write a file. */
export function isBuildOutput(app: Folder, path: string): boolean {
  const [folder = ''] = posix.normalize(path).split('/');
  return ['dist', 'build', 'lib', '.output'].includes(folder) && readManifest(app).scripts?.['build'] !== undefined;
}

function localizeProgram(app: Folder, program: string): Words | undefined {
  const name = posix.basename(program);
  const installedIn = (...folders: Words): string | undefined =>
    folders
      .flatMap((folder) => app.upwards(`${folder}/${name}`))
      .filter(app.has)
      .map(withDot)[0];
  if (app.hasFile(program)) {
    if (program.endsWith('.py')) return [...localizeProgram(app, 'python3')!, program];
    return isSourceFile(program) ? ['node', program] : [withDot(program)];
  }
  if (INTERPRETERS.includes(name)) return [name];
  const installed = installedIn('.venv/bin', 'venv/bin', 'node_modules/.bin');
  if (installed !== undefined) return [installed];
  if (PYTHON.test(name)) return [name];

  const wanted = PACKAGES[name] ?? name;
  const isListedIn = (manifests: Words): boolean =>
    readManifests(app, manifests)
      .toLowerCase()
      .split(/[^\w-]+/)
      .includes(wanted);
  const { dependencies, devDependencies } = readManifest(app);
  if (wanted in { ...dependencies, ...devDependencies }) return [`./node_modules/.bin/${name}`];
  if (isListedIn(['Gemfile', 'Gemfile.lock'])) return ['bundle', 'exec', name];
  return isListedIn(PYTHON_MANIFESTS) || ['gunicorn', 'uvicorn'].includes(name) ? [name] : undefined;
}
