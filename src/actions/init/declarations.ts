// Combines the compose file, the Dockerfile, the Procfile and the environment files of one application.
import { posix } from 'node:path';
import { storeNamed } from './environment/store-kinds.ts';
import { fact, type Fact, type Variables, variablesOf, type Words } from './fact.ts';
import { type Folder, prefer } from './folder.ts';
import { COMPOSE_FILE, type ComposeService, readCompose } from './sources/compose.ts';
import { findDockerfile, type Image, missingAssets, readDockerfile } from './sources/dockerfile.ts';
import { readEnvFile } from './sources/env-files.ts';
import { readGeneratedSecrets, readProcfile } from './sources/procfile.ts';

/** A further process with the application's code. */
export interface Companion extends Fact<Words> {
  readonly name: string;
  readonly env: Variables;
  readonly isOneShot: boolean;
}

export interface Declarations {
  readonly image: Image | undefined;
  /** Ways to start the server, the most specific first. */
  readonly starts: readonly Fact<Words>[];
  readonly companions: readonly Companion[];
  readonly env: Variables;
  readonly ports: readonly Fact<number>[];
  readonly healthChecks: readonly Fact[];
  /** The services of the compose file that run other software. Those that the server depends on come first. */
  readonly services: readonly ComposeService[];
  readonly notes: readonly string[];
}

const ONE_SHOT = /migrat|prestart|release|\b(init|setup|seed)/;
const NOT_SERVER =
  /work|celery|sidekiq|beat|cron|sched|flower|queue|cable|test|front|client|nginx|proxy|asset|webpack|vite|docs|^(js|css|ui|db)$/;
/** Images that come with a database, but are not the application. */
const TOOL =
  /admin|nginx|caddy|traefik|httpd|exporter|grafana|prometheus|backup|bouncer|pgweb|commander|insight|express|keycloak|flyway|-ui$/;
const ENV_FILES = ['app.env', '.flaskenv', '.env.development', '.env'];
/** The ports of SSH, mail, TLS and debuggers. */
const OTHER_PORTS = new Set([22, 25, 443, 2345, 5005, 5678, 9229, Number.NaN]);

export function readDeclarations(app: Folder): Declarations {
  const { root } = app;
  const notes: string[] = [];
  const all = chooseCompose(app);
  const main = mainOf(app, all);
  const build = main?.build ?? findDockerfile(app);
  const image = build && readDockerfile(root, build);
  for (const path of image ? missingAssets(app, image) : [])
    notes.push(
      `${image!.source} builds ${app.pathOf(path)}. If the service needs that, build it, or try an empty folder.`,
    );
  const commandOf = (service?: ComposeService): Fact<Words> => {
    const { entrypoint, command } = service ?? {};
    // As in Docker, another entry point also discards the command of the image.
    const words = [
      ...(entrypoint ?? image?.entrypoint ?? []),
      ...(command ?? (entrypoint ? [] : image?.command) ?? []),
    ];
    return fact(words, ((entrypoint ?? command) ? service : image)?.source ?? '');
  };
  const sharesCode = (one: ComposeService): boolean =>
    one.build === undefined ? one.image === main?.image : one.build.file === build?.file;
  const siblings = all.filter((one) => one !== main && sharesCode(one));
  const { web, ...types } = readProcfile(app);
  const companions = [
    ...siblings.map((one) => ({
      ...commandOf(one),
      name: one.name,
      env: one.env,
      isOneShot: one.isAwaited || ONE_SHOT.test(one.name),
    })),
    ...Object.entries(types).map(([name, command]) => ({ ...command, name, env: {}, isOneShot: ONE_SHOT.test(name) })),
  ].filter(
    (one, i, list) =>
      i < siblings.length || !list.slice(0, siblings.length).some(({ isOneShot }) => isOneShot === one.isOneShot),
  );
  const files = ENV_FILES.flatMap((name) => app.upwards(name).toReversed()).map((file) => readEnvFile(app, file));
  const containers = [main ?? [], image ?? []].flat();
  const rank = ({ name }: ComposeService): number => (main?.dependencies.includes(name) ? 0 : 1);
  return {
    image,
    starts: [commandOf(main), commandOf(), web ?? []].flat(),
    companions,
    env: Object.assign(
      {},
      readGeneratedSecrets(root),
      ...files,
      image && variablesOf(image.env, image.source),
      main?.env,
    ) as Variables,
    ports: containers.flatMap(({ ports, source }) =>
      ports.filter((port) => !OTHER_PORTS.has(port)).map((port) => fact(port, source)),
    ),
    healthChecks: containers.map(({ healthCheck, source }) => fact(healthCheck, source)),
    services: all.filter((one) => one !== main && !siblings.includes(one)).sort((a, b) => rank(a) - rank(b)),
    notes,
  };
}

/** Prefers a file that runs the application with a database server, since a test of atomicity needs one. */
function chooseCompose(app: Folder): readonly ComposeService[] {
  const { root } = app;
  const files = root.find(COMPOSE_FILE).filter((file) => !/test|e2e|\bci\b|override/.test(file));
  // A template of a deployment tool has the same name, but not the same structure.
  const choices = files.map(
    (file) => root.parse(file, () => readCompose(root, file).map((one) => withBaseImage(root, one))) ?? [],
  );
  const chosen = prefer(
    choices.filter((services) => services.length > 0),
    (services) => mainOf(app, services) !== undefined,
    (services) => services.some(({ image }) => storeNamed(image)?.database !== undefined),
    ([first]) => ['.', app.path].includes(posix.dirname(first!.source)),
    ([first]) => /compose\.ya?ml$/.test(first!.source),
    (services) => services.some(({ image }) => storeNamed(image)?.factory === 'postgres'),
    ([first]) => !first!.source.includes('prod'),
  );
  return chosen ?? [];
}

/** A store with a few added scripts is still that store. */
function withBaseImage(root: Folder, service: ComposeService): ComposeService {
  const base = [...root.read(service.build?.file ?? '.').matchAll(/^FROM +([^\s:@]+)/gim)].at(-1)?.[1] ?? '';
  return storeNamed(base) === undefined ? service : { ...service, image: base, build: undefined };
}

/** The service that is built from the application's folder, or else a published image that uses one of the stores. */
function mainOf(app: Folder, services: readonly ComposeService[]): ComposeService | undefined {
  const stores = services.filter(({ image }) => storeNamed(image) !== undefined).map(({ name }) => name);
  const usesStore = ({ dependencies, env }: ComposeService): boolean =>
    [...dependencies, ...Object.values(env).flatMap(({ value }) => value.split(/[@:/]/))].some((word) =>
      stores.includes(word),
    );
  const isOwn = (one: ComposeService): boolean =>
    one.build === undefined
      ? !stores.includes(one.name) && !TOOL.test(one.image) && (usesStore(one) || services.length === 1)
      : one.build.context === '.' || `${app.path}/`.startsWith(`${one.build.context}/`);
  return prefer(
    services.filter((one) => isOwn(one) && !one.isAwaited && !ONE_SHOT.test(one.name)),
    ({ name }) => !NOT_SERVER.test(name),
    ({ build }) => build?.file === app.pathOf('Dockerfile'),
    ({ build }) => build !== undefined,
    ({ ports }) => ports.length > 0,
    ({ command }) => !NOT_SERVER.test(command?.join(' ') ?? ''),
    usesStore,
  );
}
