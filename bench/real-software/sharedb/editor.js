import { promisify } from 'node:util';
import ReconnectingWebSocket from 'reconnecting-websocket';
import client from 'sharedb/lib/client/index.js';
import { WebSocket } from 'ws';

/** Without a heartbeat, an idle editor never learns that the server has lost power. */
class PingingSocket extends WebSocket {
  constructor(url) {
    super(url);
    const timer = setInterval(() => this.readyState === WebSocket.OPEN && this.ping(), 2000);
    this.on('close', () => clearInterval(timer));
  }
}

const options = {
  WebSocket: PingingSocket,
  maxEnqueuedMessages: 0,
  minReconnectionDelay: 300,
  maxReconnectionDelay: 1000,
};
const connection = new client.Connection(new ReconnectingWebSocket('ws://server:8080', [], options));
const doc = connection.get('lists', 'shopping').on('error', console.error);
await promisify(doc.subscribe).call(doc);

export const add = (item) => promisify(doc.submitOp).call(doc, [{ p: ['items', 0], li: item }]);

export async function read() {
  await promisify(doc.fetch).call(doc);
  return doc.data.items;
}
