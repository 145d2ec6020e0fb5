// Entry point of a `library()` node. Its arguments are the URL of the module and the port.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { jsonOf } from '../../../support/json-data.ts';

const [url = '', port] = process.argv.slice(2);
const exported = (await import(url)) as Readonly<Record<string, unknown>>;
// Include the default export's properties, because Node doesn't detect every named export of a CommonJS module.
const functions: Readonly<Record<string, unknown>> = { ...Object(exported['default']), ...exported };

type Reply = readonly [status: number, body: string | undefined];

function replyWith(name: string, result: unknown): Reply {
  try {
    return [200, jsonOf(result)];
  } catch (error) {
    return [422, jsonOf(`library function ${name} must return JSON data: ${(error as Error).message}`)];
  }
}

async function call(name: string, body: string): Promise<Reply> {
  const target = Object.hasOwn(functions, name) ? functions[name] : undefined;
  if (typeof target !== 'function') return [404, jsonOf(`${url} exports no function ${name}`)];
  try {
    return replyWith(name, await target(body === '' ? null : JSON.parse(body)));
  } catch (error) {
    if (error instanceof Error && error.name === 'Refused') return [409, jsonOf(error.message)];
    console.error(error);
    return [500, jsonOf(String(error))];
  }
}

createServer((request, response) => {
  text(request)
    .then((body) => call(request.url!.slice(1), body))
    .then(([status, body]) => response.writeHead(status, { 'content-type': 'application/json' }).end(body))
    .catch(() => response.destroy());
}).listen(Number(port));
