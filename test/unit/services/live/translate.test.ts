import { expect, test } from 'vitest';
import { forgetForeignStores } from '../../../../src/services/support/store-variables.ts';
import {
  type AddressBook,
  translateArguments,
  translateEnvironment,
} from '../../../../src/services/live/proxies/translate.ts';

const HOSTS = new Map(
  Object.entries({ db: 5432, maria: 3306, redis: 6379, bank: undefined, 'api.stripe.com': undefined }),
);
/** Own ports move up by 10,000, and those of other hosts by 20,000. */
const BOOK: AddressBook = {
  self: 'api',
  ownPorts: [4433],
  find: (name) => (HOSTS.has(name) ? { port: HOSTS.get(name) } : undefined),
  remotePort: (_, port) => 20_000 + port,
  localPort: (port) => (port < 10_000 ? 10_000 + port : port),
};
const expand = (text: string): string => text.replaceAll('~', '127.0.0.1');

test.for([
  ['postgres://db:1234@db/db?sslmode=disable', 'postgres://db:1234@~:25432/db?sslmode=disable'],
  ['postgresql+psycopg://u@db:5432/x', 'postgresql+psycopg://u@~:25432/x'],
  ['jdbc:postgresql://db/x?user=a@b', 'jdbc:postgresql://~:25432/x?user=a@b'],
  ['mysql2://root@maria/test', 'mysql2://root@~:23306/test'],
  ['ecto://u@db/x', 'ecto://u@~:25432/x'],
  ['redis://:secret@redis/1', 'redis://:secret@~:26379/1'],
  ['https://api.stripe.com/v1', 'https://~:20443/v1'],
  ['http://bank:9000,http://bank', 'http://~:29000,http://~:20080'],
  ['{"cache":"redis:6379"}', '{"cache":"~:26379"}'],
  ['root:1234@tcp(maria:3306)/test', 'root:1234@tcp(~:23306)/test'],
  ['root@tcp(maria)/test', 'root@tcp(~:23306)/test'],
  ['host=db port=5432 dbname=db', 'host=~ port=25432 dbname=db'],
  ['user=u host=db', 'user=u port=25432 host=~'],
  ['mysql:host=maria;dbname=test', 'mysql:port=23306;host=~;dbname=test'],
  ['Host=db; Port=5432; User Id=u', 'Host=~; Port=25432; User Id=u'],
  ['postgres:///x?host=db', 'postgres:///x?port=25432&host=~'],
  ['http://+:5000', 'http://~:15000'],
  [':8080', ':18080'],
  ['postgres://localhost/development', 'postgres://~:15432/development'],
  ['postgres://u@staging.example.com:5432/x', 'postgres://u@staging.example.com.invalid:5432/x'],
  ...[
    'redis',
    'api,localhost',
    'http://api:8000',
    'https://example.com:8443',
    '12:30',
    '0:30',
    '{"a":80}',
    'my.db:5432',
  ].map((same) => [same, same]),
])('the value %s becomes %s', ([given, expected]) => {
  expect(translateEnvironment({ VALUE: given }, BOOK)).toEqual({ VALUE: expand(expected!) });
});

test.for([
  ['gunicorn --bind 0.0.0.0:8000 api:app', 'gunicorn --bind ~:18000 api:app'],
  ['uvicorn --host 0.0.0.0 --port 8000', 'uvicorn --host ~ --port 18000'],
  ['python manage.py runserver 8000', 'python manage.py runserver 18000'],
  ['puma -b tcp://[::]:3000 -t 16:16', 'puma -b tcp://~:13000 -t 16:16'],
  ['psql -h db -f x && exec rails s -p 3000', 'psql -p 25432 -h ~ -f x && exec rails s -p 13000'],
  ['mysql -h maria -P 3306 test', 'mysql -h ~ -P 23306 test'],
  [
    'java -Dserver.port=8080 --redis.host=redis --redis.port=6379',
    'java -Dserver.port=18080 --redis.host=~ --redis.port=26379',
  ],
  ['app -addr=:8080 --smtp-port 25 --export 100', 'app -addr=:18080 --smtp-port 25 --export 100'],
  ['nc -z db 5432 && PORT=3000 app', 'nc -z ~ 25432 && PORT=13000 app'],
])('the command %s becomes %s, as a list and in a shell', ([given = '', expected = '']) => {
  expect(translateArguments(given.split(' '), BOOK)).toEqual(expand(expected).split(' '));
  expect(translateArguments(['-c', given], BOOK)).toEqual(['-c', expand(expected)]);
});

test.for([
  [
    'DB_HOST=db DB_PORT=5432 DB_NAME=db PORT=8000 HOSTNAME=api',
    'DB_HOST=~ DB_PORT=25432 DB_NAME=db PORT=18000 HOSTNAME=api',
  ],
  ['PGHOST=db', 'PGHOST=~ PGPORT=25432'],
  ['DB_HOST=localhost DB_PORT=5432', 'DB_HOST=~ DB_PORT=15432'],
  [
    'SERVER_PORT=8080 SMTP_HOST=mail.example.com SMTP_PORT=25',
    'SERVER_PORT=18080 SMTP_HOST=mail.example.com SMTP_PORT=25',
  ],
  ['SERVE_ADMIN_PORT=4434 OBSERVER_PORT=4435', 'SERVE_ADMIN_PORT=14434 OBSERVER_PORT=4435'],
  ['PUBLIC_PORT=4433 BANK_PORT=4433 MAIL_PORT=25', 'PUBLIC_PORT=14433 BANK_PORT=4433 MAIL_PORT=25'],
  // With 127.0.0.1 and its default port, the program would reach the user's own server.
  ['DB_HOST=db', 'DB_HOST=db'],
])('the environment %s becomes %s', ([given = '', expected = '']) => {
  const parse = (text: string) => Object.fromEntries(new URLSearchParams(text.replaceAll(' ', '&')));
  expect(translateEnvironment(parse(given), BOOK)).toEqual(parse(expand(expected)));
});

test('variables that locate a store are not inherited', () => {
  const kept = { PATH: '/usr/lib/postgresql/bin', GEM_HOME: '/gems', XDG_CACHE_HOME: '/cache', RAILS_ENV: 'test' };
  const names = ['DATABASE_URL', 'PGHOST', 'PGSERVICE', 'REDIS_URL', 'MYSQL_TCP_PORT', 'SHOP_DB_HOST'];
  const env = { ...kept, ...Object.fromEntries(names.map((name) => [name, 'x'])), A: 'mysql2://x', B: 'dbname=x' };
  forgetForeignStores(env);
  expect(env).toEqual(kept);
});
