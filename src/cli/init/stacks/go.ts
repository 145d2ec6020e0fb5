import { basename, posix } from 'node:path';
import { databaseOf } from '../environment/choose-stores.ts';
import { isLocated, urlOf } from '../environment/store-variables.ts';
import { fact, type Fact, guess, type Words } from '../fact.ts';
import { best, type Folder, withDot } from '../folder.ts';
import { findDockerfile } from '../sources/dockerfile.ts';
import { commandsOf } from '../sources/shell.ts';
import { goVariables } from './go-variables.ts';
import { flagValue, type Situation, type Stack } from './stack.ts';

const CODE = /(?<!_test|\.pb)\.go$/;
const MIGRATES_ITSELF =
  /\bAutoMigrate\(|\bgoose\.Up|\bmigrate\.(New|Exec)|^\/\/go:embed .*(sql|migrat)|\.Schema\.Create\(/m;

interface Program {
  /** The folder of its main package. */
  readonly folder: Fact;
  readonly tags: Words;
  /** The names under which declarations may start it. */
  readonly names: readonly string[];
  readonly binary: string;
}

export const GO: Stack = {
  name: 'Go',
  marker: /(^|\/)go\.mod$/,
  code: CODE,
  hasServer: (app) => mainFolders(app).length > 0,
  // Many modules mark all their dependencies as indirect, so the imports decide.
  packages: (app) =>
    [
      ...new Set([...app.matches(CODE, /^(?:import |\t)(?:\w+ )?"(\w+\.\w+[^"]*)"/m)].map(({ groups }) => groups[0])),
    ].join('\n'),
  variables: (app, found) => goVariables(app, CODE, found),
  isServer: (app, argv) => argumentsOf(programOf(app), argv) !== undefined,
  localize(app, argv) {
    const program = programOf(app);
    const args = argumentsOf(program, argv);
    return args && [program.binary, ...args];
  },
  defaultPort(app) {
    const port =
      app.search(CODE, /(?:(?:Listen\w*|Run|Start)\(|Addr: *)"[\w.]*:(\d{2,5})"|"(?:port|addr)", *"?:?(\d{4})\b/) ??
      app.search(/^(conf\w*\/)?[\w.-]*\.(ya?ml|toml|ini)$/, /port *[:=] *["']?:?([3489]\d[08]\d)\b(?<!3306)/i);
    return port === undefined
      ? guess(8080, 'the service listens on $PORT or on this port')
      : guess(Number(port.value), `${port.source} has this port`);
  },
  describe(situation) {
    const { app, entry, server, stores } = situation;
    const program = programOf(app, entry);
    const { folder, tags, binary } = program;
    const declared = server && argumentsOf(program, server.value);
    const migration = findMigration(app, program);
    return {
      server:
        declared === undefined
          ? { ...folder, value: [binary, subcommandOf(app, 'serve|server|web|start'), flagsFor(situation)].flat() }
          : fact([binary, ...declared], server!.source),
      migrate: migration?.steps,
      // The driver lib/pq requires TLS by default.
      env:
        databaseOf(stores)?.value.factory === 'postgres' ? { PGSSLMODE: guess('disable', 'the test has no TLS') } : {},
      prerequisites: [...buildCommands(app, binary, folder.value, tags), ...(migration?.prerequisites ?? [])],
    };
  },
};

function buildCommands(app: Folder, binary: string, folder: string, tags: Words): readonly string[] {
  return app.hasFile(binary) ? [] : [['go build', ...tags, '-o', binary, withDot(folder)].join(' ')];
}

/** The command of Cobra or urfave/cli that has one of some names, as a list of at most one. */
function subcommandOf(app: Folder, names: string): Words {
  return [app.search(CODE, new RegExp(`\\b(?:Use: +|Command\\{\\s*Name: +)"(${names})["\\s]`))?.value ?? []].flat();
}

/** Undefined if the tables are left to SQL files. */
function findMigration(
  app: Folder,
  { folder, binary, tags }: Program,
): { readonly steps: readonly Fact<Words>[]; readonly prerequisites?: readonly string[] } | undefined {
  const others = mainFolders(app).filter((one) => one !== folder.value);
  const tool = others.find((one) => one.includes('migrat'));
  if (tool !== undefined && app.find(/\.sql$/).length === 0)
    return {
      steps: [guess(['./bin/migrate'], `./${tool} creates the tables`)],
      prerequisites: buildCommands(app, './bin/migrate', tool, tags),
    };
  if ([...app.matches(CODE, MIGRATES_ITSELF)].every(({ file }) => others.includes(posix.dirname(file))))
    return undefined;
  return {
    steps: subcommandOf(app, 'migrate').map((name) =>
      guess([binary, name, ...subcommandOf(app, 'up')], 'the program has this command'),
    ),
  };
}

function mainFolders(app: Folder): readonly string[] {
  const files = app
    .find(CODE)
    .filter((file) => app.read(file).includes('\nfunc main()') && !/build (ignore|mage|tools)/.test(app.read(file)));
  return [...new Set(files.map((file) => posix.dirname(file)))];
}

function programOf(app: Folder, entry?: string): Program {
  const module = basename(/^module +(\S+?)(\/v\d+)?$/m.exec(app.read('go.mod'))?.[1] ?? app.absolute);
  const name = module.split('.')[0]!;
  const dockerfile = findDockerfile(app)?.file ?? '.';
  const builds = [dockerfile, app.pathOf('Makefile')].flatMap((source) =>
    (
      app.root
        .read(source)
        .replaceAll('\\\n', ' ')
        .match(/\bgo build .*/g) ?? []
    ).map((line) => {
      const argv = commandsOf(line, [], {})[0]?.argv ?? [];
      const last = argv.at(-2) === '-o' || /^(-|build$)/.test(argv.at(-1) ?? '-') ? '.' : argv.at(-1)!;
      return { source, argv, folder: posix.join(last.replace(/[^/]*\.go$/, ''), '.') };
    }),
  );
  const score = (folder: string): number =>
    3 * Number(builds.some((one) => one.folder === folder)) +
    2 * Number(/^\.$|(server?|api|app|web|http)$/.test(folder) || basename(folder) === name) -
    4 * Number(/migrat|seed|worker|cli$|gen|tool|script/.test(folder));
  const folder = entry === undefined ? (best(mainFolders(app), score) ?? '.') : posix.dirname(entry);
  const build = builds.find((one) => one.folder === folder);
  const tags = flagValue(build?.argv ?? [], '-tags', '--tags') ?? '';
  const output = basename(flagValue(build?.argv ?? [], '-o') ?? name);
  const names = [name, module, output, basename(folder), basename(app.absolute), 'main', 'app', 'server'];
  const built = names
    .flatMap((one) => [`bin/${one}`, one, `build/${one}`])
    .find((path) => app.hasFile(path) && !app.read(path).startsWith('#!'));
  return {
    folder:
      build === undefined ? guess(folder, `the package ${withDot(folder)} is the server`) : fact(folder, build.source),
    tags: /^[\w, ]+$/.test(tags) ? ['-tags', tags.trim().replaceAll(/ +/g, ',')] : [],
    names,
    binary: withDot(built ?? `bin/${name}`),
  };
}

/** Undefined if the command runs another program. */
function argumentsOf({ names, folder }: Program, [program = '', ...args]: Words): Words | undefined {
  if (program !== 'go') return names.includes(basename(program)) ? args : undefined;
  return args[0] === 'run' && posix.join((args[1] ?? '').replace(/[^/]*\.go$/, ''), '.') === folder.value
    ? args.slice(2)
    : undefined;
}

/** The flags of the standard library that take the program's own address, or that of its database. */
function flagsFor({ app, stores, env, port }: Situation): Words {
  const database = databaseOf(stores);
  return [...app.matches(CODE, /\bflag\.String(?:Var)?\((?:&[\w.]+, *)?"([\w.-]+)", *(?:"([^"]*))?/)].flatMap(
    ({ groups: [name = '', value = ''] }) => {
      if (/^(http[.-]?)?(addr|listen|bind)/.test(name) && /^[\w.]+:\d+$/.test(value))
        return [`-${name}=0.0.0.0:${port}`];
      const isWanted =
        database !== undefined && !isLocated(database, env) && /dsn$|^(db|database)[.-]?ur[li]$/.test(name);
      return isWanted
        ? [`-${name}=${urlOf(database, database.value.scheme === 'mysql' ? '@tcp()/?parseTime=true' : value)}`]
        : [];
    },
  );
}
