import { POSTGRES, type Query } from './engine.ts';
import { bodiesOf, needsServer } from './unsupported.ts';

const LISTEN = /(?:^|;)\s*(un)?listen\s+(?:"((?:[^"]|"")+)"|([\w$]+|\*))/gi;
const CUSTOM_SETTING = /\b(?:set\s+(?:(?:session|local)\s+)?|set_config\s*\(\s*'+)("?\w+(?:"?\."?\w+)+)/gi;
/** A read that can tell an empty custom setting from an undefined one. */
const CUSTOM_READ = /(?:(?<!\bnullif\s*\(\s*)\bcurrent_setting\s*\(\s*'|(?:^|;)\s*show\s+)("?\w+(?:\.\w+)+)/gi;
const SET_OF_UPDATE = /\bupdate\s+(?:[\w."]+\s+){0,3}?set\b/gi;

/**
 * Tracks how SQL uses settings. One instance covers the schema and all connections, because any connection can call a
 * function defined elsewhere.
 */
export class SettingUses {
  /** Custom settings, such as `app.tenant`, are missing from `pg_settings`. */
  readonly customNames: Set<string> = new Set();
  /** Whether any statement may change a setting, through a function or because it was prepared earlier. */
  hasIndirectChanges = false;

  add(sql: string): void {
    for (const name of namesIn(sql, CUSTOM_SETTING)) this.customNames.add(name);
    this.hasIndirectChanges ||=
      /\b(set_config|pg_settings)\b/i.test(sql) ||
      bodiesOf(sql).some(({ text }) => /\b(re)?set\b/i.test(text.replace(SET_OF_UPDATE, '')));
  }
}

/**
 * The per-connection state that PostgreSQL keeps between transactions. Tracked here because all connections share
 * PGlite's single session.
 */
export class SessionState {
  readonly channels: Set<string> = new Set();
  /** SQL that gives a fresh session this connection's settings. */
  settings: string;
  readonly #uses: SettingUses;
  /** The custom settings that this connection is known to have set. */
  readonly #defined: Set<string>;
  readonly #read = new Set<string>();
  #mayHaveNewSettings = false;
  /** The LISTEN and UNLISTEN statements of the current transaction that have not completed. */
  #listens: { readonly isListen: boolean; readonly channel: string }[] = [];

  /** @param parameters the startup message's parameters */
  constructor({ user, database: _, options = '', ...settings }: Readonly<Record<string, string>>, uses: SettingUses) {
    const flags = [...options.matchAll(/(?:-c\s*|--)([\w.]+)=(\S+)/g)].map((match) => match.slice(1));
    this.settings = assignments([...Object.entries(settings), ...flags, ['role', user === POSTGRES ? 'none' : user]]);
    this.#uses = uses;
    this.#defined = new Set(namesIn(this.settings, CUSTOM_SETTING));
  }

  onStatement(sql: string): void {
    this.#uses.add(sql);
    for (const name of namesIn(sql, CUSTOM_SETTING)) this.#defined.add(name);
    for (const name of namesIn(sql, CUSTOM_READ)) this.#read.add(name);
    for (const [, un, quoted, plain = ''] of sql.matchAll(LISTEN))
      this.#listens.push({ isListen: un === undefined, channel: quoted?.replaceAll('""', '"') ?? plain.toLowerCase() });
  }

  /** Takes the tag of a completed command. Returns false for a LISTEN or UNLISTEN whose channel is not known. */
  onComplete(tag: string): boolean {
    this.#mayHaveNewSettings ||= tag === 'SET' || tag === 'RESET';
    if (tag !== 'LISTEN' && tag !== 'UNLISTEN') return true;
    const statement = this.#listens.shift();
    if (statement === undefined) return false;
    if (statement.isListen) this.channels.add(statement.channel);
    else if (statement.channel === '*') this.channels.clear();
    else this.channels.delete(statement.channel);
    return true;
  }

  /**
   * Reads back the settings at the end of a transaction.
   *
   * @throws ServiceError if the connection has read a custom setting that exists only because another one has set it
   */
  onIdle(query: Query): void {
    this.#listens = [];
    const unknown = [...this.#read].filter((name) => !this.#defined.has(name));
    if (!this.#mayHaveNewSettings && !this.#uses.hasIndirectChanges && unknown.length === 0) return;
    this.#mayHaveNewSettings = false;
    const names = [...new Set([...this.#uses.customNames, ...this.#defined, ...unknown]), 'role'].map(literal).join();
    const others = query(`select name, current_setting(name, true) from unnest(array[${names}]) name`);
    for (const [name, value] of others) {
      if (name && value) this.#defined.add(name);
      // A session cannot forget a custom setting: RESET leaves it empty.
      if (name && value === '' && unknown.includes(name))
        throw needsServer(`reading ${name} without nullif(…, '') on a connection that has not set it`);
    }
    this.settings = assignments([
      ...query("select name, setting from pg_settings where source = 'session' and name !~ '^transaction_'"),
      ...others,
    ]);
  }
}

function namesIn(sql: string, pattern: RegExp): string[] {
  return [...sql.matchAll(pattern)].map(([, name = '']) => name.replaceAll('"', '').toLowerCase());
}

function assignments(pairs: readonly (readonly (string | null | undefined)[])[]): string {
  return pairs
    .flatMap(([name, value]) =>
      name && typeof value === 'string' ? [`select set_config(${literal(name)}, ${literal(value)}, false);`] : [],
    )
    .join('');
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
