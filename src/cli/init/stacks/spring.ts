import { basename, posix } from 'node:path';
import { hostOf, type Store } from '../environment/choose-stores.ts';
import { KAFKA, MARIADB, MONGODB, POSTGRES, REDIS, storeOfUrl } from '../environment/store-kinds.ts';
import { PASSWORD, REDIRECTED, urlOf } from '../environment/store-variables.ts';
import { DATA, fact, type Fact, guess, type Texts, type Variables, variablesOf } from '../fact.ts';
import type { Folder } from '../folder.ts';
import { readProfiles, resolveProperty } from './spring-properties.ts';
import type { Stack } from './stack.ts';

const BUILD_FILES = ['pom.xml', 'build.gradle', 'build.gradle.kts', 'gradle/libs.versions.toml'];
const CODE = /^src\/main\/.*\.(java|kt)$/;
const URL_KEY = 'spring.datasource.url';
/** The optimizing compiler and the parallel collectors cost more than they gain in a short run. */
const FAST_BOOT = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

const packagesOf = (app: Folder): string =>
  BUILD_FILES.flatMap((name) => app.upwards(name))
    .map(app.read)
    .join('\n')
    .replaceAll(/<!--[^]*?-->|^\s*(\/\/|test[A-Z]).*/gm, '')
    .replaceAll(/<dependency>[^]*?<\/dependency>/g, (one) => (one.includes('<scope>test') ? '' : one));

export const SPRING: Stack = {
  name: 'Spring',
  marker: /(^|\/)(pom\.xml|build\.gradle(\.kts)?)$/,
  code: CODE,
  hasServer: (app) => app.search(CODE, /@SpringBootApplication|SpringApplication\b/) !== undefined,
  packages: packagesOf,
  database(app, env) {
    const { property } = configure(app, env);
    const url = property(URL_KEY) ?? property('spring.r2dbc.url');
    const isEmbedded =
      url === undefined ? /h2database|hsqldb/.test(packagesOf(app)) : /:(h2|hsqldb|derby|sqlite):/.test(url.value);
    return isEmbedded ? fact('embedded', url?.source ?? app.path) : url;
  },
  isServer: (_, [program = '']) => /^(java|mvnw?|gradlew?)$/.test(posix.basename(program)),
  localize: () => undefined,
  defaultPort(app) {
    const port = configure(app, {}).property('server.port');
    return Number(port?.value) > 0 ? fact(Number(port!.value), port!.source) : guess(8080, 'any port will do');
  },
  describe({ app, env, port, stores, health }) {
    const { active, property } = configure(app, env);
    const packages = packagesOf(app);
    const jar = findJar(app);
    const url = property(URL_KEY)?.value ?? '';
    const fileDatabase = /^(jdbc:(?:sqlite|h2:file):)(?!:memory)[^;?]*(.*)/.exec(url);
    const addresses = {
      SERVER_PORT: String(port),
      ...(property('server.address') && { SERVER_ADDRESS: '0.0.0.0' }),
      ...(property('management.server.port') && { MANAGEMENT_SERVER_PORT: '${server.port}' }),
      ...(fileDatabase && { SPRING_DATASOURCE_URL: `${fileDatabase[1]}${DATA}/db${fileDatabase[2]}` }),
      ...(Object.assign(
        {},
        ...stores.map((store) => addressesOf(store, packages, (key) => property(key)?.value)),
      ) as Texts),
    };
    const disabled = Object.entries({
      'docker-compose': 'SPRING_DOCKER_COMPOSE',
      'starter-mail': 'MANAGEMENT_HEALTH_MAIL',
      'eureka-client': 'EUREKA_CLIENT',
    })
      .filter(([name]) => packages.includes(name))
      .map(([, prefix]) => [`${prefix}_ENABLED`, guess('false', 'the service works without these')] as const);
    const context = property('server.servlet.contextpath')?.value ?? property('spring.webflux.basepath')?.value ?? '';
    const actuator = posix.join(
      '/',
      context,
      property('management.endpoints.web.basepath')?.value ?? 'actuator',
      'health',
    );
    const likely = packages.includes('actuator')
      ? guess(actuator, 'Actuator serves this path')
      : guess(posix.join('/', context, health?.value ?? '/'), health?.source ?? 'nothing declares a health check');
    return {
      server: { ...jar, value: ['java', ...FAST_BOOT, '-jar', jar.value] },
      migrate:
        /flyway|liquibase/.test(packages) ||
        property('spring.sql.init.mode') ||
        /update|create/.test(property('spring.jpa.hibernate.ddlauto')?.value ?? '')
          ? []
          : undefined,
      env: {
        ...(active && { SPRING_PROFILES_ACTIVE: active }),
        ...variablesOf(addresses, REDIRECTED),
        ...Object.fromEntries(disabled),
      },
      health: likely,
      prerequisites: app.has(jar.value) ? [] : [buildCommand(app)],
    };
  },
};

/** Chooses the profiles. One with a database server replaces one with an embedded database. */
function configure(
  app: Folder,
  env: Variables,
): { active: Fact | undefined; property: (key: string) => Fact | undefined } {
  const profiles = readProfiles(app);
  const lookUp = (names: readonly string[], key: string): Fact | undefined => {
    const all = Object.assign({}, ...names.map((name) => profiles.get(name))) as Variables;
    return all[key] && fact(resolveProperty(all[key].value, { ...all, ...env }), all[key].source);
  };
  const kindOf = (...names: string[]) => storeOfUrl(lookUp(names, URL_KEY)?.value ?? '');
  let active = env['SPRING_PROFILES_ACTIVE'];
  let names: readonly string[] =
    (active ?? lookUp([''], 'spring.profiles.active'))?.value
      .split(/\s*,\s*/)
      .filter((name) => /^[\w-]+$/.test(name)) ?? [];
  if (active === undefined && kindOf('', ...names) === undefined) {
    const kinds = [POSTGRES, MARIADB].filter(({ clients }) => clients.test(packagesOf(app)));
    const [better] = kinds.flatMap((kind) =>
      [...profiles.keys()].filter((name) => !name.includes('test') && kindOf(name) === kind),
    );
    if (better !== undefined) {
      names = [better, ...names.filter((name) => lookUp([name], URL_KEY) === undefined)];
      active = guess(names.join(','), `the profile ${better} uses a database server`);
    }
  }
  return { active, property: (key) => lookUp(['', ...names], key) };
}

/** Variables override all files. Some were renamed between versions of Spring Boot, so both names are set. */
function addressesOf(store: Store, packages: string, property: (key: string) => string | undefined): Texts {
  const { value: kind } = store;
  const [host, port] = [hostOf(store), String(kind.port)];
  if (kind === REDIS)
    return {
      SPRING_DATA_REDIS_HOST: host,
      SPRING_DATA_REDIS_PORT: port,
      SPRING_DATA_REDIS_PASSWORD: '',
      SPRING_REDIS_HOST: host,
      SPRING_REDIS_PORT: port,
      SPRING_REDIS_PASSWORD: '',
    };
  if (kind === MONGODB) return { SPRING_DATA_MONGODB_URI: urlOf(store), SPRING_MONGODB_URI: urlOf(store) };
  if (kind === KAFKA) return { SPRING_KAFKA_BOOTSTRAP_SERVERS: urlOf(store) };
  if (kind.user === undefined) return {};
  const scheme = kind === MARIADB && packages.includes('mariadb') ? 'mariadb' : kind.scheme;
  const users = ['datasource', ...['r2dbc', 'flyway', 'liquibase'].filter((name) => property(`spring.${name}.url`))];
  const urls = users.map((name) => {
    const declared = property(`spring.${name}.url`) ?? '';
    return [
      `SPRING_${name.toUpperCase()}_URL`,
      urlOf(store, storeOfUrl(declared) === kind ? declared : `jdbc:${scheme}://host`),
    ] as const;
  });
  return { ...Object.fromEntries(urls), SPRING_DATASOURCE_USERNAME: kind.user, SPRING_DATASOURCE_PASSWORD: PASSWORD };
}

function findJar(app: Folder): Fact {
  const built = ['target', 'build/libs']
    .flatMap((folder) => app.list(folder).map((name) => `${folder}/${name}`))
    .find((file) => /(?<!-plain|-sources|-javadoc|-tests)\.[jw]ar$/.test(file));
  if (built !== undefined) return fact(built, `${app.pathOf(posix.dirname(built))}, with flags for a fast boot`);
  const reason = 'the build writes this file';
  if (app.has('pom.xml')) {
    const pom = app.read('pom.xml').replaceAll(/<!--[^]*?-->|<(dependencies|plugins|profiles)>[^]*?<\/\1>/g, '');
    const element = (name: string): string | undefined =>
      [pom.replace(/<parent>[^]*?<\/parent>/, ''), pom]
        .map((text) => new RegExp(`<${name}>([^<]*)`).exec(text)?.[1])
        .find(Boolean);
    const name = (element('finalName') ?? `${element('artifactId')}-${element('version')}`).replaceAll(
      /\$\{(?:project\.)?([\w.]+)\}/g,
      (all, key: string) => element(key) ?? all,
    );
    return guess(`target/${name}.${element('packaging') === 'war' ? 'war' : 'jar'}`, reason);
  }
  const name = app.search(/^settings\.gradle/, /rootProject\.name *= *["'](.+)["']/)?.value ?? basename(app.absolute);
  const version = app.search(/^(build\.gradle|gradle\.properties)/, /^version *=? *["']?([\w.-]+)/m)?.value;
  return guess(`build/libs/${name}${version === undefined ? '' : `-${version}`}.jar`, reason);
}

function buildCommand(app: Folder): string {
  const tool = (name: string): string =>
    app
      .upwards(`${name}w`)
      .find(app.has)
      ?.replace(/^(?!\.)/, './') ?? name;
  const pom = app.upwards('pom.xml').findLast(app.has);
  return pom === undefined
    ? `${tool('gradle')} bootJar`
    : `${tool('mvn')} ${pom === 'pom.xml' ? '' : `-f ${pom} `}-DskipTests package`;
}
