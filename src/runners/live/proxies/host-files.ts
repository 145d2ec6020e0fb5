// The driver and the preload talk through two files for each host, since `connect` and `listen` cannot wait for an answer.
import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import type { Routing } from './redirect.ts';

/** The variable with the path of a host's files, without their extensions. */
export const HOST_FILES = 'CAPCHECK_HOST_FILES';

/** From the driver to the Node processes of a host. */
export interface RouteTable extends Pick<Routing, 'folder' | 'addresses'> {
  readonly address: string;
  /** Whether the driver may ask for the sources of writes. */
  readonly hasCalls: boolean;
  /** Real ports by `ADDRESS:PORT` of a host. */
  readonly routes: Readonly<Record<string, number>>;
  /** The real ports that its command lines may name. They need no further translation. */
  readonly realPorts: readonly number[];
  /** Variables that keep other programs away from foreign servers, but would mislead Node's libraries. */
  readonly guards: Readonly<Record<string, string>>;
}

/** From a Node process to the driver. */
export type Notice =
  | { readonly type: 'listening'; readonly port: number; readonly realPort: number }
  | { readonly type: 'idle' }
  | { readonly type: 'unresolved' | 'foreign'; readonly name: string };

export class HostFiles {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  writeTable(table: RouteTable): void {
    writeFileSync(`${this.path}.next`, JSON.stringify(table));
    renameSync(`${this.path}.next`, `${this.path}.routes`);
  }

  readTable(): RouteTable {
    return JSON.parse(readFileSync(`${this.path}.routes`, 'utf8')) as RouteTable;
  }

  get noticesPath(): string {
    return `${this.path}.notices`;
  }

  notify(notice: Notice): void {
    appendFileSync(this.noticesPath, `${JSON.stringify({ ...notice, pid: process.pid })}\n`);
  }

  /** Omits the `listening` and `idle` notices of processes that have exited. */
  readNotices(): readonly Notice[] {
    const lines = readFileSync(this.noticesPath, 'utf8').split('\n').slice(0, -1);
    return lines
      .map((line) => JSON.parse(line) as Notice & { readonly pid: number })
      .filter(({ type, pid }) => type === 'unresolved' || type === 'foreign' || isRunning(pid));
  }

  /** The real port of each port on which a Node process of the host listens. */
  readPorts(): ReadonlyMap<number, number> {
    return new Map(this.readNotices().flatMap((one) => (one.type === 'listening' ? [[one.port, one.realPort]] : [])));
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
