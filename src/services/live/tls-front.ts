// Entry point of the process that terminates TLS for a node with aliases. Takes the certificate path as its argument.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { createServer } from 'node:tls';

const POLL_MILLIS = 50;
const certificate = process.argv[2]!;
const connectToFake = (): Socket => connect({ host: process.env['CAPCHECK_BIND']!, port: 80, noDelay: true });

async function isListening(): Promise<boolean> {
  const probe = connectToFake();
  const [result] = await Promise.allSettled([once(probe, 'connect')]);
  probe.destroy();
  return result.status === 'fulfilled';
}

// Wait for the fake first, since a host counts as ready as soon as anything on it listens.
while (!(await isListening())) await sleep(POLL_MILLIS);

createServer({ cert: readFileSync(certificate), key: readFileSync(`${certificate}.key`), noDelay: true }, (client) =>
  pipeline(client, connectToFake(), client, () => undefined),
).listen(443);
