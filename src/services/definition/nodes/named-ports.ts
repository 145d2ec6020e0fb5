// A command may open the port that the test uses some time after its first one. Used by both runners.
import { readFileSync } from 'node:fs';
import { hostsOf, isSupervised, type Test } from '../tests/test.ts';
import { POLL_MILLIS } from './role-life.ts';

/** A named port may never open, for example if it belongs to another variant. So an idle host gets only this long. */
const MAX_IDLE_MILLIS = 10_000;

/** By host. */
export type NamedPorts = ReadonlyMap<string, readonly number[]>;

/** The text in which a test mentions addresses: its file, and the settings of its nodes. */
export function textOfTest({ file, nodes }: Test): string {
  return readFileSync(file, 'utf8') + JSON.stringify(Object.values(nodes).map((node) => node.configuration));
}

/** The ports that the test mentions for the role of each `command()` host, as in `api:8000` or `${pick('api')}:8000`. */
export function namedPortsOf(test: Test): NamedPorts {
  const roles = Object.entries(test.nodes).filter(([, node]) => isSupervised(node) && node.isStore !== true);
  const text = roles.length === 0 ? '' : textOfTest(test);
  const portsOf = (role: string): readonly number[] => {
    const names = [role, ...hostsOf(test, role)].join('|');
    const address = new RegExp(String.raw`(?<![\w.-])(?:${names})(?:\\?["']\)\})?:(\d{2,5})\b`, 'g');
    return [...new Set([...text.matchAll(address)].map(([, port]) => Number(port)))];
  };
  return new Map(roles.flatMap(([role]) => hostsOf(test, role).map((host) => [host, portsOf(role)])));
}

/** Decides how long to wait for the named ports of hosts that already listen on some port. */
export class PortWait {
  readonly #expected: Map<string, readonly number[]>;
  readonly #idleMillis = new Map<string, number>();

  constructor(named: NamedPorts) {
    this.#expected = new Map(named);
  }

  /** A host's named ports, except for those that it failed to open at an earlier start. */
  expectedOf(host: string): readonly number[] {
    return this.#expected.get(host) ?? [];
  }

  /** Call this every `POLL_MILLIS` with the expected ports that are open. Returns undefined if the wait is over. */
  whyNotReady(host: string, open: readonly number[], isIdle: () => boolean): string | undefined {
    const closed = this.expectedOf(host).find((port) => !open.includes(port));
    const millis = this.#idleMillis.get(host) ?? 0;
    if (closed !== undefined && millis < MAX_IDLE_MILLIS) {
      if (isIdle()) this.#idleMillis.set(host, millis + POLL_MILLIS);
      return `it is not listening on port ${closed}, which the test names; if that is expected, set "ready"`;
    }
    this.#idleMillis.delete(host);
    this.#expected.set(host, open);
    return undefined;
  }
}
