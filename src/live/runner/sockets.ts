import { existsSync, readFileSync } from 'node:fs';

const LISTENING = '0A';

export interface TcpSocket {
  /** The local IPv4 address; for IPv6, the last four bytes, which is right for wildcard and mapped addresses. */
  readonly address: string;
  readonly port: number;
  readonly isListening: boolean;
  readonly inode: string;
}

/** The TCP sockets in the network namespace of a process. */
export function socketsOf(pid: number | 'self'): readonly TcpSocket[] {
  return [`/proc/${pid}/net/tcp`, `/proc/${pid}/net/tcp6`].filter(existsSync).flatMap((table) =>
    readFileSync(table, 'utf8')
      .trim()
      .split('\n')
      .slice(1)
      .map((line) => {
        const [, local = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/);
        const [hex = '', port = ''] = local.split(':');
        const address = [...Buffer.from(hex.slice(-8), 'hex')].reverse().join('.');
        return { address, port: Number.parseInt(port, 16), isListening: state === LISTENING, inode };
      }),
  );
}
