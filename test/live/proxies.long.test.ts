import { expect, test } from 'vitest';
import { runConfined } from '../helpers/live/atomic-examples.ts';
import { besideNeighbours } from '../helpers/live/neighbours.ts';

test.for([
  ['fixed-port', [], /saw KeyError;/],
  ['fixed-port', [8000], /api exited 3 times.*Address already in use.*--port 8000 or PORT/s],
  ['hard-coded-name', [6379], /api exited 3 times.*only Node programs can resolve host names/s],
  ['hard-coded-alias', [80, 443], /saw KeyError;/],
  ['hard-coded-alias', [8000], /api: port 8000 is in use by another process/],
  ['migrated', [3306], /saw KeyError;/],
  ['in-node', [6379, 8000], /saw \+PONG ECONNREFUSED HTTP\/ ENOTFOUND;/],
] as const)('the variant %s beside servers on %j', async ([variant, ports, expected], context) => {
  const output = await besideNeighbours(context, variant, ports);
  expect(output).toMatch(expected);
  expect(output).not.toContain('was visited');
});

test('a connection to a foreign store stops the run before its setup', async (context) => {
  const output = await besideNeighbours(context, 'hard-coded-store', [6379]);
  expect(output).toContain("api connected to 127.0.0.1:6379, which is not one of this test's stores");
});

test.for([
  ['payments', []],
  ['checkout', ['openssl']],
  ['flask', ['gunicorn']],
  ['fastapi', ['uvicorn', 'redis-server']],
] as const)('on a confined machine, %s is violated until it is fixed', async ([example, programs], context) => {
  expect((await runConfined(context, example, 'buggy', programs)).output).toMatch(/atomic\w* +violated/);
  const { code, output } = await runConfined(context, example, 'fixed', programs);
  expect(code, output).toBe(0);
});
