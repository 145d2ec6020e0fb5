// Replaces the test's host names and ports with real addresses in a command line and its environment. See
// docs/reference/proxies.md for the supported forms. A host name is only ever replaced together with its port, because
// 127.0.0.1 with a default port could be the user's own store.
import { STORE_PORTS } from '../../support/store-variables.ts';
import { LOOPBACK } from './ports.ts';

/** The run's hosts and ports, from the point of view of one process. */
export interface AddressBook {
  /** The name of the process's own host. */
  readonly self: string;
  /** The ports that the test names for this host, and for no host of another role. */
  readonly ownPorts: readonly number[];
  /** Looks up another host by name, or returns undefined. `port` is set for a store. */
  find(name: string): { readonly port: number | undefined } | undefined;
  /** Returns the real port for another host's port. */
  remotePort(name: string, port: number): number;
  /** Returns the real port for one of this host's ports. Real ports are returned unchanged. */
  localPort(port: number): number;
  /** Called for a store URL that points outside the test. */
  onForeign?(address: string): void;
}

type Environment = Readonly<Record<string, string | undefined>>;

const DEFAULT_PORTS = new Map([...STORE_PORTS, ['http', 80], ['ws', 80], ['https', 443], ['wss', 443], ['amqp', 5672]]);
const LOCAL = /^(|\*|\+|0|0\.0\.0\.0|localhost|127\.0\.0\.1|::1?|\[::1?\])$/i;
/** A private-use character for joining arguments, so that they can be parsed as one command and then split again. */
const GAP = '\u{e000}';

const NAME = String.raw`(?:[\w.-]+|\[::1?\]|[*+])`;
const SPACE = String.raw`[\s${GAP}]`;
const END = String.raw`(?![\w.:@-])`;
const URL_OR_PAIR = new RegExp(
  [
    String.raw`(?<start>(?<scheme>[a-z]+)[\w+]*://(?:[^\s/${GAP}]*@)?)(?<list>${NAME}(?::\d+)?(?:,${NAME}(?::\d+)?)*)${END}`,
    String.raw`(?<=\btcp\()(?<bare>${NAME})(?=\))`,
    String.raw`(?:(?<![\w.:-])(?<name>${NAME})|(?<=^|=|${SPACE})):(?<port>[1-9]\d{1,4})${END}`,
  ].join('|'),
  'giu',
);
/** A flag with its value, or `key=value`, whose key may name a host or a port. */
const SETTING = new RegExp(
  String.raw`(?<![\w.-])(?<key>-[hp]|[\w.-]*(?:host|hostname|server|port))(?<joint>=["']?|(?<=(?<![\w.])-[\w.-]+)${SPACE}+)(?<value>${NAME}|::)${END}`,
  'giu',
);
/** Matches a word followed by a port, as in Django's `runserver 8000` or a start script's `nc -z db 5432`. */
const WORD_AND_PORT = new RegExp(String.raw`(?<=${SPACE})([\w.-]+)(${SPACE}+)(\d{2,5})${END}`, 'gu');
const BETWEEN_COMMANDS = /(&&|\||\n|[;&]\s(?![\w ]+=))/;
/** Prefixes of `port` settings that refer to the program's own port. */
const OWN_PORT = /^(d?server|app|web|api|listen|bind|flaskrun|uvicorn|puma|rails|\w*(http|httpserver))?$/;
/** A word that marks a `port` setting as the program's own, as in `SERVE_ADMIN_PORT`. */
const OWN_WORD = /(?<![a-z])(serve|listen|bind)(?![a-z])/i;

interface Setting {
  readonly key: string;
  value: string;
  /** For a host without a port: the real port to add. */
  addedPort?: number;
}

export function translateArguments(args: readonly string[], book: AddressBook): readonly string[] {
  return args.length === 0 ? [] : translateText(args.join(GAP), book).split(GAP);
}

export function translateEnvironment(env: Environment, book: AddressBook): Environment {
  const settings = Object.entries(env).flatMap(([key, value]): Setting[] =>
    value === undefined || key === 'HOSTNAME' ? [] : [{ key, value: translateText(value, book) }],
  );
  translateSettings(settings, book, /^PGHOST$/);
  const entries = settings.flatMap(({ key, value, addedPort }) => [
    [key, value] as const,
    ...(addedPort === undefined ? [] : [['PGPORT', String(addedPort)] as const]),
  ]);
  return { ...env, ...Object.fromEntries(entries) };
}

/** Translates only the URLs of stores. */
export function translateStoreUrls(env: Environment, book: AddressBook): Environment {
  const isStoreUrl = (value = ''): boolean => STORE_PORTS.has(/^([a-z]+):\/\//.exec(value)?.[1] ?? '');
  const urls = Object.entries(env).filter(([, value]) => isStoreUrl(value));
  return { ...env, ...translateEnvironment(Object.fromEntries(urls), book) };
}

function translateText(text: string, book: AddressBook): string {
  return translateAddresses(text, book)
    .split(BETWEEN_COMMANDS)
    .map((command) => translateCommand(command, book))
    .join('')
    .replaceAll(WORD_AND_PORT, (all, word: string, space: string, digits: string) => {
      const port = Number(digits);
      if (['runserver', 'http.server'].includes(word)) return word + space + book.localPort(port);
      return book.find(word)?.port === port ? LOOPBACK + space + book.remotePort(word, port) : all;
    });
}

function realPortOf(name: string, port: number | undefined, book: AddressBook): number | undefined {
  if (port === undefined || !(port > 0 && port < 2 ** 16)) return undefined;
  if (book.find(name) !== undefined) return book.remotePort(name, port);
  return LOCAL.test(name) || name === book.self ? book.localPort(port) : undefined;
}

function translateAddresses(text: string, book: AddressBook): string {
  const translate = (name: string, port: number | undefined): string | undefined => {
    const real = realPortOf(name, port, book);
    return real === undefined ? undefined : `${name && LOOPBACK}:${real}`;
  };
  const inUrl = (scheme: string, authority: string): string => {
    const [, name = '', port] = /^(.*?)(?::(\d+))?$/.exec(authority)!;
    // Leave a service's own public URL unchanged, because the service compares it with each request's Host header.
    if (scheme.startsWith('http') && (name === book.self || (port === undefined && LOCAL.test(name)))) return authority;
    const usual = DEFAULT_PORTS.get(scheme) ?? book.find(name)?.port;
    const real = translate(name, port === undefined ? usual : Number(port));
    const isOwn = book.find(name) !== undefined || name === book.self || real === authority;
    if (STORE_PORTS.has(scheme) && !isOwn && (real !== undefined || !name.startsWith('127.')))
      book.onForeign?.(`${scheme}://${authority}`);
    const isForeign = STORE_PORTS.has(scheme) && !name.startsWith('127.');
    return real ?? (isForeign ? authority.replace(name, `${name}.invalid`) : authority);
  };
  return text.replaceAll(URL_OR_PAIR, (all, ...rest: unknown[]) => {
    const { start, scheme = '', list = '', bare, name = '', port } = rest.at(-1) as Partial<Record<string, string>>;
    if (start !== undefined) return start + list.replaceAll(/[^,]+/g, (one) => inUrl(scheme.toLowerCase(), one));
    if (bare !== undefined) return translate(bare, STORE_PORTS.get('mysql')) ?? all;
    // Text like `0:30` is more likely to be a time than an address.
    return name === '0' && Number(port) < 80 ? all : (translate(name, Number(port)) ?? all);
  });
}

/** Translates the flags of one command, or the pairs of one connection string. */
function translateCommand(text: string, book: AddressBook): string {
  const settings = [...text.matchAll(SETTING)].map(([, key = '', , value = '']): Setting => ({ key, value }));
  translateSettings(settings, book, /^(-h|--host|host|server|PGHOST)$/i);
  return text.replaceAll(SETTING, (_, key: string, joint: string, name: string, at: number) => {
    const { value, addedPort } = settings.shift()!;
    const setting = key + joint + value;
    if (addedPort === undefined) return setting;
    const before = text[at - 1] ?? GAP;
    if (key.startsWith('-')) {
      const short = book.find(name)?.port === STORE_PORTS.get('mysql') ? '-P' : '-p';
      return [key === '-h' ? short : '--port', addedPort, setting].join(before === GAP ? GAP : ' ');
    }
    const delimiter = '?&'.includes(before) ? '&' : /[;:]/.test(before) || text.includes(`${name};`) ? ';' : ' ';
    return `${key === 'PGHOST' ? 'PGPORT' : 'port'}=${addedPort}${delimiter}${setting}`;
  });
}

/**
 * Translates host and port settings in place, pairing them by key prefix.
 *
 * @param hasStandardPort matches host keys that have a universally understood port key
 */
function translateSettings(settings: readonly Setting[], book: AddressBook, hasStandardPort: RegExp): void {
  const prefixOf = ({ key }: Setting, suffix: RegExp): string | undefined =>
    suffix.test(key) ? key.replace(suffix, '').replaceAll(/[_.-]/g, '').toLowerCase() : undefined;
  const HOST = /(^-h|host|hostname|server|addr|address)$/i;
  const PORT = /(^-p|port)$/i;
  const hosts = new Set(settings.filter(({ key }) => HOST.test(key)));
  for (const port of settings.filter(({ key, value }) => PORT.test(key) && /^\d{2,5}$/.test(value))) {
    const prefix = prefixOf(port, PORT)!;
    const host = [...hosts].find((one) => prefixOf(one, HOST) === prefix && areAlike(one, port));
    // `BANK_PORT` is the port of the host `bank`, even if this host has the same one.
    const isNamed = book.ownPorts.includes(Number(port.value)) && book.find(prefix) === undefined;
    const isOwn =
      host === undefined
        ? OWN_PORT.test(prefix) || OWN_WORD.test(port.key) || isNamed
        : port.key === 'PORT' && !book.find(host.value);
    if (host === undefined && !isOwn) continue;
    const real = realPortOf(isOwn ? '' : host!.value, Number(port.value), book);
    if (real === undefined) continue;
    port.value = String(real);
    if (host !== undefined && hosts.delete(host) && (!isOwn || LOCAL.test(host.value))) host.value = LOOPBACK;
  }
  for (const host of hosts) {
    const port = book.find(host.value)?.port;
    if (port === undefined || !hasStandardPort.test(host.key)) continue;
    host.addedPort = book.remotePort(host.value, port);
    host.value = LOOPBACK;
  }
}

/**
 * Whether two settings are both flags or both `key=value` pairs. This keeps a server's `--port` flag from being paired
 * with the `host=` in its connection string.
 */
function areAlike(a: Setting, b: Setting): boolean {
  return a.key.startsWith('-') === b.key.startsWith('-');
}
