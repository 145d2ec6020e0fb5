// A gateway that gives each request an id, and retries it once.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

async function handle({ method, url }, response) {
  const headers = { 'x-request-id': randomUUID() };
  const forward = () => fetch(`http://api:8000${url}`, { method, headers, signal: AbortSignal.timeout(500) });
  try {
    const reply = await forward().catch(forward);
    const body = await reply.text();
    response.writeHead(reply.status, { 'content-type': 'application/json' }).end(body);
  } catch {
    response.writeHead(502).end();
  }
}

createServer((request, response) => void handle(request, response)).listen(3000);
