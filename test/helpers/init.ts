import { valuesOf } from '../../src/actions/init/fact.ts';
import { blanksOf, type Choices, type FirstTest, planFirstTest } from '../../src/actions/init/first-test.ts';
import { formatTest } from '../../src/actions/init/format-test.ts';
import { writeProject } from './project.ts';

type Texts = Readonly<Record<string, string>>;

export interface Initialized {
  readonly test: FirstTest;
  readonly text: string;
  readonly server: string;
  readonly migrate: readonly string[];
  readonly stores: Texts;
  readonly env: Texts;
  /** The port and the path. */
  readonly health: string;
  readonly blanks: readonly string[];
  readonly notes: string;
}

/** The test that `init` writes for a repository with these files. */
export function init(files: Texts, choices?: Choices): Initialized {
  const test = planFirstTest(writeProject(files), choices);
  return {
    test,
    text: formatTest(test),
    server: test.server.value.join(' '),
    migrate: test.migrate.map(({ value }) => value.join(' ')),
    stores: Object.fromEntries(test.stores.map(({ role, value }) => [role, value.factory])),
    env: valuesOf(test.env),
    health: `${test.port.value}${test.health.value}`,
    blanks: blanksOf(test),
    notes: test.notes.join('\n'),
  };
}

export function nodeProject(packages: readonly string[], scripts: Texts = {}): Texts {
  const dependencies = Object.fromEntries(packages.map((name) => [name, '*']));
  return { 'package.json': JSON.stringify({ dependencies, scripts }), 'server.js': '' };
}

export function virtualEnvironment(...programs: readonly string[]): Texts {
  return Object.fromEntries(['python', ...programs].map((name) => [`.venv/bin/${name}`, '']));
}
