// Entry point of a `library()` node. Its arguments are the URL of the module and the port.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { jsonOf } from '../../../support/json-data.ts';

const [url = '', port] = process.argv.slice(2);
const exported = (await import(url)) as Readonly<Record<string, unknown>>;
// Include the default export's properties, because Node doesn't detect every named export of a CommonJS module.
const functions: Readonly<Record<string, unknown>> = { ...Object(exported['default']), ...exported };

/** `alone` is set for a promise that settled while no other call ran here: in the same event, or after a wait. */
type Reply = readonly [status: number, body: string | undefined, alone?: 'at-once' | 'waited'];

let [begun, running] = [0, 0];

function replyWith(name: string, result: unknown, alone: Reply[2]): Reply {
  try {
    return alone === undefined ? [200, jsonOf(result)] : [200, jsonOf(result), alone];
  } catch (error) {
    return [422, jsonOf(`library function ${name} must return JSON data: ${(error as Error).message}`)];
  }
}

async function call(name: string, body: string): Promise<Reply> {
  const target = Object.hasOwn(functions, name) ? functions[name] : undefined;
  if (typeof target !== 'function') return [404, jsonOf(`${url} exports no function ${name}`)];
  const [number, wasIdle] = [++begun, running++ === 0];
  let hasWaited = false;
  const nextEvent = setImmediate(() => (hasWaited = true));
  try {
    const returned: unknown = target(body === '' ? null : JSON.parse(body));
    const result = await returned;
    const isAlone = !Object.is(result, returned) && wasIdle && number === begun;
    return replyWith(name, result, isAlone ? (hasWaited ? 'waited' : 'at-once') : undefined);
  } catch (error) {
    if (error instanceof Error && error.name === 'Refused') return [409, jsonOf(error.message)];
    console.error(error);
    return [500, jsonOf(String(error))];
  } finally {
    running--;
    clearImmediate(nextEvent);
  }
}

createServer((request, response) => {
  text(request)
    .then((body) => call(request.url!.slice(1), body))
    .then(([status, body, alone]) =>
      response.writeHead(status, { 'content-type': 'application/json', ...(alone && { alone }) }).end(body),
    )
    .catch(() => response.destroy());
}).listen(Number(port));
