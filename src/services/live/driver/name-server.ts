import { createSocket } from 'node:dgram';
import { once } from 'node:events';

const HEADER_BYTES = 12;
const TYPE_A = 1;
/** A response with recursion available and the code NXDOMAIN (RFC 1035, section 4.1.1). */
const NO_SUCH_NAME = 0x8183;

/** Starts a DNS server that rejects every name. The run's hosts are in /etc/hosts, so only unknown names reach it. */
export async function startNameServer(address: string, onUnknown: (name: string) => void): Promise<void> {
  const server = createSocket('udp4').on('message', (query, sender) => {
    const labels: string[] = [];
    let at = HEADER_BYTES;
    for (; at < query.length && query[at] !== 0; at += 1 + query[at]!)
      labels.push(query.toString('latin1', at + 1, at + 1 + query[at]!));
    // The question ends with a zero byte, its type and its class.
    if (at + 5 > query.length) return;
    const reply = Buffer.from(query.subarray(0, at + 5)).fill(0, 6, HEADER_BYTES);
    reply.writeUInt16BE(NO_SUCH_NAME, 2);
    server.send(reply, sender.port, sender.address, () => undefined);
    if (query.readUInt16BE(at + 1) === TYPE_A) onUnknown(labels.join('.'));
  });
  await once(server.bind(53, address), 'listening');
}
