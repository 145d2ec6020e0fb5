import { databaseOf, hostOf } from '../environment/choose-stores.ts';
import { isLocated, PASSWORD } from '../environment/store-variables.ts';
import { DATA, fact, type Fact, guess, type Variables, variablesOf } from '../fact.ts';
import type { Folder } from '../folder.ts';
import {
  hasPackage,
  localizePython,
  PYTHON_CODE,
  pythonPackages,
  pythonPrerequisites,
  pythonProgram,
} from './python-environment.ts';
import { gunicornArgv, moduleOf, PYTHON_SERVER, targetOf, uvicornArgv } from './python-server.ts';
import type { Situation, Stack } from './stack.ts';

const SETTINGS = /^(?!.*test).*(settings|config)[\w/]*\.py$/;
const MODULE = /DJANGO_SETTINGS_MODULE["']?\]?\s*[,=]\s*["']?([\w.]+)/;
const OWN_SETTINGS = 'capcheck_settings';

export const DJANGO: Stack = {
  name: 'Django',
  marker: /(^|\/)manage\.py$/,
  code: PYTHON_CODE,
  hasServer: (app) => /django/i.test(app.read('manage.py')),
  packages: pythonPackages,
  database(app) {
    const engines = [...app.matches(SETTINGS, /["']ENGINE["']: *(?:["']([\w.]+)["'])?|\bdj_database_url\b|\benv\.db/)];
    const [name, ...others] = new Set(engines.map(({ groups }) => groups[0]));
    return name === undefined || others.length > 0 ? undefined : fact(name, engines[0]!.source);
  },
  isServer: (_, argv) => PYTHON_SERVER.test(argv.join(' ')),
  localize: localizePython,
  defaultPort: () => guess(8000, 'any port will do'),
  describe(situation) {
    const { app, health } = situation;
    const manage = [pythonProgram(app, 'python'), 'manage.py'];
    const ini = situation.server?.value.find((word) => word.endsWith('.ini')) ?? '.';
    const daemons = [...app.read(ini).matchAll(/^attach-daemon *= *(.*)/gm)].map(([, line]) => line);
    // Pages cannot be rendered without the manifest of the static files.
    const needsStatic = health === undefined && app.search(SETTINGS, /Manifest\w*Storage/) !== undefined;
    // Unlike the application's own pages, this one needs no data and no build of a front end.
    const admin = app.search(/urls\.py$/, /["']\^?([\w-]+)\/["'], admin\.site\.urls/);
    return {
      health: health ?? (admin && guess(`/${admin.value}/login/`, `${admin.source} has Django's admin site`)),
      server: findServer(situation),
      migrate: [guess([...manage, 'migrate'], 'as usual for Django')],
      ...overrideSettings(situation, findSettings(app, situation.env, ini), needsStatic),
      prerequisites: pythonPrerequisites(app, []),
      notes: daemons.length === 0 ? [] : [`The test omits the daemons of ${app.pathOf(ini)}: ${daemons.join('; ')}.`],
    };
  },
};

function findServer({ app, server, port }: Situation): Fact<readonly string[]> {
  const declared = server && targetOf(server.value);
  const source = `${server?.source}, in one process`;
  if (declared?.includes('asgi') && hasPackage(app, 'uvicorn')) return fact(uvicornArgv(app, declared, port), source);
  const wsgi = app.search(PYTHON_CODE, /^application *=.*get_wsgi_application/m);
  if (wsgi === undefined || !hasPackage(app, 'gunicorn'))
    return guess(
      [pythonProgram(app, 'python'), 'manage.py', 'runserver', `0.0.0.0:${port}`, '--noreload'],
      "Django's own server will do",
    );
  const target = `${moduleOf(wsgi.file)}:application`;
  const argv = gunicornArgv(app, target, port);
  return declared === target ? fact(argv, source) : guess(argv, `gunicorn can serve ${wsgi.source}`);
}

function findSettings(app: Folder, env: Variables, ini: string): Fact | undefined {
  const files = [ini, 'manage.py', ...app.find(/wsgi\.py$/)];
  const inFiles = files.map((file) => fact(MODULE.exec(app.read(file))?.[1] ?? '', app.pathOf(file)));
  const usual = app
    .find(/(^|\/)settings(\/(base|dev\w*|local))?\.py$/)
    .map((file) => guess(moduleOf(file), 'nothing names the module of the settings'));
  return [env['DJANGO_SETTINGS_MODULE'] ?? [], inFiles, usual].flat().find(({ value }) => value !== '');
}

/** Settings that no variable controls are changed by a module that imports the project's own. */
function overrideSettings(
  { app, env, stores }: Situation,
  settings: Fact | undefined,
  needsStatic: boolean,
): { env?: Variables; files?: Fact<Record<string, string>> } {
  if (settings === undefined) return {};
  const has = (pattern: RegExp): boolean => app.search(SETTINGS, pattern) !== undefined;
  const database = databaseOf(stores);
  const lines: string[] = [];
  if (!Object.keys(env).some((name) => name.includes('ALLOWED_HOST')) || has(/ALLOWED_HOSTS = \[\s*(["'][^*]|\])/))
    lines.push('ALLOWED_HOSTS = ["*"]');
  if (has(/SECURE_SSL_REDIRECT = True/)) lines.push('SECURE_SSL_REDIRECT = False');
  if (needsStatic) {
    const storage = '"django.contrib.staticfiles.storage.StaticFilesStorage"';
    lines.push(
      has(/^\s*STORAGES\b/m)
        ? `globals().get("STORAGES", {})["staticfiles"] = {"BACKEND": ${storage}}`
        : `STATICFILES_STORAGE = ${storage}`,
    );
  }
  if (database === undefined)
    lines.push('import os', 'DATABASES["default"]["NAME"] = os.environ["CAPCHECK_DATA"] + "/db.sqlite3"');
  const address: Record<string, string> = {};
  if (
    database?.value.user !== undefined &&
    (!isLocated(database, env) || has(/["']HOST["']: *["']|ssl_require=True|backends\.sqlite3["'],[^]*dj_database_url/))
  ) {
    const { port, user, database: name, scheme } = database.value;
    Object.assign(address, { DB_HOST: hostOf(database), DB_PORT: String(port) });
    lines.push(
      'import os',
      `DATABASES["default"].update(ENGINE="django.db.backends.${scheme}", NAME="${name}", USER="${user}", PASSWORD="${PASSWORD}")`,
      'DATABASES["default"].update(HOST=os.environ["DB_HOST"], PORT=os.environ["DB_PORT"])',
      'DATABASES["default"].get("OPTIONS", {}).pop("sslmode", None)',
    );
  }
  // With django-configurations, the settings are attributes of a class.
  if (lines.length === 0 || hasPackage(app, 'django[-_]configurations'))
    return { env: { DJANGO_SETTINGS_MODULE: settings } };
  const path = [DATA, env['PYTHONPATH']?.value ?? []].flat().join(':');
  return {
    env: variablesOf(
      { ...address, DJANGO_SETTINGS_MODULE: OWN_SETTINGS, PYTHONPATH: path },
      `${OWN_SETTINGS}.py below`,
    ),
    files: guess(
      { [`${OWN_SETTINGS}.py`]: [`from ${settings.value} import *`, ...lines].join('\n') },
      'no variable controls these settings',
    ),
  };
}
