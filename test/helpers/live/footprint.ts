import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const NAMESPACES: readonly string[] = ['net', 'mnt', 'pid', 'user'];
/** The kernel releases mounts and loop devices shortly after the last process exits. */
const WAIT_TIMEOUT_MILLIS = 10_000;

/** The resources that a run uses: processes, namespaces, mounts, loop devices, and files in its working directory. */
export class Footprint {
  readonly #folder: string;
  readonly #before: ReadonlySet<string>;
  readonly #ours: ReadonlySet<string> = new Set(namespacesOf('self'));
  /** Namespaces in which a process of the run was seen. */
  readonly #namespaces = new Set<string>();
  /** Loop devices that were mounted in those. */
  readonly #loops = new Set<string>();

  /** @param folder the run's private working directory, also used for its temporary files */
  constructor(folder: string) {
    this.#folder = folder;
    this.#before = this.#things();
  }

  get namespaces(): ReadonlySet<string> {
    return this.#namespaces;
  }

  /** Processes that work in the folder, and all that share a namespace with one of them; some hide name and environment. */
  processes(): readonly string[] {
    const found = new Set<string>();
    for (let known = -1; known < found.size;) {
      known = found.size;
      for (const pid of readdirSync('/proc')) {
        const own = namespacesOf(pid);
        if (!linkOf(`/proc/${pid}/cwd`).startsWith(this.#folder) && !own.some((one) => this.#namespaces.has(one)))
          continue;
        found.add(pid);
        for (const namespace of own) if (!this.#ours.has(namespace)) this.#namespaces.add(namespace);
        for (const [, loop = ''] of textOf(`/proc/${pid}/mountinfo`).matchAll(/ \/dev\/(loop\d+) /g))
          this.#loops.add(loop);
      }
    }
    return [...found].map((pid) => `process ${pid}: ${textOf(`/proc/${pid}/cmdline`).replaceAll('\0', ' ')}`);
  }

  /** The resources that remain once the kernel has had time to release them. */
  async remains(): Promise<readonly string[]> {
    const end = Date.now() + WAIT_TIMEOUT_MILLIS;
    for (;;) {
      const things = [...this.#things()].filter((thing) => !this.#before.has(thing));
      const loops = [...this.#loops].filter((name) => existsSync(`/sys/block/${name}/loop`));
      const found = [...this.processes(), ...things, ...loops];
      if (found.length === 0 || Date.now() > end) return found;
      await sleep(50);
    }
  }

  /** Mounts (those that keep a namespace alive among them), and folders for data. */
  #things(): ReadonlySet<string> {
    return new Set([
      ...textOf('/proc/self/mountinfo').split('\n'),
      ...readdirSync(this.#folder).filter((name) => name.startsWith('capcheck-live-')),
    ]);
  }
}

function namespacesOf(pid: string): readonly string[] {
  return NAMESPACES.map((kind) => linkOf(`/proc/${pid}/ns/${kind}`)).filter((namespace) => namespace !== '');
}

/** A link's target; nothing if it is gone or belongs to another user. */
function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}

/** A file's text; nothing for one that is gone. */
function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
