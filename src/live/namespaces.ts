import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, readlinkSync } from 'node:fs';
import { hasProgram, rights, SEARCH_PATH } from './machine.ts';
import type { Link, Network } from './network.ts';
import { endWithThisProcess } from './server-process.ts';

const SUBNET = '10.77.0';
const CONTROL_HOST = 254;
/** Set in the environment of the process inside the namespaces. */
const INSIDE = 'CAPCHECK_LIVE_INSIDE';
const EXIT_OF_KILLED = 255;

/** The reason why network namespaces are not available; undefined if they are. */
export function whyNoNamespaces(): string | undefined {
  if (process.platform !== 'linux') return 'network namespaces require Linux';
  const missing = ['unshare', 'nsenter', 'ip', 'nft'].filter((program) => !hasProgram(program));
  if (missing.length > 0) return `${missing.join(', ')} ${missing.length === 1 ? 'is' : 'are'} not installed`;
  const tried = spawnSync('unshare', [...unshareFlags(), 'true'], { encoding: 'utf8' });
  return tried.status === 0 ? undefined : `not permitted on this machine: ${tried.stderr.trim()}`;
}

function unshareFlags(): readonly string[] {
  const user = rights() === 'root' ? [] : ['--user', '--map-root-user'];
  return [...user, '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
}

export function isInsideNamespaces(): boolean {
  return process.env[INSIDE] !== undefined;
}

/**
 * Runs this command again as the first process of new network, mount and process namespaces. When it or this process
 * ends for any reason, the kernel kills all processes inside, and removes mounts and interfaces.
 *
 * @param signal requests a graceful shutdown of the inner command
 * @returns its exit code
 */
export async function runInsideNamespaces(signal: AbortSignal): Promise<number> {
  const command = ['unshare', ...unshareFlags(), process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const [program = '', ...args] = [...endWithThisProcess(), ...command];
  const child = spawn(program, args, {
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
    env: { ...process.env, PATH: SEARCH_PATH, [INSIDE]: '1' },
  });
  signal.addEventListener('abort', () => child.send('stop'));
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('exit', (code) => resolve(code ?? EXIT_OF_KILLED));
  });
}

/** The signal of the outer command, inside the namespaces. */
export function signalFromOutside(): AbortSignal {
  const controller = new AbortController();
  process.on('message', () => controller.abort());
  process.channel?.unref();
  return controller.signal;
}

/**
 * A network namespace for each node, connected by a bridge. Cuts are packet filters at the receiver, so servers need no
 * configuration, and each direction can be cut separately. Clients run outside these namespaces and always reach every
 * node.
 */
export class NamespaceNetwork implements Network {
  readonly #addresses: ReadonlyMap<string, string>;
  /** A sleeping process for each namespace, which keeps it alive. */
  readonly #holders = new Map<string, ChildProcess>();

  constructor(nodes: readonly string[]) {
    this.#addresses = new Map(nodes.map((name, i) => [name, `${SUBNET}.${i + 1}`]));
    run('ip', 'link', 'set', 'lo', 'up');
    run('ip', 'link', 'add', 'br0', 'type', 'bridge');
    run('ip', 'addr', 'add', `${SUBNET}.${CONTROL_HOST}/24`, 'dev', 'br0');
    run('ip', 'link', 'set', 'br0', 'up');
    for (const [name, address] of this.#addresses) this.#join(name, address);
  }

  addressesOf(node: string): { readonly address: string; readonly bind: string } {
    const address = this.#addresses.get(node) ?? '';
    return { address, bind: address };
  }

  prefixOf(node: string): readonly string[] {
    return ['nsenter', '--target', String(this.#holders.get(node)?.pid), '--net', '--'];
  }

  adopt(): void {
    // Not needed: each packet has its sender's address.
  }

  cut(links: readonly Link[]): void {
    for (const node of this.#addresses.keys()) {
      const unheard = links.filter(([, to]) => to === node).map(([from]) => this.#addresses.get(from));
      const rules = unheard.length === 0 ? '' : `ip saddr { ${unheard.join(', ')} } drop;`;
      // One transaction replaces the old rules by the new ones.
      const table = `table inet cut {\nchain in {\ntype filter hook input priority 0;\n${rules}\n}\n}\n`;
      const [enter = '', ...flags] = this.prefixOf(node);
      execFileSync(enter, [...flags, 'nft', '-f', '-'], { input: `table inet cut\ndelete table inet cut\n${table}` });
    }
  }

  close(): void {
    for (const holder of this.#holders.values()) holder.kill('SIGKILL');
  }

  #join(name: string, address: string): void {
    const holder = spawn('unshare', ['--net', 'sleep', 'infinity'], { stdio: 'ignore' });
    this.#holders.set(name, holder);
    const own = readlinkSync('/proc/self/ns/net');
    const namespace = `/proc/${holder.pid}/ns/net`;
    while (!existsSync(namespace) || readlinkSync(namespace) === own) run('sleep', '0.001');
    const [enter = '', ...flags] = this.prefixOf(name);
    const inside = (...command: readonly string[]): void => run(enter, ...flags, ...command);
    const port = `port-${name}`;
    run('ip', 'link', 'add', port, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', String(holder.pid));
    run('ip', 'link', 'set', port, 'master', 'br0', 'up');
    inside('ip', 'link', 'set', 'lo', 'up');
    inside('ip', 'addr', 'add', `${address}/24`, 'dev', 'eth0');
    inside('ip', 'link', 'set', 'eth0', 'up');
  }
}

function run(command: string, ...args: readonly string[]): void {
  execFileSync(command, args, { stdio: ['ignore', 'ignore', 'inherit'] });
}
