import { existsSync, readFileSync } from 'node:fs';

const STATES: Readonly<Record<string, TcpSocket['state']>> = { '01': 'established', '0A': 'listening' };

export interface SocketEndpoint {
  /**
   * An IPv4 address or `::1`. Other IPv6 addresses are reduced to their last four bytes, which is correct for wildcard
   * and IPv4-mapped addresses.
   */
  readonly address: string;
  readonly port: number;
}

export interface TcpSocket extends SocketEndpoint {
  readonly peer: SocketEndpoint;
  readonly state: 'listening' | 'established' | 'other';
  readonly inode: string;
  readonly uid: number;
}

/**
 * The TCP sockets in the network namespace of a process.
 * @param onlyOpen whether to skip sockets that no process holds, which are most if each request has its own connection
 */
export function socketsOf(pid: number | 'self', onlyOpen = false): readonly TcpSocket[] {
  return [`/proc/${pid}/net/tcp`, `/proc/${pid}/net/tcp6`].filter(existsSync).flatMap((table) =>
    readFileSync(table, 'utf8')
      .trim()
      .split('\n')
      .slice(1)
      .flatMap((line) => {
        const [, local = '', peer = '', state = '', , , , uid, , inode = ''] = line.trim().split(/\s+/);
        if (onlyOpen && inode === '0') return [];
        return {
          ...parseEndpoint(local),
          peer: parseEndpoint(peer),
          state: STATES[state] ?? 'other',
          inode,
          uid: Number(uid),
        };
      }),
  );
}

function parseEndpoint(text: string): SocketEndpoint {
  const [address = '', port = ''] = text.split(':');
  const ipv4 = [...Buffer.from(address.slice(-8), 'hex')].reverse().join('.');
  return { address: ipv4 === '0.0.0.1' ? '::1' : ipv4, port: Number.parseInt(port, 16) };
}
