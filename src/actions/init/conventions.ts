// The documented commands of tools, for projects that declare none. Only the names of files select them.
import { hasOtherLanguage } from './application.ts';
import { fact, type Fact, guess, type Words } from './fact.ts';
import type { Folder } from './folder.ts';
import { readManifest } from './sources/package-json.ts';

type Commands = Readonly<Record<string, string>>;

const SERVERS: Commands = {
  'manage.py': 'python manage.py runserver 0.0.0.0:$PORT --noreload',
  'bin/rails': 'ruby bin/rails server --binding 0.0.0.0 --port $PORT',
  'server.js': 'node server.js',
  'server.mjs': 'node server.mjs',
};
const MIGRATIONS: Commands = {
  'manage.py': 'python manage.py migrate',
  'bin/rails': 'ruby bin/rails db:prepare',
  'alembic.ini': 'alembic upgrade head',
};
const MIGRATION_SCRIPTS = ['migrate', 'db:migrate', 'migration:run', 'migrate:deploy', 'migrate:latest', 'migrate:up'];

export function usualStarts(app: Folder): readonly Fact<Words>[] {
  return [...(hasOtherLanguage(app) ? [] : scriptsOf(app, ['start'])), ...commandsOf(app, SERVERS)];
}

export function usualMigration(app: Folder): Fact<Words> | undefined {
  return [...scriptsOf(app, MIGRATION_SCRIPTS), ...commandsOf(app, MIGRATIONS)][0];
}

function scriptsOf(app: Folder, names: Words): readonly Fact<Words>[] {
  const { scripts = {} } = readManifest(app);
  return names.filter((name) => name in scripts).map((name) => fact(['npm', 'run', name], app.pathOf('package.json')));
}

function commandsOf(app: Folder, commands: Commands): readonly Fact<Words>[] {
  return Object.entries(commands)
    .filter(([file]) => app.hasFile(file))
    .map(([file, line]) => guess(['sh', '-c', line], `the usual command for ${app.pathOf(file)}`));
}
