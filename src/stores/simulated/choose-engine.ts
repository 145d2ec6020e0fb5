import { UnknownNameError } from '../../support/unknown-name-error.ts';

export const ENGINES = ['server', 'embedded'] as const;

/**
 * Whether a store runs its real server. The option `engine` decides, or else the variable. Without either, the server is
 * used if it can run on this machine.
 *
 * @throws UnknownNameError for an unknown engine in the variable
 */
export function usesServer(option: string | undefined, variable: string, canRunServer: () => boolean): boolean {
  const name = option ?? (process.env[variable] || undefined);
  if (name === undefined) return canRunServer();
  if (!ENGINES.some((engine) => engine === name)) throw new UnknownNameError(`engine in ${variable}`, name, ENGINES);
  return name === 'server';
}
