import type * as Library from '@electric-sql/pglite';
import type { Extension } from '@electric-sql/pglite';
import { serialize } from 'pg-protocol';
import { EPOCH_MICROS } from '../../../simulation/clock.ts';
import { mix } from '../../../simulation/hash.ts';
import { MICROS_PER_MILLI } from '../../../support/units.ts';
import type { Machine } from '../../definition/nodes/node-implementation.ts';
import { type EmbeddedPackage, requireFrom } from '../simulated/engines.ts';
import { POSTGRES, type PostgresEngine, type Query } from './engine.ts';
import { SharedSession } from './shared-session.ts';
import { needsServer, refuseUnsupported } from './unsupported.ts';
import { rowsOf } from './wire.ts';

const PGLITE: EmbeddedPackage = {
  name: '@electric-sql/pglite',
  version: '0.6.4',
  help:
    'Install PostgreSQL (apt-get install postgresql gcc), or this substitute, which cannot test races between ' +
    'transactions:\n  npm install --save-dev --save-exact @electric-sql/pglite@0.6.4',
};

const COPY_FILE = '/tmp/copy-input';

/** The extensions that a schema may create, by the names of their modules and libraries. */
const EXTENSIONS = {
  btree_gist: 'btree_gist',
  citext: 'citext',
  hstore: 'hstore',
  pg_trgm: 'pg_trgm',
  pgcrypto: 'pgcrypto',
  uuid_ossp: 'uuid-ossp',
};

/** The part of an Emscripten module that has state: its linear memory and its in-memory file system. */
interface EmscriptenModule {
  readonly HEAPU8: Uint8Array;
  readonly FS: {
    readonly root: FileNode;
    nameTable: unknown[];
    streams: ({ readonly shared: object } | null | undefined)[];
    nextInode: number;
    unlink(path: string): void;
    createDevice(folder: string, name: string, readByte: () => number): void;
  };
}

interface FileNode {
  mtime: number;
  /** The bytes of a file, or the entries of a folder. */
  contents?: Uint8Array | Record<string, FileNode> | null;
}

/** Supplies PGlite with simulated time and randomness. No machine is attached until the first run. */
class Environment {
  /** Set once the snapshot is taken. A library that was loaded later would be corrupt after a reset. */
  isSealed = false;
  hasRefusedLibrary = false;
  #machine: Machine | undefined = undefined;
  #seed = 0;
  #draws = 0;

  readonly nowMillis = (): number => (this.#machine?.wallClockMicros() ?? EPOCH_MICROS) / MICROS_PER_MILLI;
  readonly randomByte = (): number => mix(this.#seed, ++this.#draws) & 255;

  boot(machine: Machine): void {
    this.#machine = machine;
    this.#seed = machine.host.randomBelow(2 ** 30);
    this.#draws = 0;
  }

  /** An extension that replaces the functions that the WebAssembly module imports for time and randomness. */
  extension(): Extension {
    const setup: Extension['setup'] = (
      pglite,
      options: { instantiateWasm(imports: Imports, done: unknown): unknown },
    ) => {
      const instantiateWasm = (imports: Imports, done: unknown): unknown => {
        this.#replace(imports.env, () => (pglite as Library.PGlite).Module.HEAPU8);
        return options.instantiateWasm(imports, done);
      };
      return Promise.resolve({ emscriptenOpts: { ...options, instantiateWasm } });
    };
    return { name: 'simulation', setup };
  }

  #replace(imports: Imports['env'], memory: () => Uint8Array): void {
    const loadLibrary = imports['_dlopen_js'];
    const replacements: Imports['env'] = {
      emscripten_date_now: this.nowMillis,
      emscripten_get_now: this.nowMillis,
      clock_time_get: (_clock, _precision, address) => {
        const nanos = BigInt(Math.round(this.nowMillis() * MICROS_PER_MILLI)) * 1000n;
        new DataView(memory().buffer).setBigInt64(address, nanos, true);
        return 0;
      },
      random_get: (address, length) => {
        memory().set(Array.from({ length }, this.randomByte), address);
        return 0;
      },
      // Statements take no time and never wait, so no timeout could expire.
      _setitimer_js: () => 0,
      _dlopen_js: (handle) => {
        this.hasRefusedLibrary ||= this.isSealed;
        return this.isSealed ? 0 : loadLibrary?.(handle);
      },
    };
    // Emscripten keeps the signature of each import as a property.
    for (const [name, replacement] of Object.entries(replacements))
      imports[name] = Object.assign((...args: number[]) => replacement(...args), imports[name]);
  }
}

interface Imports {
  readonly env: Record<string, (...args: number[]) => unknown>;
}

/** PostgreSQL compiled to WebAssembly, with one session that all connections share. */
export async function embeddedPostgres(
  directory: string,
  initialize: (query: Query) => void,
): Promise<PostgresEngine<() => void>> {
  const require = requireFrom(PGLITE, directory);
  const { PGlite } = require(PGLITE.name) as typeof Library;
  const environment = new Environment();
  const contrib = Object.keys(EXTENSIONS).map((name) => require(`${PGLITE.name}/contrib/${name}`) as object);
  const pglite = await PGlite.create({
    initDbStartParams: ['--wal-segsize=1', '--locale=C'],
    startParams: [...PGlite.defaultStartParams, '-c', 'shared_buffers=4MB', '-c', 'search_path="$user", public'],
    extensions: Object.assign({ simulation: environment.extension() }, ...contrib) as Library.Extensions,
  });
  const module = pglite.Module as unknown as EmscriptenModule;
  module.FS.unlink('/dev/urandom');
  module.FS.createDevice('/dev', 'urandom', environment.randomByte);

  // Runs a request synchronously. Uses the streaming API because `execProtocolRawSync` would parse and retain every
  // reply.
  const execute = (request: Buffer): Buffer => {
    const reply: Buffer[] = [];
    void pglite.execProtocolRawStream(request, {
      syncToFs: false,
      onRawData: (bytes) => reply.push(Buffer.from(bytes)),
    });
    if (environment.hasRefusedLibrary) throw needsServer('loading a library during a run');
    return Buffer.concat(reply);
  };
  const query: Query = (sql) => rowsOf(execute(serialize.query(sql)));
  const greeting = Buffer.from(pglite.execProtocolRawSync(serialize.startup({ user: POSTGRES })));
  for (const library of ['plpgsql', 'dict_snowball', ...Object.values(EXTENSIONS)]) query(`load '${library}'`);
  query('select setseed(0)');
  const schema: string[] = [];
  initialize((sql, copyInput) => {
    schema.push(sql);
    refuseUnsupported(sql, 'schema');
    if (copyInput === undefined) return query(sql);
    // PGlite cannot wait for input within a statement.
    pglite.Module.FS.writeFile(COPY_FILE, copyInput);
    const rows = query(sql.replace(/\bfrom\s+stdin\b/i, `from '${COPY_FILE}'`));
    module.FS.unlink(COPY_FILE);
    return rows;
  });
  environment.isSealed = true;
  const restoreInitial = takeSnapshot(module, 0);
  let hasHiddenRace = false;

  return {
    name: `PGlite ${PGLITE.version}`,
    keep: () => takeSnapshot(module, 1),
    reset(restore = restoreInitial) {
      environment.hasRefusedLibrary = false;
      restore();
    },
    start(machine) {
      environment.boot(machine);
      const seed = machine.host.randomBelow(2 ** 30) / 2 ** 30;
      return new SharedSession(execute, greeting, seed, schema, () => (hasHiddenRace = true));
    },
    takeHiddenRace() {
      const result = hasHiddenRace;
      hasHiddenRace = false;
      return result;
    },
  };
}

/**
 * Snapshots an idle module and returns a function that restores it. Restoring also resets transaction ids, object ids
 * and caches, which dropping the schema would not, so runs stay independent.
 * @param mark a small number unique to this snapshot. It becomes every file's modification time, so that restoring can
 *   skip unchanged files.
 */
function takeSnapshot(module: EmscriptenModule, mark: number): () => void {
  const { FS } = module;
  const memory = module.HEAPU8.slice();
  const nodes = nodesBelow(FS.root).map((node) => {
    node.mtime = mark;
    const { contents, ...fields } = node;
    return { node, fields, contents: copyOf(contents) };
  });
  const { nextInode } = FS;
  const nameTable = [...FS.nameTable];
  const streams = [...FS.streams];
  // Closing a file changes its stream, and reading it changes the shared part.
  const openFiles = streams
    .flatMap((stream) => (stream ? [stream, stream.shared] : []))
    .map((part) => ({ part, saved: { ...part } }));
  return () => {
    module.HEAPU8.set(memory);
    for (const { node, fields, contents } of nodes) {
      const isIntact = ArrayBuffer.isView(contents) && node.mtime === mark;
      Object.assign(node, fields, isIntact ? {} : { contents: copyOf(contents) });
    }
    Object.assign(FS, { nextInode, nameTable: [...nameTable], streams: [...streams] });
    for (const { part, saved } of openFiles) Object.assign(part, saved);
  };
}

function nodesBelow(node: FileNode): FileNode[] {
  const { contents } = node;
  return [node, ...(!contents || ArrayBuffer.isView(contents) ? [] : Object.values(contents).flatMap(nodesBelow))];
}

function copyOf(contents: FileNode['contents']): FileNode['contents'] {
  return ArrayBuffer.isView(contents) ? contents.slice() : contents && { ...contents };
}
