import { type ChildProcess, fork } from 'node:child_process';
import { entryFile } from '../../support/package-files.ts';
import type { GatewayReport } from '../definition/nodes/live-role.ts';
import type { Test } from '../definition/tests/test.ts';
import { SERVICE_PROGRAMS } from '../support/programs.ts';

/**
 * The gateway processes for a test's already running servers. Each gateway drops its database when its channel to this
 * process closes, so cleanup happens even if this process is killed.
 */
export class Gateways {
  /** Gateway ports by role. The promise never settles if a gateway fails. */
  readonly ports: Promise<Readonly<Record<string, number>>>;
  /** Notes for the result. Complete once `ports` has settled. */
  readonly caveats: string[] = [];
  readonly #children: ChildProcess[] = [];
  readonly #exits: Promise<unknown>[] = [];
  #isClosing = false;

  constructor({ nodes }: Pick<Test, 'nodes'>, onFailure: (message: string) => void) {
    const entries = Object.entries(nodes).flatMap(([role, { live }]) => {
      if (live?.server === undefined) return [];
      // Detach the gateway, so that Ctrl-C doesn't kill it before it has dropped its database.
      const child = fork(entryFile(SERVICE_PROGRAMS.storeGateway), {
        detached: true,
        execArgv: [],
        stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      });
      this.#children.push(child);
      this.#exits.push(new Promise((resolve) => child.on('exit', resolve).on('error', resolve)));
      child.on('disconnect', () => this.#isClosing || onFailure(`${role}: the gateway to its server has exited.`));
      // Send the server's details as a message. On the command line, the password would be visible to other users.
      child.send(live.server);
      return new Promise<[string, number]>((resolve) => {
        child.on('message', (report: GatewayReport) => {
          if ('error' in report) return onFailure(`${role}: ${report.error}`);
          if (report.isPrivileged) this.caveats.push(describeRisk(role));
          resolve([role, report.port]);
        });
      });
    });
    this.ports = Promise.all(entries).then((ports) => Object.fromEntries(ports));
  }

  /** Waits until the databases are removed. */
  async close(): Promise<void> {
    this.#isClosing = true;
    for (const child of this.#children) if (child.connected) child.disconnect();
    await Promise.all(this.#exits);
  }
}

function describeRisk(role: string): string {
  return `The user in the "url" of ${role} may change the whole server. capcheck refuses the requests that it recognizes, but others, such as code built at run time, can reach other databases. Use a restricted user; see docs/how-to/running-database.md.`;
}
