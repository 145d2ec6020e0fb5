// Adds `--supervise` for the roles that turn out to need it. As a flag, the choice reaches plans, cases, other threads
// and the commands that a result prints.
import { resolve } from 'node:path';
import { NeedsEngineError } from '../../definition/needs-engine-error.ts';
import type { Terminal } from '../../report/terminal.ts';
import type { TestModule } from '../../services/load-catalogue.ts';
import { attempt } from '../../support/attempt.ts';

/** Adds the roles that have been moved so far to the modules of a search. Those of a case keep their recorded flags. */
export type WithEngines = (modules: readonly (string | TestModule)[]) => readonly (string | TestModule)[];

/** Performs a command, and starts it over whenever another role needs the supervisor. */
export async function choosingEngines<T>(
  terminal: Pick<Terminal, 'err'>,
  perform: (withEngines: WithEngines) => Promise<T>,
): Promise<T> {
  const rolesByFile = new Map<string, string[]>();
  // A reference system needs no file, so it runs even if the working directory is gone.
  const rolesOf = ({ file }: TestModule): string[] => rolesByFile.getOrInsert(attempt(() => resolve(file)) ?? file, []);
  const withEngines: WithEngines = (modules) =>
    modules.map((one) => (typeof one === 'string' ? one : supervising(one, rolesOf(one))));
  for (;;)
    try {
      return await perform(withEngines);
    } catch (error) {
      if (!(error instanceof NeedsEngineError)) throw error;
      const { file, role } = error.refused;
      const roles = rolesByFile.get(file);
      if (roles === undefined || roles.includes(role)) throw error;
      roles.push(role);
      const [reason] = error.message.replace(/^\S+ /, '').split(/\.(?:\s|$)|\n/);
      terminal.err(`capcheck: ${role} runs on the slower supervisor (--supervise ${role}), since ${reason}.\n`);
    }
}

function supervising(module: TestModule, roles: readonly string[]): TestModule {
  if (roles.length === 0) return module;
  const supervised = [...(module.overrides?.supervised ?? []), ...roles].sort();
  return {
    ...module,
    overrides: { ...module.overrides, supervised },
    options: { ...module.options, supervise: supervised.join() },
  };
}
