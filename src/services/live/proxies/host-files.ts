// The driver and preload communicate through two files per host, since `connect` and `listen` can't await a reply.
import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { attempt } from '../../../support/attempt.ts';
import type { Routing } from './redirect.ts';

/** The variable with the path of a host's files, without their extensions. */
export const HOST_FILES = 'CAPCHECK_HOST_FILES';

/** Sent from the driver to a host's Node processes. */
export interface RouteTable extends Pick<Routing, 'folder' | 'addresses' | 'earlierPorts'> {
  readonly address: string;
  /** Whether the driver may ask for the sources of writes. */
  readonly hasCalls: boolean;
  /** Real ports by `ADDRESS:PORT` of a host. */
  readonly routes: Readonly<Record<string, number>>;
  /** Real ports that may appear in the host's command lines. They must not be translated again. */
  readonly realPorts: readonly number[];
  /**
   * Environment variables that stop non-Node programs from reaching servers outside the test. They would mislead Node's
   * libraries.
   */
  readonly guards: Readonly<Record<string, string>>;
}

/** Sent from a Node process to the driver. */
export type Notice =
  | { readonly type: 'listening'; readonly port: number; readonly realPort: number }
  | { readonly type: 'idle' }
  | { readonly type: 'unresolved' | 'foreign'; readonly name: string };

export class ProxiedFiles {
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

  /** Reads the host's notices, except for `listening` and `idle` notices from processes that have exited. */
  readNotices(): readonly Notice[] {
    const lines = readFileSync(this.noticesPath, 'utf8').split('\n').slice(0, -1);
    return lines
      .map((line) => JSON.parse(line) as Notice & { readonly pid: number })
      .filter(({ type, pid }) => type === 'unresolved' || type === 'foreign' || attempt(() => process.kill(pid, 0)));
  }

  /** Maps each port that the host's Node processes listen on to its real port. */
  readPorts(): ReadonlyMap<number, number> {
    return new Map(this.readNotices().flatMap((one) => (one.type === 'listening' ? [[one.port, one.realPort]] : [])));
  }
}
