import { UnknownNameError } from '../../../support/unknown-name-error.ts';

export const ENGINES = ['server', 'embedded'] as const;

/**
 * Whether a store runs its real server. The `engine` option takes precedence over the environment variable. If neither
 * is set, the server is used if it can run on this machine.
 * @throws UnknownNameError if the variable is set to an unknown engine
 */
export function usesServer(option: string | undefined, variable: string, canRunServer: () => boolean): boolean {
  const name = option ?? (process.env[variable] || undefined);
  if (name === undefined) return canRunServer();
  if (!ENGINES.some((engine) => engine === name)) throw new UnknownNameError(`engine in ${variable}`, name, ENGINES);
  return name === 'server';
}
