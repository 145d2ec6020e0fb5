import { closeSync, openSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const NAMESPACES: readonly string[] = ['net', 'mnt', 'pid', 'user'];
/** The kernel releases mounts and loop devices shortly after the last process exits. */
const WAIT_TIMEOUT_MILLIS = 60_000;

/** The resources that a run uses: processes, namespaces, mounts, loop devices, and files in its working directory. */
export class Footprint {
  readonly #folder: string;
  readonly #before: ReadonlySet<string>;
  readonly #ours: ReadonlySet<string> = new Set(namespacesOf('self'));
  /** Namespaces in which a process of the run was seen. */
  readonly #namespaces = new Set<string>();
  /** They are kept open, since the kernel would give their numbers to the namespaces of concurrent runs. */
  readonly #descriptors: number[] = [];
  /** Loop devices that were mounted in those, each with the number that changes when the device is released. */
  readonly #loops = new Map<string, string>();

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
        for (const kind of NAMESPACES) this.#pin(`/proc/${pid}/ns/${kind}`);
        for (const [, loop = ''] of textOf(`/proc/${pid}/mountinfo`).matchAll(/ \/dev\/(loop\d+) /g))
          if (!textOf('/proc/self/mountinfo').includes(` /dev/${loop} `)) this.#loops.set(loop, attachmentOf(loop));
      }
    }
    return [...found].map((pid) => `process ${pid}: ${textOf(`/proc/${pid}/cmdline`).replaceAll('\0', ' ')}`);
  }

  /** The resources that remain once the kernel has had time to release them. */
  async remains(): Promise<readonly string[]> {
    const processes = await untilEmpty(() => this.processes());
    for (const descriptor of this.#descriptors.splice(0)) closeSync(descriptor);
    const others = await untilEmpty(() => [
      ...[...this.#things()].filter((thing) => !this.#before.has(thing)),
      ...[...this.#loops].flatMap(([name, seen]) => (seen !== '' && attachmentOf(name) === seen ? [name] : [])),
    ]);
    return [...processes, ...others];
  }

  #pin(path: string): void {
    if (this.#ours.has(linkOf(path)) || this.#namespaces.has(linkOf(path))) return;
    try {
      this.#descriptors.push(openSync(path, 'r'));
      const namespace = linkOf(`/proc/self/fd/${this.#descriptors.at(-1)}`);
      if (!this.#ours.has(namespace)) this.#namespaces.add(namespace);
    } catch {
      // The process has exited.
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

async function untilEmpty(find: () => readonly string[]): Promise<readonly string[]> {
  const end = Date.now() + WAIT_TIMEOUT_MILLIS;
  for (;;) {
    const found = find();
    if (found.length === 0 || Date.now() > end) return found;
    await sleep(50);
  }
}

/** Identifies the current use of a loop device; empty if it is free. */
function attachmentOf(loop: string): string {
  const file = textOf(`/sys/block/${loop}/loop/backing_file`);
  return file === '' ? '' : file + textOf(`/sys/block/${loop}/diskseq`);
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
