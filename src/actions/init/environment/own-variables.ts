// Adapts the variables that concern the application itself: where it listens, where it writes, and its secrets.
import { posix } from 'node:path';
import { DATA, fact, type Fact, guess, type Variables } from '../fact.ts';
import type { Folder } from '../folder.ts';
import type { Image } from '../sources/dockerfile.ts';
import { isOwnSecret, MADE_UP_SECRET } from './secret-variables.ts';
import { REDIRECTED } from './store-variables.ts';

const OWN =
  '^(?!.*(MAIL|SMTP|RPC|METRIC|PROXY|DB_|REDIS|LDAP))((APP|API|WEB|BACKEND|(\\w+_)?(HTTP|SERVER|LISTEN|BIND))_?)?';
export const OWN_PORT: RegExp = new RegExp(`${OWN}PORT$`);
export const OWN_ADDRESS: RegExp = new RegExp(`${OWN}(ADDR|ADDRESS|BIND|LISTEN|HOST)$`);

/** These configure a build, or the tools of an image. */
const OF_IMAGE =
  /^(PATH|HOME|USER|SHELL|TERM|LANG(UAGE)?|LC_\w+|P?[UG]ID|HOSTNAME|VIRTUAL_ENV|VENV\w*|PYTHON(?!PATH)\w+|(PIP|PIPENV|UV|POETRY|BUNDLE|GEM|NPM|PNPM|YARN|COMPOSE|DOCKER|DEBIAN|CGO|UWSGI|MALLOC|SUPERCRONIC)_\w+|LD_(PRELOAD|LIBRARY_PATH)|GO(OS|ARCH|PATH|PROXY|111MODULE)|JAVA_\w+|_JAVA_OPTIONS|NODE_OPTIONS|(NODE|RUBY|BUNDLER)_VERSION)$/;
const CONTAINER_PATH = /^\/(app|code|config|data|db|etc|home|mnt|opt|srv|storage|tmp|usr\/src|var)(\/|$)/;
const SQLITE_FILE = /^((?:[\w+:]*sqlite[\w+]*|file):\/{0,3}|)[^?:]*\.(?:db|sqlite3?)(\?.*)?$/;

export interface Surroundings {
  readonly app: Folder;
  readonly image: Image | undefined;
  readonly port: Fact<number>;
}

/** The declared variables as the test needs them. */
export function adaptVariables(env: Variables, surroundings: Surroundings): Variables {
  const kept = Object.entries(env).filter(
    ([name, { value }]) => !OF_IMAGE.test(name) && !value.startsWith('/run/secrets'),
  );
  return Object.fromEntries(
    kept.map(([name, declared]) => {
      const adapted = adapt(name, declared.value, surroundings);
      return [name, adapted === undefined || adapted.value === declared.value ? declared : adapted];
    }),
  );
}

function adapt(name: string, value: string, surroundings: Surroundings): Fact | undefined {
  const { port } = surroundings;
  if (OWN_PORT.test(name) && port.isBlank !== true)
    return fact(`${value.startsWith(':') ? ':' : ''}${port.value}`, REDIRECTED);
  if (OWN_ADDRESS.test(name)) {
    if (/^[\w.]*:\d+$/.test(value)) return fact(`0.0.0.0:${port.value}`, REDIRECTED);
    if (['localhost', '127.0.0.1'].includes(value)) return fact('0.0.0.0', REDIRECTED);
  }
  if (/^([A-Z]+_)?ALLOWED_HOSTS?$/.test(name)) return fact(value.startsWith('[') ? '["*"]' : '*', REDIRECTED);
  if (name.endsWith('SENTRY_DSN')) return guess('', 'the errors of a test are not to be reported');
  if (isOwnSecret(name) && (value === '' || value.startsWith('<')))
    return guess(MADE_UP_SECRET, 'the service needs these, and any value will do');
  return relocate(name, value, surroundings);
}

/** Moves a path of the container to the checkout or to the host's disk, and an SQLite database away from the user's own. */
function relocate(name: string, value: string, { app, image }: Surroundings): Fact | undefined {
  const onDisk = (path: string): Fact => guess(path, "these hold data, which belongs on the host's own disk");
  const [, scheme, query = ''] = SQLITE_FILE.exec(value) ?? [];
  if (scheme !== undefined && (scheme !== '' || /PATH|FILE|UR[LI]/.test(name) || value.includes('/')))
    return onDisk(
      `${scheme}${DATA}/${posix.basename(value.slice(scheme.length, value.length - query.length))}${query}`,
    );
  const workdir = image?.workdir ?? '/';
  const inCheckout = (path: string): string => (path.startsWith('/') ? posix.relative(workdir, path) || '.' : path);
  if (name === 'PYTHONPATH')
    return fact(
      value
        .split(':')
        .map(inCheckout)
        .filter((path) => path !== '' && app.has(path))
        .join(':') || '.',
      image?.source ?? REDIRECTED,
    );
  const isInside = workdir !== '/' && `${value}/`.startsWith(`${workdir}/`);
  if (/URL|PREFIX|ROUTE|CONTEXT|BASE_PATH/.test(name) || !(isInside || CONTAINER_PATH.test(value))) return undefined;
  if (isInside && app.has(inCheckout(value)) && !/DATA|DB/.test(name))
    return fact(inCheckout(value), `${image!.source}, with the paths of the checkout`);
  return onDisk(posix.extname(value) === '' ? DATA : `${DATA}/${posix.basename(value)}`);
}
