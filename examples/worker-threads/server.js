// Issues numbered receipts, which a worker thread signs. With --reserve, a request takes its number before it waits.
import { createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, MessageChannel, parentPort, Worker } from 'node:worker_threads';

if (isMainThread) {
  const signer = new Worker(new URL(import.meta.url));
  const reserves = process.argv.includes('--reserve');
  const series = randomUUID().slice(0, 8);
  let last = 0;

  createServer(async (_request, response) => {
    const id = `${series}-${reserves ? ++last : last + 1}`;
    const { port1, port2 } = new MessageChannel();
    signer.postMessage({ id, port: port2 }, [port2]);
    const [signature] = await once(port1, 'message');
    if (!reserves) last++;
    response.writeHead(201, { 'content-type': 'application/json' }).end(JSON.stringify({ id, signature }));
  }).listen(8000);
} else {
  parentPort.on('message', async ({ id, port }) => {
    // Stands for slow work, since computing takes almost no virtual time.
    await sleep(20);
    port.postMessage(createHmac('sha256', 'secret').update(id).digest('hex'), []);
    port.close();
  });
}
