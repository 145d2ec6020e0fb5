import { posix, relative, resolve } from 'node:path';
import { UsageError } from '../../../support/usage-error.ts';
import { best, type Folder } from '../folder.ts';
import { DJANGO } from './django.ts';
import { GO } from './go.ts';
import { NODE } from './node.ts';
import { OTHER } from './other.ts';
import { PYTHON } from './python.ts';
import { RAILS } from './rails.ts';
import { SPRING } from './spring.ts';
import type { Stack } from './stack.ts';

/** Node is late, since applications of all stacks have a package.json for their front end. */
const STACKS: readonly Stack[] = [DJANGO, RAILS, SPRING, GO, PYTHON, OTHER, NODE];
const MAX_DEPTH = 3;

export interface Application {
  readonly app: Folder;
  readonly stack: Stack;
  /** The main file from `app`, if the user has named it. */
  readonly entry: string | undefined;
  /** The folders of further services. */
  readonly others: readonly string[];
}

/**
 * @param given the folder or the main file of the application
 * @throws UsageError if that does not exist
 */
export function findApplication(root: Folder, given: string = '.'): Application {
  if (!root.has(given)) throw new UsageError(`file not found: "${given}".`);
  const path = relative(root.absolute, resolve(root.absolute, given)).replaceAll('\\', '/') || '.';
  const isFile = root.hasFile(path);
  const top = isFile ? root : root.at(path);
  const stacks = isFile
    ? STACKS.filter(({ code }) => code.test(posix.extname(path) === '' ? `${path}.js` : path))
    : STACKS;
  const found = stacks.flatMap((stack) =>
    [...new Set(top.find(stack.marker).map((file) => file.replace(stack.marker, '') || '.'))]
      .filter((folder) =>
        isFile ? folder === '.' || path.startsWith(`${folder}/`) : folder.split('/').length <= MAX_DEPTH,
      )
      .map((folder) => top.at(folder))
      .map((app) => ({ app, stack, hasServer: stack.hasServer(app) })),
  );
  const score = ({ app, stack, hasServer }: (typeof found)[number]): number => {
    const depth = app.upwards('').length;
    const hint =
      Number(/(backend|server|api)$/.test(app.path)) -
      2 * Number(/front|client|\bui\b|site|tool|script|demo/.test(app.path));
    return (
      20 * Number(hasServer) +
      (isFile ? depth : hint - 2 * depth) +
      3 * Number(hasServer && stack !== NODE && stack !== PYTHON)
    );
  };
  const { app, stack } = best(found, score) ?? {
    app: top,
    stack: isFile ? (stacks.at(-1) ?? OTHER) : ([NODE, PYTHON].find((one) => one.hasServer(top)) ?? OTHER),
  };
  const others = found
    .filter(
      (one) => one.hasServer && !['.', app.path].includes(one.app.path) && (app.path !== '.' || one.stack !== stack),
    )
    .map((one) => one.app.path);
  return { app, stack, entry: isFile ? app.pathTo(path) : undefined, others: [...new Set(others)] };
}
