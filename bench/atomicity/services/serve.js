import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

/** Whether the service has a guard. The benchmark removes one at a time. */
export const has = (guard) => process.env.WITHOUT !== guard;

export function refuse(reason) {
  throw Object.assign(new Error(reason), { status: 409 });
}

/** Serves each handler as `/NAME?ARGUMENTS`. */
export function serve(handlers) {
  const answer = async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://api');
    try {
      await handlers[pathname.slice(1)](Object.fromEntries(searchParams));
      response.end();
    } catch (error) {
      response.writeHead(error.status ?? 500).end(error.message);
    }
  };
  createServer((request, response) => void answer(request, response)).listen(3000);
}

export async function repeat(pauseMillis, work) {
  for (;;) {
    await work().catch((error) => console.error(error.message));
    await sleep(pauseMillis);
  }
}
