// Plans the first test of a repository. It only reads files.
import { basename, posix } from 'node:path';
import { readDeclarations } from './declarations.ts';
import { chooseStores, databaseOf, roleOf, type Store } from './environment/choose-stores.ts';
import { adaptVariables } from './environment/own-variables.ts';
import { isLocated, NOWHERE, REDIRECTED, redirectStores, urlOf } from './environment/store-variables.ts';
import { fact, type Fact, guess, type Variables, type Words } from './fact.ts';
import { Folder } from './folder.ts';
import { declaredHealthPath, findHealthRoute, findPort } from './health-check.ts';
import { findProcesses, GIVEN_PORT, isMigration, type Worker } from './processes.ts';
import { findUsedVariables } from './sources/code-variables.ts';
import { readManifest } from './sources/package-json.ts';
import { findSqlSchema } from './sources/sql-schema.ts';
import { findApplication } from './stacks/catalogue.ts';
import type { Service, Stack } from './stacks/stack.ts';

/** The choices of the user, which override the repository. */
export interface Choices {
  /** The folder or the main file of the service. */
  readonly entry?: string | undefined;
  readonly port?: number | undefined;
  /** The path that the clients request. */
  readonly path?: string | undefined;
}

export interface FirstTest extends Pick<Service, 'server' | 'module' | 'files' | 'prerequisites'> {
  readonly name: string;
  readonly stack: string;
  /** The folder of the service. */
  readonly cwd: string;
  readonly stores: readonly Store[];
  readonly usesStripe: boolean;
  readonly migrate: readonly Fact<Words>[];
  readonly workers: readonly Worker[];
  readonly env: Variables;
  readonly port: Fact<number>;
  readonly health: Fact;
  /** Sentences on all that the test lacks. */
  readonly notes: readonly string[];
}

const CONFIG_TEMPLATE =
  /^(?=([^/]+\/){0,2}(local_)?(config|configuration|settings|secrets)[._-][^/]*$)(.*)[._-](?:example|sample|dist|template)(\.(?:py|ya?ml|toml|json|js|ini)|)$/;

/** @throws UsageError if the folder has no service, or one of its files is invalid */
export function planFirstTest(folder: string, choices: Choices = {}): FirstTest {
  const { app, stack, entry, others } = findApplication(new Folder(folder), choices.entry);
  const declarations = readDeclarations(app);
  const { image, services } = declarations;
  const processes = findProcesses(app, stack, declarations);
  const declared = { ...declarations.env, ...processes.server?.env };
  const named = findUsedVariables(app, stack.code);
  const used = stack.variables?.(app, named) ?? named;
  const packages = stack.packages(app);
  const supportsSqlite = /sqlite/i.test(packages) || app.search(/(settings|config)[\w/]*\.py$/, /sqlite/) !== undefined;
  const stores = chooseStores({
    services,
    env: declared,
    used,
    packages,
    supportsSqlite,
    configured: stack.database?.(app, declared),
  });

  const port =
    chosen(choices.port) ??
    findPort(app, { ...declarations, env: declared }, processes.server, used) ??
    stack.defaultPort(app);
  const adapt = (variables: Variables, read = used): Variables => ({
    ...adaptVariables(variables, read, { app, image, port: port.value }),
    ...redirectStores(stores, variables, read),
  });
  const adapted = { PORT: fact(String(port.value), REDIRECTED), ...adapt(declared) };
  const server =
    processes.server &&
    fact(
      processes.server.value.map((word) => adaptArgument(word, port.value, stores)),
      processes.server.source,
    );
  const declaredHealth = chosen(choices.path) ?? declaredHealthPath(app, declarations);
  const health = declaredHealth ?? findHealthRoute(app, stack.code);
  const service = stack.describe({
    app,
    entry,
    image,
    server,
    port: port.value,
    declared,
    env: adapted,
    used,
    stores,
    health,
  });

  const env: Record<string, Fact> = { ...adapted, ...service.env };
  const unlocated = stores.filter((store) => !isLocated(store, env, service.server.value));
  for (const store of unlocated)
    env[store.value.urlVariable] = guess(urlOf(store), 'the service reads these variables');
  const adaptCommand = <T extends Fact<Words>>(command: T): T => ({
    ...command,
    value: command.value.map((word) => adaptArgument(word, port.value, stores)),
  });
  const steps = processes.steps.filter((step) => !(service.prefersSql === true && isMigration(step)));
  const isMigrated = steps.some(isMigration);
  const hasBroker = !Object.entries(env).some(
    ([name, { value }]) => name.includes('BROKER') && value.includes(NOWHERE),
  );
  const unmapped = services.filter((one) => !stores.some((store) => store.service === one));
  const needsTables = !isMigrated && service.migrate === undefined;
  const filled = stores.map((store) => withSchema(app, store, needsTables));
  const route = declaredHealth ?? service.health ?? health;
  return {
    ...service,
    name: roleOf((service.module && readManifest(app).name) ?? basename(app.root.absolute)),
    stack: stack.name,
    cwd: app.path,
    stores: [...filled, ...(service.extraStores ?? [])],
    usesStripe: /\bstripe\b/.test(packages),
    migrate: (isMigrated
      ? steps
      : [...steps.filter(isFolderStep), ...(service.migrate ?? []), ...steps.filter((step) => !isFolderStep(step))]
    ).map(adaptCommand),
    workers: (hasBroker ? processes.workers : []).map((worker) => ({
      ...adaptCommand(worker),
      env: adapt(worker.env, new Map()),
    })),
    env,
    port,
    health: route ?? guess('/', 'nothing declares a health check'),
    prerequisites: [...service.prerequisites, ...(needsEnvFile(app, stack) ? ['touch .env'] : [])],
    notes: [
      ...declarations.notes,
      ...processes.notes,
      ...(hasBroker ? [] : processes.workers).map(
        ({ name }) => `The test omits the worker "${name}", since it lacks the broker.`,
      ),
      ...(service.notes ?? []),
      ...(unmapped.length === 0
        ? []
        : [
            `The test omits these services of ${unmapped[0]!.source}: ${unmapped.map(({ name }) => name).join(', ')}. Add those that it needs with command().`,
          ]),
      ...unlocated.map(
        ({ role }) =>
          `No variable was found for the address of "${role}". If a file has that address, change it before a live run, which could reach your own server.`,
      ),
      ...(databaseOf(stores)
        ? []
        : [
            'The test has no database server. A test of atomicity cannot see an embedded database, and a live run may change its files in this folder.',
          ]),
      ...(needsTables && databaseOf(stores) && filled.every(({ schema }) => schema === undefined)
        ? ['No migrations were found. Unless the service creates its tables itself, add the option "migrate".']
        : []),
      ...(route === undefined
        ? [
            'No health check was found, so even a 404 counts as an answer. Set healthPath to a route that reads the database.',
          ]
        : []),
      ...notesOnFiles(app),
      ...(others.length === 0
        ? []
        : [
            `There are further services in ${others.join(', ')}. To test one, name its folder: capcheck init ${others[0]}`,
          ]),
    ],
  };
}

function chosen<T>(value: T | undefined): Fact<T> | undefined {
  return value === undefined ? undefined : fact(value, 'the command line');
}

function isFolderStep({ value }: Fact<Words>): boolean {
  return value[0] === 'mkdir';
}

/** Arguments can have addresses, just as variables. */
function adaptArgument(word: string, port: number, stores: readonly Store[]): string {
  const [, flag = '', value = ''] = /^(-[\w.-]+=)?(.*)/s.exec(word.replaceAll(GIVEN_PORT, String(port)))!;
  return flag + (redirectStores(stores, { argument: fact(value, '') }, new Map())['argument']?.value ?? value);
}

/** @param needsTables whether nothing else creates them */
function withSchema(app: Folder, store: Store, needsTables: boolean): Store {
  if (store.value.user === undefined) return store;
  const { root } = app;
  // The node has one database, and needs no users.
  const scripts = (store.service?.initScripts ?? [])
    .flatMap((path) => [path, ...root.list(path).map((name) => posix.join(path, name))])
    .filter(
      (file) => file.endsWith('.sql') && root.hasFile(file) && !/create (database|user)|^\\c/im.test(root.read(file)),
    );
  const hasTables = scripts.some((file) => /create table/i.test(root.read(file)));
  const found = needsTables && !hasTables ? findSqlSchema(app, store.value.factory) : undefined;
  if (found !== undefined) return { ...store, schema: { ...found, value: [...scripts, found.value] } };
  return scripts.length === 0 ? store : { ...store, schema: fact(scripts, store.service!.source) };
}

/** These ways to load the file fail without it. */
function needsEnvFile(app: Folder, { code }: Stack): boolean {
  return (
    !app.has('.env') &&
    app.search(code, /= godotenv\.Load\(|SetConfigFile\("\.env"|loadEnvFile\(|dotenv-safe/) !== undefined
  );
}

function notesOnFiles(app: Folder): readonly string[] {
  const copies = app
    .find(CONFIG_TEMPLATE)
    .map((file) => [file, file.replace(CONFIG_TEMPLATE, '$4$5')] as const)
    .filter(([, copy]) => !app.has(copy));
  return [
    ...copies.map(([file, copy]) => `If the service needs ${app.pathOf(copy)}, create it from ${app.pathOf(file)}.`),
    ...app
      .upwards('.env')
      .filter(app.hasFile)
      .map(
        (file) =>
          `The private values of ${app.pathOf(file)} were not copied, but the service may still read that file itself.`,
      ),
  ];
}
