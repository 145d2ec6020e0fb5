// Adapts the variables that concern the application itself: where it listens, where it writes, and its secrets.
import { posix } from 'node:path';
import { DATA, fact, type Fact, guess, type Variables } from '../fact.ts';
import type { Folder } from '../folder.ts';
import type { UsedVariable, UsedVariables } from '../sources/code-variables.ts';
import type { Image } from '../sources/dockerfile.ts';
import { isOwnSecret, isSecret, placeholderFor } from './placeholders.ts';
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
  readonly port: number;
}

/** The declared variables as the test needs them, and those that the code cannot do without. */
export function adaptVariables(env: Variables, used: UsedVariables, surroundings: Surroundings): Variables {
  const names = [...new Set([...Object.keys(env), ...used.keys()])].filter(
    (name) => !OF_IMAGE.test(name) && !env[name]?.value.startsWith('/run/secrets'),
  );
  return Object.fromEntries(
    names.flatMap((name) => {
      const adapted = adapt(name, env[name]?.value, used.get(name), surroundings);
      const variable = adapted === undefined || adapted.value === env[name]?.value ? env[name] : adapted;
      return variable === undefined ? [] : [[name, variable] as const];
    }),
  );
}

function adapt(
  name: string,
  declared: string | undefined,
  use: UsedVariable | undefined,
  surroundings: Surroundings,
): Fact | undefined {
  const { port } = surroundings;
  const value = declared || (use?.fallback ?? '');
  if (OWN_PORT.test(name)) return fact(`${value.startsWith(':') ? ':' : ''}${port}`, REDIRECTED);
  if (OWN_ADDRESS.test(name)) {
    if (/^[\w.]*:\d+$/.test(value) || (value === '' && /^(LISTEN|HTTP)_ADDR/.test(name)))
      return fact(`0.0.0.0:${port}`, REDIRECTED);
    if (/^(localhost|127\.0\.0\.1)$/.test(value)) return fact('0.0.0.0', REDIRECTED);
  }
  if (/^([A-Z]+_)?ALLOWED_HOSTS?$/.test(name))
    return fact(/^(\[|list)/i.test(value || (use?.type ?? '')) ? '["*"]' : '*', REDIRECTED);
  if (/(FORCE_(SSL|HTTPS)|SSL_REDIRECT)$/.test(name) && (value !== '' || name.includes('SECURE_')))
    return guess(name.includes('SECURE_') ? 'False' : 'false', 'the test has no TLS');
  if (/^(WEB_CONCURRENCY|(GUNICORN_|NUM_)?WORKERS)$/.test(name)) return guess('1', 'one process boots faster');
  if (name.endsWith('SENTRY_DSN') && declared !== undefined)
    return guess('', 'the errors of a test are not to be reported');
  const path = relocate(name, declared ?? (/^\/|sqlite.*:/.test(value) ? value : ''), surroundings);
  if (path !== undefined) return path;
  const isNeeded = isOwnSecret(name) || /^STRIPE_(SECRET_|API_)?KEY$/.test(name) || use?.isRequired === true;
  if (declared === '' && value !== '' && !isSecret(name)) return fact(value, use!.source);
  const isMissing = value === '' || declared === '' || /^<.*>$/.test(value);
  return isNeeded && isMissing
    ? guess(placeholderFor(name, use?.type), 'the service needs these, and any value will do')
    : undefined;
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
