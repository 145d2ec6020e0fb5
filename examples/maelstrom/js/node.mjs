// A minimal library for Maelstrom's protocol.
import { createInterface } from 'node:readline';

export const CODES = { timeout: 0, notSupported: 10, keyDoesNotExist: 20, preconditionFailed: 22, txnConflict: 30 };

const TIMEOUT_MILLIS = 1000;

export class RpcError extends Error {
  constructor(code, text) {
    super(text);
    this.code = code;
  }
}

let nodeId;
let lastMsgId = 0;
const pending = new Map();

function send(dest, body) {
  console.log(JSON.stringify({ src: nodeId, dest, body }));
}

/** Sends a request, and returns the body of the reply. Throws an RpcError. */
export async function rpc(dest, body) {
  const msgId = ++lastMsgId;
  const timeout = { type: 'error', code: CODES.timeout, text: `${dest} did not reply` };
  const timer = setTimeout(() => pending.get(msgId)(timeout), TIMEOUT_MILLIS);
  const reply = await new Promise((resolve) => {
    pending.set(msgId, resolve);
    send(dest, { ...body, msg_id: msgId });
  });
  clearTimeout(timer);
  pending.delete(msgId);
  if (reply.type === 'error') throw new RpcError(reply.code, reply.text);
  return reply;
}

async function replyTo(request, handlers) {
  try {
    if (request.type === 'init') nodeId = request.node_id;
    else if (!(request.type in handlers)) throw new RpcError(CODES.notSupported, `unknown type ${request.type}`);
    return { type: `${request.type}_ok`, ...(await handlers[request.type]?.(request)) };
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    return { type: 'error', code: error.code, text: error.message };
  }
}

/** Handles requests concurrently. `handlers` has a function for each type, which returns the fields of the reply. */
export function serve(handlers) {
  createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, body } = JSON.parse(line);
    if ('in_reply_to' in body) pending.get(body.in_reply_to)?.(body);
    else void replyTo(body, handlers).then((reply) => send(src, { ...reply, in_reply_to: body.msg_id }));
  });
}
