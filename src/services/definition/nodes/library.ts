import { fileURLToPath, pathToFileURL } from 'node:url';
import { entryFile } from '../../../support/package-files.ts';
import { checkOptions } from '../../../support/options.ts';
import { SERVICE_PROGRAMS } from '../../support/programs.ts';
import { Refused } from '../clients/client-errors.ts';
import { functionNameOf } from '../tests/call-types.ts';
import { InvalidResultError } from '../tests/service-error.ts';
import type { ClientContext, ClientFunctions } from '../tests/test-definition.ts';
import { uninterrupted } from './interleaving.ts';
import { type NodeOptions, nodeProcess, PROCESS_OPTIONS } from './node.ts';
import { defineNode, type LibraryNode } from './node-definition.ts';

const PORT = 7411;

/**
 * Defines a Node process that loads a module and lets clients call its exported functions. Like a client function, each
 * export takes the input of the operation with the same name, and returns JSON data or throws. A test with one library
 * role needs no `client`. Otherwise, use `http.post('http://HOST:7411/NAME', input)`, where status 409 means `Refused`.
 * Outputs are typed `any` unless you pass the module's type: `library<typeof import('./notes.js')>('./notes.js')`.
 *
 * @param module a CommonJS, ESM or TypeScript file, relative to the test file
 * @throws RangeError if `count` is not a positive integer, or UnknownNameError for an unknown option
 * @experimental
 * @example
 * ```ts
 * import { defineTest, library, redis, workloads } from 'capcheck';
 *
 * // limiter.js exports the function `take`.
 * export default defineTest({
 *   nodes: { redis: redis(), app: library('./limiter.js', { count: 2 }) },
 *   workload: workloads.limit({ max: 3 }),
 * });
 * ```
 */
export function library<Exports extends object = object>(
  module: string,
  options: Omit<NodeOptions, 'args' | 'cwd' | 'aliases'> = {},
): LibraryNode<NoInfer<Exports>> {
  checkOptions('library()', options, PROCESS_OPTIONS);
  const server = fileURLToPath(entryFile(SERVICE_PROGRAMS.libraryServer));
  const launch = (file: string) => ({ entry: server, args: [pathToFileURL(file).href, String(PORT)] });
  return defineNode({ ...nodeProcess('library', module, options, launch), isLibrary: true });
}

/** The `client` that calls the functions of a library. Each client stays with one node, which may hold its state. */
export function libraryClient(
  role: string,
  count: number,
  operations: readonly string[],
): (context: ClientContext) => ClientFunctions<object> {
  return ({ home }) =>
    Object.fromEntries(
      operations.map(functionNameOf).map((name) => [name, (input: unknown) => call(home(role), name, input, count)]),
    );
}

/**
 * Uses `node:http`, because loading and running `fetch` in every client process would take a fifth of a simulated run's
 * time.
 */
function post(
  url: string,
  body: string | undefined,
): Promise<{ readonly status: number; readonly text: string; readonly alone: unknown }> {
  return new Promise((resolve, reject) => {
    const request = process.getBuiltinModule('node:http').request(url, { method: 'POST' }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (part: string) => (text += part));
      response
        .on('error', reject)
        .on('end', () => resolve({ status: response.statusCode!, text, alone: response.headers['alone'] }));
    });
    request.on('error', reject).end(body);
  });
}

async function call(host: string, name: string, input: unknown, count: number): Promise<unknown> {
  const { status, text, alone } = await post(`http://${host}:${PORT}/${name}`, JSON.stringify(input));
  const output: unknown = text === '' ? undefined : JSON.parse(text);
  // While a call waits, those on other hosts go on.
  if (alone === 'at-once' || (alone === 'waited' && count === 1)) return uninterrupted(output);
  if (status === 200) return output;
  if (status === 409) throw new Refused(String(output));
  if (status === 422) throw new InvalidResultError(String(output));
  // A TypeError signals a bug in the test.
  throw status === 404 ? new TypeError(String(output)) : new Error(String(output));
}
