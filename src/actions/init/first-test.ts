// Plans the first test of a repository from what it declares. It runs nothing, and does not interpret source code.
import { basename, posix } from 'node:path';
import { declaredPackages, findApplication, hasOtherLanguage } from './application.ts';
import { readDeclarations } from './declarations.ts';
import { chooseStores, databaseOf, roleOf, type Store } from './environment/choose-stores.ts';
import { adaptVariables } from './environment/own-variables.ts';
import { isLocated, NOWHERE, REDIRECTED, redirectStores, urlOf } from './environment/store-variables.ts';
import { blank, fact, type Fact, guess, type Variables, type Words } from './fact.ts';
import { Folder } from './folder.ts';
import { declaredHealthPath, findPort } from './health-check.ts';
import { asNodeModule, type NodeModule } from './node-module.ts';
import { findPrerequisites } from './prerequisites.ts';
import { findProcesses, GIVEN_PORT, type Worker } from './processes.ts';
import type { ComposeService } from './sources/compose.ts';
import { workingFolder } from './sources/dockerfile.ts';
import { readManifest } from './sources/package-json.ts';
import { findSqlSchema } from './sources/sql-schema.ts';

/** The choices of the user, which override the repository. */
export interface Choices {
  /** The folder or the main file of the service. */
  readonly entry?: string | undefined;
  readonly port?: number | undefined;
  /** The path that the clients request. */
  readonly path?: string | undefined;
}

export interface FirstTest {
  readonly name: string;
  readonly server: Fact<Words>;
  /** Set if the server is a `node()`. */
  readonly module: NodeModule | undefined;
  /** The folder of the service. */
  readonly cwd: string;
  readonly stores: readonly Store[];
  readonly usesStripe: boolean;
  readonly migrate: readonly Fact<Words>[];
  readonly workers: readonly Worker[];
  readonly env: Variables;
  /** The URLs of the stores that no declared variable locates. The names of their variables are blanks. */
  readonly addresses: readonly Fact[];
  readonly port: Fact<number>;
  readonly health: Fact;
  /** Sentences on what the user must install or build. */
  readonly prerequisites: readonly string[];
  /** Sentences on all that the test lacks. */
  readonly notes: readonly string[];
}

const CONFIG_TEMPLATE =
  /^(?=([^/]+\/){0,2}(local_)?(config|configuration|settings|secrets)[._-][^/]*$)(.*)[._-](?:example|sample|dist|template)(\.(?:py|ya?ml|toml|json|js|ini)|)$/;
const USUAL_PORT = 3000;

/** @throws UsageError if the chosen entry does not exist */
export function planFirstTest(folder: string, choices: Choices = {}): FirstTest {
  const { app: project, entry, others } = findApplication(new Folder(folder), choices.entry);
  const declarations = readDeclarations(project);
  const { image, services } = declarations;
  const app = image === undefined ? project : workingFolder(project, image);
  const processes = findProcesses(app, declarations, entry && app.pathTo(entry));
  const declared = { ...declarations.env, ...processes.server.env };
  const packages = declaredPackages(app);
  const stores = chooseStores({ services, env: declared, packages }).map((store) =>
    withSchema(app, store, !processes.isMigrated),
  );
  const port =
    chosen(choices.port) ??
    findPort(app, { ...declarations, env: declared }, processes.server) ??
    (processes.takesPort
      ? guess(USUAL_PORT, 'the service listens on $PORT')
      : blank(0, 'the port on which the service listens'));

  const adapt = (variables: Variables): Variables => ({
    ...adaptVariables(variables, { app, image, port }),
    ...redirectStores(stores, variables),
  });
  const adaptCommand = <T extends Fact<Words>>(command: T): T => ({
    ...command,
    value: command.value.map((word) => adaptArgument(word, port.value, stores)),
  });
  const env: Variables = {
    ...(port.isBlank !== true && { PORT: fact(String(port.value), REDIRECTED) }),
    ...adapt(declared),
  };
  const server = adaptCommand(processes.server);
  const module = asNodeModule(app, server.value, databaseOf(stores) !== undefined);
  const migrate = processes.steps.map(adaptCommand);
  const lacksBroker = Object.entries(env).some(
    ([name, { value }]) => name.includes('BROKER') && value.includes(NOWHERE),
  );
  const workers = (lacksBroker ? [] : processes.workers).map((worker) => ({
    ...adaptCommand(worker),
    env: adapt(worker.env),
  }));
  const commands = [
    module ? ['node', module.main] : server.value,
    ...[...migrate, ...workers].map(({ value }) => value),
  ];
  const health = chosen(choices.path) ?? declaredHealthPath(app, declarations);
  return {
    name: roleOf((module && readManifest(app).name) ?? basename(app.root.absolute)),
    cwd: app.path,
    server,
    module,
    stores,
    usesStripe: /\bstripe\b/.test(packages),
    migrate,
    workers,
    env,
    addresses: stores
      .filter((store) => !isLocated(store, env, server.value))
      .map((store) =>
        blank(urlOf(store), `the variable with the address of "${store.role}", such as ${store.value.urlVariable}`),
      ),
    port,
    health: health ?? guess('/', 'nothing declares a health check'),
    prerequisites: findPrerequisites(app, commands, module),
    notes: [
      ...app.root.problems,
      ...declarations.notes,
      ...processes.notes,
      ...(lacksBroker ? processes.workers : []).map(
        ({ name }) => `The test omits the worker "${name}", since it lacks the broker.`,
      ),
      ...notesOnStores(stores, services, processes.isMigrated),
      ...(health === undefined
        ? [
            'No health check was found, so even a 404 counts as an answer. Set healthPath to a route that reads the database.',
          ]
        : []),
      ...notesOnFiles(app),
      ...(others.length === 0
        ? []
        : [
            `There are further services in ${others.join(', ')}. To test one, remove this file, and give init its folder.`,
          ]),
    ],
  };
}

/** The descriptions of the blanks, in the order of the file. */
export function blanksOf({ env, addresses, port, server, migrate, workers }: FirstTest): readonly string[] {
  const facts = [
    ...Object.values(env),
    ...addresses,
    port,
    server,
    ...migrate,
    ...workers.flatMap((worker) => Object.values(worker.env)),
  ];
  return [...new Set(facts.filter(({ isBlank }) => isBlank).map(({ source }) => source))];
}

function chosen<T>(value: T | undefined): Fact<T> | undefined {
  return value === undefined ? undefined : fact(value, 'the command line');
}

/** Arguments can have addresses, just as variables. */
function adaptArgument(word: string, port: number, stores: readonly Store[]): string {
  const [, flag = '', value = ''] = /^(-[\w.-]+=)?(.*)/s.exec(word.replaceAll(GIVEN_PORT, String(port)))!;
  return flag + (redirectStores(stores, { argument: fact(value, '') })['argument']?.value ?? value);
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
  // Services in Go or Java often run their SQL files themselves, and would then fail on the existing tables.
  const found =
    needsTables && !hasTables && !hasOtherLanguage(app) ? findSqlSchema(app, store.value.factory) : undefined;
  if (found !== undefined) return { ...store, schema: { ...found, value: [...scripts, found.value] } };
  return scripts.length === 0 ? store : { ...store, schema: fact(scripts, store.service!.source) };
}

function* notesOnStores(
  stores: readonly Store[],
  services: readonly ComposeService[],
  isMigrated: boolean,
): Generator<string> {
  const omitted = services.filter((one) => !stores.some((store) => store.service === one));
  if (omitted.length > 0)
    yield `The test omits these services of ${omitted[0]!.source}: ${omitted.map(({ name }) => name).join(', ')}. Add those that it needs with command().`;
  const database = databaseOf(stores);
  if (database === undefined)
    yield 'The test has no database server. A test of atomicity cannot see an embedded database, and a live run may change its files in this folder.';
  else if (!isMigrated && database.value.user !== undefined && database.schema === undefined)
    yield 'No migrations were found. Unless the service creates its tables itself, give it the option "migrate", or the store a "schema".';
}

function notesOnFiles(app: Folder): readonly string[] {
  const copies = app
    .find(CONFIG_TEMPLATE)
    .map((file) => [file, file.replace(CONFIG_TEMPLATE, '$4$5')] as const)
    .filter(([, copy]) => !app.has(copy));
  return [
    ...(app.hasFile('manage.py') ? ['Django must have the host name "api" in ALLOWED_HOSTS.'] : []),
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
