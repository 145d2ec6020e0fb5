import type { Store } from '../environment/choose-stores.ts';
import type { Fact, Texts, Variables, Words } from '../fact.ts';
import type { Folder } from '../folder.ts';
import type { UsedVariables } from '../sources/code-variables.ts';
import type { Image } from '../sources/dockerfile.ts';

/** The conventions of a language or a framework. */
export interface Stack {
  readonly name: string;
  /** Matches the files that mark the folder of an application. The text before the match is that folder. */
  readonly marker: RegExp;
  /** Matches the files with its code and configuration. */
  readonly code: RegExp;
  /** Tells a service from a library, a front end or tooling. */
  hasServer(app: Folder): boolean;
  /** A text with the names of the dependencies. */
  packages(app: Folder): string;
  /** Adds the variables whose names do not appear in the code. */
  variables?(app: Folder, found: UsedVariables): UsedVariables;
  /** Any name of the database that its files configure, or `embedded`. */
  database?(app: Folder, env: Variables): Fact | undefined;
  /** Start commands that its own files declare. */
  starts?(app: Folder): readonly Fact<Words>[];
  isServer(app: Folder, argv: Words): boolean;
  /** A declared command in the form that runs in the checkout; undefined if it is not one of this stack. */
  localize(app: Folder, argv: Words): Words | undefined;
  defaultPort(app: Folder): Fact<number>;
  describe(situation: Situation): Service;
}

/** All that is known without the conventions of the stack. */
export interface Situation {
  readonly app: Folder;
  /** The main file, if the user has named it. */
  readonly entry: string | undefined;
  readonly image: Image | undefined;
  /** As it is declared. */
  readonly server: Fact<Words> | undefined;
  readonly port: number;
  /** The variables as they are declared, and as the test has them. */
  readonly declared: Variables;
  readonly env: Variables;
  readonly used: UsedVariables;
  readonly stores: readonly Store[];
  /** The declared path of the health check, or a likely one. */
  readonly health: Fact | undefined;
}

/** How to run an application. Paths are from its folder. */
export interface Service {
  readonly server: Fact<Words>;
  /** Set if `server` is a module and its arguments for `node()`. */
  readonly module?: { readonly replace: Texts };
  /** Applies if no migration is declared. Empty if the service migrates itself; absent if SQL files may do it. */
  readonly migrate?: readonly Fact<Words>[] | undefined;
  /** Set if SQL files are better than the declared migration. */
  readonly prefersSql?: boolean;
  readonly env?: Variables;
  readonly files?: Fact<Texts> | undefined;
  readonly extraStores?: readonly Store[];
  readonly health?: Fact | undefined;
  /** Commands that the user must run first. */
  readonly prerequisites: readonly string[];
  readonly notes?: readonly string[];
}

/** The value of the first of some flags, as in `--port 80` or `--port=80`. */
export function flagValue(argv: Words, ...flags: Words): string | undefined {
  const words = argv.flatMap((word) => (word.startsWith('-') ? word.split(/=(.*)/s, 2) : word));
  const at = words.findIndex((word) => flags.includes(word));
  return at < 0 ? undefined : words[at + 1];
}
