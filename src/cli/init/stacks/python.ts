import { posix } from 'node:path';
import { UsageError } from '../../../support/usage-error.ts';
import { storeOfUrl } from '../environment/store-kinds.ts';
import { fact, type Fact, guess, type Variables, type Words } from '../fact.ts';
import { best, type Folder } from '../folder.ts';
import {
  hasPackage,
  localizePython,
  PYTHON_CODE,
  pythonPackages,
  pythonPrerequisites,
  pythonProgram,
} from './python-environment.ts';
import { gunicornArgv, moduleOf, PYTHON_SERVER, rootOf, targetOf, uvicornArgv } from './python-server.ts';
import { flagValue, type Situation, type Stack } from './stack.ts';

const ASGI = /^(?:from|import) (fastapi|starlette|litestar|quart)\b/m;
const FRAMEWORK = /^(?:from|import) (fastapi|starlette|litestar|quart|flask|aiohttp|tornado|sanic|falcon|bottle)\b/m;
const INSTANCE =
  /^(\w+)(?:: *\w+)? *= *(?:\w+\.)?(?:FastAPI|Starlette|Litestar|Quart|\w*Flask|(?:create|get|make|init|build)_app\w*)\(/m;
const FACTORY = /^def ((?:create|get|make)_app(?:lication)?)\(/m;

/** FastAPI, Flask and their like. */
export const PYTHON: Stack = {
  name: 'Python',
  marker: /(^|\/)(pyproject\.toml|requirements(\/\w+)?\.txt|Pipfile|setup\.py)$/,
  code: PYTHON_CODE,
  hasServer: (app) =>
    app.search(PYTHON_CODE, FRAMEWORK) !== undefined &&
    !/^(?![^]*\[project\])[^]*\[tool\.uv\.workspace\]/.test(app.read('pyproject.toml')),
  packages: pythonPackages,
  isServer: (app, argv) =>
    PYTHON_SERVER.test(argv.join(' ')) ||
    (localizePython(app, argv) !== undefined && !/^(alembic|flask)|init|seed|create|ping|wait/.test(argv.join(' '))),
  localize: localizePython,
  defaultPort: () => guess(8000, 'any port will do'),
  describe(situation) {
    const { app, server, port, env, health, entry } = situation;
    const target = findTarget(situation);
    const isAsgi = app.search(PYTHON_CODE, ASGI) !== undefined;
    const common = { migrate: findMigration(app), health: findHealth(app, health) };
    // A script may do more than serve, such as create tables.
    const script =
      entry === undefined && server !== undefined && !PYTHON_SERVER.test(server.value.join(' ')) ? server : undefined;
    if (script !== undefined || target === undefined) {
      const start = script ?? fact([entry ?? ''], 'the command line');
      const argv = localizePython(app, start.value);
      if (argv === undefined)
        throw new UsageError('cannot find the Python application; name its file, as in: capcheck init app/main.py');
      return {
        ...common,
        server: fact(argv, start.source),
        env: {
          ...withDrivers(situation),
          PYTHONPATH: env['PYTHONPATH'] ?? guess('.', 'modules are imported from here'),
        },
        prerequisites: pythonPrerequisites(app, []),
      };
    }
    const flask = [pythonProgram(app, 'flask'), 'run', '--host', '0.0.0.0', '--port', String(port), '--no-reload'];
    const wsgi = hasPackage(app, 'gunicorn') ? gunicornArgv(app, target.value, port, server?.value) : flask;
    const roots = new Set([rootOf(app, target.value), ...(env['PYTHONPATH']?.value.split(':') ?? []), '.']);
    return {
      ...common,
      server: { ...target, value: isAsgi ? uvicornArgv(app, target.value, port) : wsgi },
      env: {
        ...withDrivers(situation),
        ...(!isAsgi && { FLASK_APP: env['FLASK_APP']?.value.startsWith('$') === false ? env['FLASK_APP'] : target }),
        ...(hasPackage(app, 'rq') && env['REDIS_URL'] && { RQ_REDIS_URL: env['REDIS_URL'] }),
        PYTHONPATH: guess([...roots].join(':'), 'modules are imported from here'),
      },
      prerequisites: pythonPrerequisites(
        app,
        isAsgi && !/fastapi\[(standard|all)/.test(pythonPackages(app)) ? ['uvicorn'] : [],
      ),
    };
  },
};

function findTarget({ app, server, entry }: Situation): Fact | undefined {
  const declared = server && targetOf(server.value);
  if (declared !== undefined && entry === undefined) return fact(declared, `${server!.source}, in one process`);
  const named = entry ?? flagValue(server?.value ?? [], '--app', 'run');
  const candidates = [INSTANCE, FACTORY].flatMap((pattern) =>
    [...app.matches(PYTHON_CODE, pattern)].map((match) => ({ ...match, call: pattern === FACTORY ? '()' : '' })),
  );
  const found = best(
    candidates.filter(({ file }) => entry === undefined || file === entry),
    ({ file, call, groups }) =>
      8 * Number(file === named) +
      2 * Number(/\b(main|app|[aw]sgi|server)\.py$/.test(file)) +
      Number(call === '') +
      Number(groups[0]!.startsWith('app')),
  );
  if (found === undefined) return undefined;
  // A folder is a package only if the code imports it as one.
  const top = found.file.split('/')[0]!;
  const isPackage =
    !found.file.includes('/') ||
    app.search(PYTHON_CODE, new RegExp(`^\\s*(from|import) ${top.replaceAll(/\W/g, '.')}\\b`, 'm')) !== undefined ||
    (top !== 'src' && /^from \./m.test(app.read(found.file))) ||
    found.file === `${top}/__init__.py`;
  const module = moduleOf(isPackage ? found.file : found.file.slice(top.length + 1));
  return guess(`${module}:${found.groups[0]}${found.call}`, `${found.source} has the application`);
}

function findMigration(app: Folder): readonly Fact<Words>[] | undefined {
  const step = (reason: string, program: string, ...args: Words): readonly Fact<Words>[] => [
    guess([pythonProgram(app, program), ...args], reason),
  ];
  const [file] = app.find(/(^|\/)alembic\.ini$/);
  if (file === undefined) {
    if (/^\[tool\.aerich\]/m.test(app.read('pyproject.toml')))
      return step('the project uses Aerich', 'aerich', 'upgrade');
    return app.search(PYTHON_CODE, /\bcreate_all\b/) && [];
  }
  const reason = `there is ${app.pathOf(file)}`;
  const folder = posix.dirname(file);
  if (app.read(`${folder}/env.py`).includes('current_app'))
    return step(reason, 'flask', 'db', 'upgrade', '--directory', folder);
  const scripts = /^script_location *= *([\w./-]+)$/m.exec(app.read(file))?.[1] ?? '.';
  if (folder === '.' || app.has(scripts))
    return step(reason, 'alembic', ...(folder === '.' ? [] : ['-c', file]), 'upgrade', 'head');
  return [
    guess(
      ['sh', '-c', 'cd "$0" && exec "$@"', folder, pythonProgram(app.at(folder), 'alembic'), 'upgrade', 'head'],
      reason,
    ),
  ];
}

/** The routers of FastAPI usually have a prefix, so its own document is a safer guess than one of their routes. */
function findHealth(app: Folder, found: Fact | undefined): Fact | undefined {
  if (
    found !== undefined &&
    (!found.isGuess || app.search(PYTHON_CODE, new RegExp(`@app\\.\\w+\\(\\s*["']${found.value}["']`)))
  )
    return found;
  if (app.search(PYTHON_CODE, ASGI)?.value !== 'fastapi') return found;
  const path = app.search(PYTHON_CODE, /\bdocs_url\b[^=\n]*= *(?:["'](\/[\w/-]*)["'])?/)?.value ?? '/docs';
  return path === '' ? found : guess(path, 'FastAPI serves its documentation here');
}

/** Without the name of a driver, SQLAlchemy takes psycopg2 or mysqlclient. */
function withDrivers({ app, env, declared }: Situation): Variables {
  const packages = pythonPackages(app);
  if (
    !/sqlalchemy|sqlmodel/i.test(packages) ||
    app.search(PYTHON_CODE, /replace\(\s*["']postgres(?!:\/\/["'],\s*["']postgresql:)|asyncpg\.create_pool/)
  )
    return {};
  const isAsync = app.search(PYTHON_CODE, /create_async_engine/) !== undefined;
  const drivers: Readonly<Record<string, Words>> = isAsync
    ? { postgresql: ['asyncpg', 'psycopg'], mysql: ['aiomysql', 'asyncmy'] }
    : { postgresql: /psycopg2/.test(packages) ? [] : ['psycopg', 'pg8000'], mysql: ['pymysql'] };
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, { value }]) => {
      const driver = drivers[/^(\w+):\/\//.exec(value)?.[1] ?? '']?.find((one) => hasPackage(app, one));
      return driver === undefined || storeOfUrl(declared[name]?.value ?? '')
        ? []
        : [[name, guess(value.replace(':', `+${driver}:`), `SQLAlchemy uses ${driver}`)] as const];
    }),
  );
}
