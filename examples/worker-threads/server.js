// Issues numbered receipts, which a worker thread signs. With --reserve, a request takes its number before it waits.
import { createHmac, randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { isMainThread, MessageChannel, parentPort, Worker } from 'node:worker_threads';

if (isMainThread) {
  const signer = new Worker(new URL(import.meta.url));
  const reserves = process.argv.includes('--reserve');
  const series = randomUUID().slice(0, 8);
  let last = 0;

  createServer((_request, response) => {
    const id = `${series}-${reserves ? ++last : last + 1}`;
    const { port1, port2 } = new MessageChannel();
    signer.postMessage({ id, port: port2 }, [port2]);
    port1.once('message', (signature) => {
      if (!reserves) last++;
      response.writeHead(201, { 'content-type': 'application/json' }).end(JSON.stringify({ id, signature }));
    });
  }).listen(8000);
} else {
  parentPort.on('message', ({ id, port }) => {
    // Stands for slow work, since computing takes almost no virtual time.
    setTimeout(() => {
      port.postMessage(createHmac('sha256', 'secret').update(id).digest('hex'), []);
      port.close();
    }, 20);
  });
}
