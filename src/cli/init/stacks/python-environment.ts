// Finds the interpreter and the packages of a Python project.
import { posix } from 'node:path';
import { parse } from 'smol-toml';
import { findProgram } from '../../../support/machine.ts';
import type { Words } from '../fact.ts';
import { best, type Folder, withDot } from '../folder.ts';

interface Pyproject {
  readonly project?: { readonly dependencies?: Words; readonly scripts?: object };
  readonly tool?: { readonly poetry?: { readonly dependencies?: object; readonly scripts?: object } };
}

export const PYTHON_CODE: RegExp = /^(?!(.*\/)?(versions|scripts)\/|(.*\/)?(conftest|tests?(_\w+)?)\.py).*\.py$/;
const TOOLS = /^(gunicorn|uvicorn|hypercorn|daphne|flask|fastapi|alembic|aerich|celery|rq|dramatiq|arq|django-admin)$/;

const pyprojectsOf = (app: Folder): readonly Pyproject[] =>
  app.upwards('pyproject.toml').map((file) => app.parse(file, parse));

/** The virtual environment of the project, or else the active one, by its absolute path. */
function environmentOf(app: Folder): string | undefined {
  const own = ['.venv', 'venv', 'env']
    .flatMap((name) => app.upwards(name))
    .find((path) => app.has(`${path}/bin/python`));
  const active = posix.join(findProgram('python') ?? '/', '../..');
  return own ?? (['pyvenv.cfg', 'conda-meta'].some((name) => app.has(`${active}/${name}`)) ? active : undefined);
}

function requirementsOf(app: Folder): readonly string[] {
  const nested = app.upwards('requirements').flatMap((folder) => app.list(folder).map((name) => `${folder}/${name}`));
  return [...app.upwards('requirements.txt'), ...nested].filter((file) => file.endsWith('.txt') && app.hasFile(file));
}

/** The names of the installed packages, one on each line; without any, the declared ones. */
export function pythonPackages(app: Folder): string {
  const installed = installedPackages(app);
  if (installed.length > 0) return installed.join('\n');
  const listed = pyprojectsOf(app).flatMap(({ project, tool }) => [
    ...(project?.dependencies ?? []),
    ...Object.keys(tool?.poetry?.dependencies ?? {}),
  ]);
  const files = [...requirementsOf(app), ...['Pipfile', 'setup.py', 'setup.cfg'].flatMap((name) => app.upwards(name))];
  return [...listed, ...files.map(app.read)].join('\n').replaceAll(/#.*/g, '');
}

function installedPackages(app: Folder): readonly string[] {
  const environment = environmentOf(app);
  if (environment === undefined) return [];
  const names = app
    .list(`${environment}/lib`)
    .flatMap((version) => app.list(`${environment}/lib/${version}/site-packages`));
  return names.filter((name) => /^(?!pip-|setuptools-|wheel-).*-info$/.test(name));
}

export function hasPackage(app: Folder, name: string): boolean {
  return new RegExp(`^\\W*${name}(?![a-z_]|-[a-z])`, 'im').test(pythonPackages(app));
}

/** uv keeps the environment beside its lock file. */
function futureEnvironment(app: Folder): string {
  return posix.join(app.upwards('uv.lock').find(app.has) ?? 'uv.lock', '../.venv');
}

export function pythonProgram(app: Folder, name: string): string {
  const environment = environmentOf(app) ?? futureEnvironment(app);
  return environment.startsWith('/') ? name : withDot(`${environment}/bin/${name}`);
}

export function localizePython(app: Folder, [program = '', ...args]: Words): Words | undefined {
  const name = posix.basename(program);
  const python = pythonProgram(app, 'python');
  if (name.endsWith('.py')) return app.hasFile(program) ? [python, program, ...args] : undefined;
  if (/^python[\d.]*$/.test(name))
    return args.some((arg) => arg === '-m' || app.hasFile(arg)) ? [python, ...args] : undefined;
  const isOwn = pyprojectsOf(app).some(
    ({ project, tool }) => name in { ...project?.scripts, ...tool?.poetry?.scripts },
  );
  return isOwn || TOOLS.test(name) ? [pythonProgram(app, name), ...args] : undefined;
}

/** @param needed packages that the test uses, whether or not the project has them */
export function pythonPrerequisites(app: Folder, needed: Words): readonly string[] {
  const has = (file: string): boolean => app.upwards(file).some(app.has);
  const pip = has('uv.lock') ? 'uv pip' : pythonProgram(app, 'pip');
  const missing = needed.filter((name) => !hasPackage(app, name));
  const additions = missing.length > 0 ? [`${pip} install ${missing.join(' ')}`] : [];
  if (installedPackages(app).length > 0) return additions;
  if (has('uv.lock')) return ['uv sync --compile-bytecode', ...additions];
  const requirements = best(requirementsOf(app), (file) => Number(/requirements\.txt|local|dev/.test(file)));
  const create = environmentOf(app) === undefined ? ['python3 -m venv .venv'] : [];
  const tool = has('poetry.lock') ? 'poetry' : 'pipenv';
  if (requirements !== undefined) return [...create, `${pip} install -r ${requirements}`, ...additions];
  return [
    ...create,
    has('poetry.lock') || has('Pipfile') ? `VIRTUAL_ENV=$PWD/.venv ${tool} install` : `${pip} install -e .`,
    ...additions,
  ];
}
