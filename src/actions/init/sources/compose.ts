import { posix } from 'node:path';
import { parse } from 'yaml';
import { isOwnSecret, isSecret, MADE_UP_SECRET } from '../environment/secret-variables.ts';
import { blank, fact, type Fact, guess, type Texts, valuesOf, type Variables, type Words } from '../fact.ts';
import type { Folder } from '../folder.ts';
import type { Build } from './dockerfile.ts';
import { readEnvFile } from './env-files.ts';
import { interpolate } from './interpolate.ts';
import { splitWords } from './shell.ts';

export interface ComposeService {
  readonly name: string;
  readonly source: string;
  /** Without its tag; empty if it has none. */
  readonly image: string;
  readonly build: Build | undefined;
  readonly entrypoint: Words | undefined;
  readonly command: Words | undefined;
  readonly env: Variables;
  /** Inside the container. */
  readonly ports: readonly number[];
  readonly healthCheck: string;
  readonly dependencies: readonly string[];
  /** Whether another service waits for its end. */
  readonly isAwaited: boolean;
  /** The paths, from the root, that a database's image runs at its first start. */
  readonly initScripts: readonly string[];
}

type Scalar = string | number | boolean | null;
type Mapping = Words | Readonly<Record<string, Scalar>>;

interface Declared {
  readonly extends?: string | { readonly file?: string; readonly service: string };
  readonly image?: string;
  readonly build?: string | { context?: string; dockerfile?: string; target?: string; args?: Mapping };
  readonly entrypoint?: string | Words;
  readonly command?: string | Words;
  readonly environment?: Mapping;
  readonly env_file?: string | readonly (string | { path: string })[];
  readonly ports?: readonly (string | number | { target: number })[];
  readonly expose?: readonly (string | number)[];
  readonly healthcheck?: { readonly test?: string | Words };
  readonly depends_on?: Words | Readonly<Record<string, { condition?: string } | null>>;
  readonly volumes?: readonly (string | { source?: string; target: string })[];
}

export const COMPOSE_FILE: RegExp = /(^|\/)(docker[-_])?compose([.-][^/]*|\/[^/]+)?\.ya?ml$|^(local|production)\.yml$/;
const MAX_EXTENSIONS = 10;

/** The services of a compose file. Variables come from the template of `.env`, and never from the user's shell. */
export function readCompose(root: Folder, file: string): readonly ComposeService[] {
  const beside = (path: string): string => posix.join(posix.dirname(file), path);
  const known = { ...readEnvFile(root, '.env'), ...readEnvFile(root, beside('.env')) };
  const expandFact = (text: Scalar): Fact => {
    let isGuess = false;
    let missing: string | undefined;
    const lookUp = (name: string): string | undefined => {
      isGuess ||= known[name]?.isGuess === true;
      if (known[name]?.isBlank === true) missing = name;
      return known[name]?.value;
    };
    const value = interpolate(String(text), lookUp, (name, isRequired) => {
      if (!isRequired && !isOwnSecret(name)) return '';
      if (isSecret(name)) isGuess = true;
      else missing = name;
      return isSecret(name) ? MADE_UP_SECRET : '';
    });
    if (missing !== undefined) return blank(value, `the value for which ${file} needs $${missing}`);
    return isGuess ? guess(value, `${file} needs these values`) : fact(value, file);
  };
  const expand = (text: Scalar): string => expandFact(text).value;
  const variables = (mapping?: Mapping): Variables =>
    Object.fromEntries(
      Object.entries(textsOf(mapping))
        .map(([name, text]) => [name, expandFact(text)] as const)
        .filter(([name, { value, isBlank }]) => value !== '' || isBlank === true || isOwnSecret(name)),
    );
  const words = (given?: string | Words): Words | undefined =>
    typeof given === 'string' ? splitWords(expand(given)) : given?.map(expand);

  const services = Object.keys(servicesOf(root, file)).map((name) => [name, declarationOf(root, file, name)] as const);
  return services.map(([name, service]) => {
    const build = typeof service.build === 'string' ? { context: service.build } : service.build;
    const context = posix.join(beside(expand(build?.context ?? '.')), '.');
    const envFiles = [service.env_file ?? []].flat().map((one) => expand(typeof one === 'string' ? one : one.path));
    const mounts = (service.volumes ?? []).map((one) =>
      typeof one === 'string' ? expand(one).split(':') : [one.source, one.target],
    );
    return {
      name,
      source: file,
      image: expand(service.image ?? '').replace(/[:@][^/]*$/, ''),
      build: build && {
        context,
        file: posix.join(context, expand(build.dockerfile ?? 'Dockerfile')),
        target: build.target && expand(build.target),
        args: valuesOf(variables(build.args)),
      },
      entrypoint: words(service.entrypoint),
      command: words(service.command),
      env: Object.assign(
        {},
        ...envFiles.map((path) => readEnvFile(root, beside(path))),
        variables(service.environment),
      ) as Variables,
      ports: [...(service.ports ?? []), ...(service.expose ?? [])].map((port) =>
        Number.parseInt(
          expand(typeof port === 'object' ? port.target : port)
            .split(':')
            .at(-1)!,
          10,
        ),
      ),
      healthCheck: [service.healthcheck?.test ?? []].flat().map(expand).join(' '),
      dependencies: Object.keys(conditionsOf(service)),
      isAwaited: services.some(([, other]) => conditionsOf(other)[name] === 'service_completed_successfully'),
      initScripts: mounts.flatMap(([from, to]) =>
        from !== undefined && to?.includes('initdb.d') ? [beside(from)] : [],
      ),
    };
  });
}

function servicesOf(root: Folder, file: string): Readonly<Record<string, Declared | null>> {
  type Document = { readonly services?: Record<string, Declared | null> } | null;
  return (
    root.parse(
      file,
      (text) => parse(text, { merge: true, uniqueKeys: false, logLevel: 'error', maxAliasCount: -1 }) as Document,
    )?.services ?? {}
  );
}

function declarationOf(root: Folder, file: string, name: string, depth = 0): Declared {
  const own = servicesOf(root, file)[name] ?? {};
  if (own.extends === undefined || depth > MAX_EXTENSIONS) return own;
  const { file: other = posix.basename(file), service } =
    typeof own.extends === 'string' ? { service: own.extends } : own.extends;
  const base = declarationOf(root, posix.join(posix.dirname(file), other), service, depth + 1);
  return { ...base, ...own, environment: { ...textsOf(base.environment), ...textsOf(own.environment) } };
}

/** A name without a value stands for the variable of that name. */
function textsOf(mapping: Mapping | undefined): Texts {
  const pairs = Array.isArray(mapping)
    ? mapping.map((line) => String(line).split(/=(.*)/s))
    : Object.entries(mapping ?? {});
  return Object.fromEntries(pairs.map(([name = '', value]) => [name, String(value ?? `$${name}`)]));
}

function conditionsOf({ depends_on: dependencies }: Declared): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(
    Object.entries<string | { condition?: string } | null>(dependencies ?? {}).map(([key, value]) =>
      typeof value === 'string' ? [value, undefined] : [key, value?.condition],
    ),
  );
}
