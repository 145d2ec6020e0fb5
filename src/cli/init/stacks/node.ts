import { join, posix } from 'node:path';
import {
  adviseOnStore,
  OTHER_ADD_ONS,
  OTHER_STORES,
  PURE_REPLACEMENTS,
} from '../../../definition/nodes/known-packages.ts';
import { isTypeScript, tsconfigOf } from '../../../support/modules/project.ts';
import { usesProjectCompiler } from '../../../support/modules/project-compiler.ts';
import { TYPESCRIPT_HOOK } from '../../../support/modules/resolve.ts';
import { UsageError } from '../../../support/usage-error.ts';
import { databaseOf } from '../environment/choose-stores.ts';
import { fact, type Fact, guess, type Words } from '../fact.ts';
import type { Folder } from '../folder.ts';
import { readManifest } from '../sources/package-json.ts';
import { unfold } from '../sources/unfold.ts';
import { binOf, nestModule, type NodeProgram, programOf, sourceOf, usualModule } from './node-program.ts';
import type { Service, Situation, Stack } from './stack.ts';

const CODE = /^(?!build\/|public\/|capcheck\.ts$).*((?<!\.(test|spec|min|d))\.([cm]?[jt]sx?|prisma)|bin\/www)$/;
const FRAMEWORK =
  /^(express|fastify|koa|hono|next|nuxt|restify|sails|parse-server|@(nestjs|adonisjs|hapi|feathersjs|strapi|apollo\/server).*)$/m;
const MIGRATES_ITSELF =
  /\bmigrate\.latest\(|\bmigrationsRun: *true|\bsynchronize: *true|\bsequelize\.sync\(|\/migrator["']/;
const MIGRATION_SCRIPT = /^((db|knex|typeorm)[:-])?migrat(e|ions?)([:-](run|up|latest|deploy))?$/;
const NEXT = 'node_modules/next/dist/bin/next';

const dependenciesOf = (app: Folder): Words => Object.keys(readManifest(app).dependencies ?? {});
const prismaOf = (app: Folder): Fact | undefined =>
  app.search(/\.prisma$/, /^datasource\b[^}]*?provider\s*=\s*"(\w+)"/m);

/** Without a package.json of its own, a service has only its imports. */
function packagesOf(app: Folder): string {
  const declared = dependenciesOf(app).filter((name) => name !== 'capcheck');
  if (declared.length > 0) return declared.join('\n');
  return [...app.matches(CODE, /(?:from |require\()["']([@\w][^"']*)/)].map(({ groups }) => groups[0]).join('\n');
}

export const NODE: Stack = {
  name: 'Node',
  marker: /(^|\/)package\.json$/,
  code: CODE,
  hasServer: (app) =>
    FRAMEWORK.test(dependenciesOf(app).join('\n')) || /\blisten\(/.test(app.read(usualModule(app)?.value ?? '.')),
  packages: packagesOf,
  database: prismaOf,
  starts: (app) =>
    ['start', 'start:prod', 'serve', 'dev'].map((name) => fact(['npm', 'run', name], app.pathOf('package.json'))),
  isServer: (app, argv) => programOf(app, argv) !== undefined && !/seed/.test(argv.join(' ')),
  localize,
  defaultPort(app) {
    const port = app.search(CODE, /(?:\.listen\((?:\{\s*port: *)?|\bconst (?:port|PORT) = )(\d{2,5})\b/);
    return port === undefined
      ? guess(3000, 'the service listens on $PORT or on this port')
      : fact(Number(port.value), port.source);
  },
  describe(situation) {
    const { app, stores, health } = situation;
    const dependencies = dependenciesOf(app);
    const program = findProgram(situation);
    const obstacle = obstacleToPlatform(situation, program.value);
    const { main, ...launch } = obstacle === undefined ? onPlatform(app, program) : asCommand(app, program, obstacle);
    const missing = OTHER_STORES.filter(
      ({ packages, port, factory }) =>
        port !== undefined &&
        !/mariadb|mongodb/.test(factory ?? '') &&
        packages.some((name) => dependencies.includes(name)) &&
        !stores.some(({ value }) => value.factory === factory),
    );
    const prefix = app.search(CODE, /setGlobalPrefix\(\s*["']([\w/]+)["']\s*\)/)?.value ?? '';
    return {
      ...launch,
      ...findMigration(situation),
      health: health && { ...health, value: posix.join('/', prefix, health.value) },
      prerequisites: [
        ...prerequisitesOf(app, main),
        ...Object.values(launch.module?.replace ?? {})
          .filter((name) => !isInstalled(app, name))
          .map((name) => `npm install --save-dev ${name}`),
      ],
      notes: [...(launch.notes ?? []), ...missing.map(adviseOnStore)],
    };
  },
};

type Launch = Pick<Service, 'server' | 'module' | 'notes'> & { readonly main: string };

const isInstalled = (app: Folder, name: string): boolean => app.upwards(`node_modules/${name}`).some(app.has);

function localize(app: Folder, [program = '', ...all]: Words): Words | undefined {
  const args = all.filter((arg) => !arg.startsWith('--env-file='));
  if (/^node(mon)?$/.test(program)) return ['node', ...args];
  const module = /^node_modules\/\w/.test(program)
    ? program
    : (binOf(app, posix.basename(program)) ?? programOf(app, [program])?.module);
  return module === undefined ? undefined : ['node', module, ...args];
}

function findProgram({ app, entry, server }: Situation): Fact<NodeProgram> {
  const only = (module: string, args: Words = []): NodeProgram => ({ module, args, preloads: [] });
  if (entry !== undefined) return fact(only(entry), 'the command line');
  const declared = server && programOf(app, server.value);
  if (dependenciesOf(app).includes('next') && (declared === undefined || declared.module.endsWith('/next'))) {
    // Otherwise it transpiles this file with a native add-on. Older versions lack the option.
    const option = '--experimental-next-config-strip-types';
    return fact(
      only(NEXT, app.has('next.config.ts') && app.read(NEXT).includes(option) ? ['start', option] : ['start']),
      app.pathOf('package.json'),
    );
  }
  if (declared !== undefined) return fact(declared, server!.source);
  const usual = usualModule(app);
  if (usual === undefined)
    throw new UsageError(
      'cannot find the main module of a service; name it or its folder, as in: capcheck init src/server.ts',
    );
  return { ...usual, value: only(usual.value) };
}

/** The reason why the service needs the real Node. */
function obstacleToPlatform({ app, stores }: Situation, { preloads }: NodeProgram): string | undefined {
  const dependencies = dependenciesOf(app);
  const sqlite = databaseOf(stores) ? [] : OTHER_STORES.find(({ name }) => name === 'SQLite')!.packages;
  const addOn = [...OTHER_ADD_ONS, ...sqlite].find((name) => dependencies.includes(name));
  if (addOn !== undefined) return `${addOn} is a native add-on`;
  if (prismaOf(app) && !dependencies.some((name) => name.startsWith('@prisma/adapter-')))
    return 'Prisma without a driver adapter is a native add-on';
  const parallel = app.search(
    CODE,
    /(?:from |require\()["'](?:node:)?(?:worker_threads|cluster)["']|target: *["']pino-/,
  );
  if (parallel !== undefined) return `${parallel.source} starts threads or processes`;
  const preload = preloads.find(
    (name) => !TYPESCRIPT_HOOK.test(name) && !/^(tsconfig-paths|tsx|dotenv|source-map-support)\b/.test(name),
  );
  return preload && `the start script preloads ${preload}`;
}

function onPlatform(app: Folder, program: Fact<NodeProgram>): Launch {
  const { module, args } = program.value;
  const dependencies = dependenciesOf(app);
  const source = dependencies.includes('@nestjs/core') && module.startsWith('dist/') ? nestModule(app) : undefined;
  const main = source ?? (app.has(module) ? module : (sourceOf(app, module) ?? module));
  const replaced = Object.entries(PURE_REPLACEMENTS).filter(([name]) => dependencies.includes(name));
  const notes = replaced.map(
    ([name, substitute]) => `${name} is a native add-on, so the simulation loads ${substitute} in its place.`,
  );
  const file = join(app.absolute, main);
  if (
    app.has('node_modules') &&
    tsconfigOf(file)?.compilerOptions.experimentalDecorators === true &&
    isTypeScript(main) &&
    !usesProjectCompiler(file)
  )
    notes.push('Decorated properties need the package typescript, version 6 or earlier, in the project.');
  return {
    main,
    server: { ...program, value: [main, ...args] },
    module: { replace: Object.fromEntries(replaced) },
    notes,
  };
}

function asCommand(app: Folder, program: Fact<NodeProgram>, obstacle: string): Launch {
  const { module, args, preloads } = program.value;
  const notes = [
    `The service runs in the real Node, since ${obstacle}. node() would be faster: see docs/how-to/frameworks.md.`,
  ];
  const flagsOf = (names: Words): Words =>
    names.flatMap((name) => [/^tsx|\.mjs$/.test(name) ? '--import' : '--require', name]);
  if (!isTypeScript(module))
    return { main: module, server: { ...program, value: ['node', ...flagsOf(preloads), module, ...args] }, notes };
  const outputs = [module.replace(/^src\//, ''), module].flatMap((path) =>
    ['dist', 'build'].map((folder) => `${folder}/${path.replace(/ts$/, 'js')}`),
  );
  const hook = binOf(app, 'tsx') ? 'tsx' : 'ts-node/register/transpile-only';
  const main = outputs.find(app.has) ?? (app.has('nest-cli.json') ? outputs[0]! : module);
  const flags = flagsOf(main === module ? [...new Set([hook, ...preloads])] : []);
  return { main, server: guess(['node', ...flags, main, ...args], `this runs ${app.pathOf(module)}`), notes };
}

function findMigration({ app, stores }: Situation): Pick<Service, 'migrate' | 'prefersSql'> {
  const run = (reason: string, ...argv: Words): readonly Fact<Words>[] =>
    unfold(app, undefined, {}, fact(argv, reason))
      .map(({ value }) => localize(app, value))
      .flatMap((value) => (value === undefined ? [] : [guess(value, reason)]));
  const hasServer = databaseOf(stores)?.value.user !== undefined;
  const isInService = ({ file }: { file: string }): boolean => !/migrat|script|seed/.test(file);
  if ([...app.matches(CODE, MIGRATES_ITSELF)].some(isInService)) return { migrate: [] };
  // The tools of Prisma and Drizzle are native programs, but their migrations are plain SQL.
  if (hasServer && app.find(/\/migration\.sql$|meta\/_journal\.json$/).length > 0) return { prefersSql: true };
  if (prismaOf(app)) return { migrate: run('the project uses Prisma', 'prisma', 'db', 'push') };
  const script = Object.keys(readManifest(app).scripts ?? {}).find((name) => MIGRATION_SCRIPT.test(name));
  const knexfile = app.find(/(^|\/)knexfile\.\w+$/)[0];
  const ways = [
    script === undefined ? [] : run(`the script "${script}" creates the tables`, 'npm', 'run', script),
    knexfile === undefined ? [] : run('the project uses Knex', 'knex', 'migrate:latest', '--knexfile', knexfile),
    app.find(/^\.sequelizerc$|migrations\/.*js$/).length > 0
      ? run('the project uses Sequelize', 'sequelize-cli', 'db:migrate')
      : [],
    run('the project uses Drizzle', 'drizzle-kit', 'push'),
  ];
  return { migrate: ways.find((steps) => steps.length > 0) };
}

function prerequisitesOf(app: Folder, main: string): readonly string[] {
  const manager =
    Object.entries({ 'pnpm-lock.yaml': 'pnpm', 'yarn.lock': 'yarn' }).find(([file]) =>
      app.upwards(file).some(app.has),
    )?.[1] ?? 'npm';
  const isBuilt = main === NEXT ? app.has('.next/BUILD_ID') : app.has(main) || main.includes('node_modules/');
  return [
    ...(dependenciesOf(app).every((name) => isInstalled(app, name)) ? [] : [`${manager} install`]),
    ...(prismaOf(app) && !isInstalled(app, '.prisma') ? ['npx prisma generate'] : []),
    ...(isBuilt ? [] : [main === NEXT ? 'npx next build' : `${manager} run build`]),
  ];
}
