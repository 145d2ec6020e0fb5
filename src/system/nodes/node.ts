import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { nodeArgv } from '../../support/processes.ts';
import { checkOptions } from '../../support/unknown-name-error.ts';
import type { NodeDefinition } from '../node-definition.ts';
import { ServiceError } from '../service-error.ts';

export interface NodeOptions {
  /** Number of hosts that run the program. Default: 1. */
  readonly count?: number;
  /** The whole environment, beside `HOSTNAME` and `NODE_ENV=production`. Nothing is inherited. */
  readonly env?: Readonly<Record<string, string>>;
  /** Command-line arguments after the entry file. */
  readonly args?: readonly string[];
}

/**
 * A Node program, unmodified. Its working directory is the folder of the test file. It restarts half a second after it
 * exits.
 *
 * @param entry the main module, relative to the test file: CommonJS, ESM or TypeScript
 * @throws RangeError if `count` is not a positive integer; UnknownNameError for an unknown option
 */
export function node(entry: string, options: NodeOptions = {}): NodeDefinition {
  checkOptions('node', options, { count: undefined, env: undefined, args: undefined });
  const { count = 1, env = {}, args = [] } = options;
  if (!Number.isInteger(count) || count < 1)
    throw new RangeError(`node("${entry}"): count must be a positive integer, not ${count}`);
  const find = (directory: string, who: string): string => {
    const file = resolve(directory, entry);
    if (existsSync(file)) return realpathSync(file);
    throw new ServiceError(`${who}: file not found: ${file}. The path of node() is relative to the test file.`);
  };
  return {
    count,
    async prepare({ role, directory }) {
      const file = find(directory, role);
      return { boot: (machine) => void machine.spawn({ entry: file, env, args, cwd: directory }) };
    },
    live: {
      mayNotListen: true,
      processes: ({ host, directory }) => [
        {
          argv: [...nodeArgv(find(directory, host.name)), ...args],
          env: { HOSTNAME: host.name, NODE_ENV: 'production', ...env },
          cwd: 'test',
        },
      ],
    },
  };
}
