import { POSTGRES, type Query } from './engine.ts';

const LISTEN = /(?:^|;)\s*(un)?listen\s+(?:"((?:[^"]|"")+)"|([\w$]+|\*))/gi;
/** Custom settings, such as `app.tenant`, are missing from `pg_settings`. */
const CUSTOM_SETTING = /\b(?:set\s+(?:session\s+)?"?|set_config\s*\(\s*')(\w+\.\w+)/gi;

/** The state that PostgreSQL keeps for a connection between transactions, where connections share one session. */
export class SessionState {
  readonly channels: Set<string> = new Set();
  /** SQL that gives a fresh session this connection's settings. */
  settings: string;
  readonly #customSettings = new Set<string>();
  #mayHaveNewSettings = false;
  /** The LISTEN and UNLISTEN statements of the current transaction that have not completed. */
  #listens: { readonly isListen: boolean; readonly channel: string }[] = [];

  /** @param parameters those of the startup message */
  constructor({ user, database: _, options = '', ...settings }: Readonly<Record<string, string>>) {
    const flags = [...options.matchAll(/(?:-c\s*|--)([\w.]+)=(\S+)/g)].map((match) => match.slice(1));
    this.settings = assignments([...Object.entries(settings), ...flags, ['role', user === POSTGRES ? 'none' : user]]);
  }

  onStatement(sql: string): void {
    this.#mayHaveNewSettings ||= /\bset_config\b/i.test(sql);
    for (const [, name = ''] of sql.matchAll(CUSTOM_SETTING)) this.#customSettings.add(name);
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

  /** Reads back the settings at the end of a transaction. */
  onIdle(query: Query): void {
    this.#listens = [];
    if (!this.#mayHaveNewSettings) return;
    this.#mayHaveNewSettings = false;
    const others = [...this.#customSettings, 'role'].map(literal).join();
    this.settings = assignments([
      ...query("select name, setting from pg_settings where source = 'session' and name !~ '^transaction_'"),
      ...query(`select name, current_setting(name, true) from unnest(array[${others}]) name`),
    ]);
  }
}

function assignments(pairs: readonly (readonly (string | null | undefined)[])[]): string {
  return pairs
    .flatMap(([name, value]) =>
      name && value ? [`select set_config(${literal(name)}, ${literal(value)}, false);`] : [],
    )
    .join('');
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
