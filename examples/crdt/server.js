// A replica of a set of tags, with one bug for docs/tutorials/replicated-service.md to find. It answers from its own
// Yjs document, and sends its changes to the other replicas over WebSockets.
import { createServer } from 'node:http';
import { WebSocketServer } from 'ws';
import * as Y from 'yjs';
import { keepConnected } from './connection.js';
import { openDocument } from './storage.js';

const doc = openDocument('tags.log');
const tags = doc.getMap('tags');

const server = createServer(({ method, url }, response) => {
  if (method === 'PUT') tags.set(url.slice(1), true);
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(method === 'PUT' ? null : [...tags.keys()]));
}).listen(3000);

new WebSocketServer({ server }).on('connection', (socket) => {
  socket.on('message', (update) => Y.applyUpdate(doc, update, 'peer'));
  socket.on('error', console.error);
});

function replicateTo(peer) {
  const outbox = [];
  const link = keepConnected(`ws://${peer}:3000`, () => {
    for (const update of outbox.splice(0)) link.send(update);
  });
  doc.on('update', (update, origin) => {
    if (origin === 'peer') return;
    if (link.isOpen()) link.send(update);
    else outbox.push(update);
  });
}

for (const peer of process.env.PEERS.split(',')) {
  if (peer !== process.env.HOSTNAME) replicateTo(peer);
}
