import { posix } from 'node:path';
import { parse } from 'yaml';
import { databaseOf, type Store } from '../environment/choose-stores.ts';
import { placeholderFor } from '../environment/placeholders.ts';
import { MARIADB, storeNamed } from '../environment/store-kinds.ts';
import { REDIRECTED, urlOf } from '../environment/store-variables.ts';
import { DATA, fact, type Fact, guess, type Variables, variablesOf, type Words } from '../fact.ts';
import type { Folder } from '../folder.ts';
import type { Situation, Stack } from './stack.ts';

type Connection = Readonly<Record<string, unknown>>;

const DATABASE_FILE = 'config/database.yml';
const BUNDLE = ['bundle', 'exec'];

const gemsOf = (app: Folder): string => app.read('Gemfile.lock') || app.read('Gemfile').replaceAll(/#.*/g, '');
const hasGem = (app: Folder, name: string): boolean =>
  new RegExp(`^ {4}(${name}) \\(|gem ["'](${name})["']`, 'm').test(gemsOf(app));

/** Rails, and other applications of Rack. */
export const RAILS: Stack = {
  name: 'Ruby',
  marker: /(^|\/)config\.ru$/,
  code: /^(config\/(?!.*(test|deploy)).*\.(rb|yml)|[^/]*\.r[bu])$/,
  hasServer: () => true,
  packages: gemsOf,
  database(app, env) {
    const adapter = Object.values(connectionsOf(app, env))[0]?.['adapter'];
    if (typeof adapter !== 'string' || storeNamed(adapter)?.clients.test(gemsOf(app)) === false) return undefined;
    return fact(adapter, app.pathOf(databaseFileOf(app)));
  },
  isServer: (_, argv) => /\b(puma|unicorn|rackup|passenger|thin|falcon|rails s(erver)?)\b/.test(argv.join(' ')),
  localize,
  defaultPort: () => guess(3000, 'any port will do'),
  describe(situation) {
    const { app, env } = situation;
    const health = app.search(/^config\/routes\.rb$/, /get[ (]["']\/?([\w/-]+)["'].*rails\/health#show/);
    const { value: environment } = environmentOf(app, env);
    const { urls, extraStores } = connect(situation);
    const task = ['db/schema.rb', 'db/structure.sql'].some(app.has) ? 'db:schema:load' : 'db:migrate';
    const usual = {
      SECRET_KEY_BASE: placeholderFor('SECRET_KEY_BASE'),
      RAILS_LOG_TO_STDOUT: '1',
      WEB_CONCURRENCY: '0',
      DISABLE_SPRING: '1',
      ...(environment === 'development'
        ? { RAILS_DEVELOPMENT_HOSTS: 'api' }
        : { DISABLE_DATABASE_ENVIRONMENT_CHECK: '1' }),
    };
    const needsAssets =
      environment === 'production' &&
      (health ?? situation.health) === undefined &&
      hasGem(app, 'sprockets|propshaft') &&
      app.has('app/assets') &&
      !app.has('public/assets');
    return {
      server: findServer(situation),
      migrate: app.has('db')
        ? [guess(localize(app, [app.has('bin/rails') ? 'rails' : 'rake', task])!, 'as usual for Rails')]
        : [],
      env: { RAILS_ENV: environmentOf(app, env), ...variablesOf(usual, 'as usual for Rails', guess), ...urls },
      extraStores,
      health: health && fact(`/${health.value}`, health.source),
      prerequisites: [
        ...(databaseFileOf(app) === DATABASE_FILE ? [] : [`cp ${databaseFileOf(app)} ${DATABASE_FILE}`]),
        'bundle check || bundle install',
        ...(needsAssets ? ['RAILS_ENV=production SECRET_KEY_BASE=test bundle exec rails assets:precompile'] : []),
      ],
    };
  },
};

function localize(app: Folder, [program = '', ...args]: Words): Words | undefined {
  const name = posix.basename(program);
  if (!/^(rails|rake|ruby|sidekiq|good_job|jobs|delayed_job)$/.test(name)) return undefined;
  return app.hasFile(`bin/${name}`) ? ['ruby', `bin/${name}`, ...args] : [...BUNDLE, name, ...args];
}

/** Production needs the key of the credentials if the configuration reads them. */
function environmentOf(app: Folder, env: Variables): Fact {
  const lacksKey =
    !app.has('config/master.key') &&
    app.search(/^config\/environments\/production\.rb$/, /require_master_key = true|credentials\.\w+[.[!]/);
  if (lacksKey) return guess('development', 'production needs config/master.key');
  return env['RAILS_ENV']?.value ? env['RAILS_ENV'] : guess('production', 'as usual for Rails');
}

function findServer({ app, port }: Situation): Fact<Words> {
  if (!hasGem(app, 'puma') && hasGem(app, 'unicorn'))
    return guess([...BUNDLE, 'unicorn', '--listen', `0.0.0.0:${port}`], 'Unicorn is in the Gemfile');
  // Unlike `rails server`, Puma starts in spite of the pid file that a crash has left.
  const pidFile = /^\s*pidfile(?!.* if )/m.test(app.read('config/puma.rb')) ? ['--pidfile', `${DATA}/puma.pid`] : [];
  const argv = ['puma', '--bind', `tcp://0.0.0.0:${port}`, ...pidFile];
  return hasGem(app, 'puma')
    ? fact([...BUNDLE, ...argv], app.pathOf('Gemfile'))
    : guess(argv, 'Puma is installed, though the Gemfile lacks it');
}

function databaseFileOf(app: Folder): string {
  return app.has(DATABASE_FILE) ? DATABASE_FILE : (app.find(/^config\/database\b.*yml/)[0] ?? DATABASE_FILE);
}

/** The databases of the environment, by name. Embedded Ruby is left out. */
function connectionsOf(app: Folder, env: Variables): Readonly<Record<string, Connection>> {
  const read = (text: string): unknown =>
    parse(text.replaceAll(/<%[^]*?%>/g, ''), { merge: true, uniqueKeys: false, logLevel: 'silent' });
  const all = Object(app.parse(databaseFileOf(app), read)) as Record<string, Connection | null>;
  const section = all[environmentOf(app, env).value] ?? all['development'] ?? {};
  const isNested =
    Object.values(section).length > 0 &&
    Object.values(section).every((value) => typeof value === 'object' && value !== null);
  return isNested ? (section as Record<string, Connection>) : { primary: section };
}

/** A node has one database, so each further database of the application gets a node. */
function connect({ app, env, stores }: Situation): {
  readonly urls: Variables;
  readonly extraStores: readonly Store[];
} {
  const main = databaseOf(stores);
  const urls: Record<string, string> = {};
  const extraStores: Store[] = [];
  for (const [i, [name, { adapter, replica }]] of Object.entries(connectionsOf(app, env)).entries()) {
    const variable = name === 'primary' ? 'DATABASE_URL' : `${name.toUpperCase()}_DATABASE_URL`;
    if (main === undefined || (i > 0 && adapter === 'sqlite3')) {
      if (hasGem(app, 'sqlite3')) urls[variable] = `sqlite3:${DATA}/${name}.sqlite3`;
      continue;
    }
    const store =
      i === 0 || replica === true
        ? main
        : { ...fact(main.value, app.pathOf(DATABASE_FILE)), role: `${name.replaceAll('_', '-')}-db` };
    if (store !== main) extraStores.push(store);
    urls[variable] = urlOf(
      store,
      main.value === MARIADB ? `${hasGem(app, 'trilogy') ? 'trilogy' : 'mysql2'}://host` : '',
    );
  }
  return { urls: variablesOf(urls, REDIRECTED), extraStores };
}
