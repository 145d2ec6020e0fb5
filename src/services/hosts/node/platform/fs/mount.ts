import { dirname } from 'node:path';
import { HOME } from '../../../../definition/nodes/node-implementation.ts';
import { File, type Inode, type InodeId } from '../../../files/inode.ts';
import type { Volume } from '../../../files/volume.ts';
import { currentProcess, type Hardware, type ProcessContext } from '../../process/context.ts';
import { findInode } from './lookup.ts';
import { NodeDisk } from './node-disk.ts';
import { DAY_MICROS, realFiles } from './real-files.ts';

const mounts = new WeakMap<Hardware['disk'], Mount>();

export function mountOf({ machine, options }: ProcessContext): Mount {
  if (!mounts.has(machine.disk)) mounts.set(machine.disk, new Mount(machine, options.cwd));
  return mounts.get(machine.disk)!.on(machine);
}

/** The file system of a host: its simulated disk, laid over a read-only view of the real one. */
export class Mount {
  readonly files: NodeDisk;
  /**
   * The access times that reads have set. They are kept in memory, so that disk faults do not treat a read as a write.
   */
  readonly readMicros: Map<InodeId, number> = new Map();
  /** The latest boot. */
  #machine: Hardware;
  #lastStamp = 0;
  #wasStampSeen = false;

  constructor(machine: Hardware, folder: string) {
    this.#machine = machine;
    this.files = new NodeDisk(machine, folder, {
      nowMicros: () => this.#stamp(),
      base: realFiles(() => this.#machine.noteLimit('node-system-files')),
    });
    const { logs } = machine;
    if (logs === undefined || logs.files.length === 0) return;
    this.files.logPaths = logs.files.map((name) => `${HOME}/${name}`);
    // Track log files by inode, so that we keep following a log after it is renamed.
    const names = new Map<Inode, string>();
    this.files.onChange = (written) => {
      if (written !== undefined && names.has(written.file)) logs.write(names.get(written.file)!, written.bytes);
      for (const name of logs.files) {
        const file = this.find(`${HOME}/${name}`);
        if (!(file instanceof File) || names.has(file)) continue;
        names.set(file, name);
        logs.write(name, file.bytes);
      }
    };
  }

  get volume(): Volume {
    return this.files.volume;
  }

  on(machine: Hardware): this {
    if (machine !== this.#machine) this.files.beginBoot();
    this.#machine = machine;
    return this;
  }

  /** The file or directory at an absolute path. */
  find(path: string): Inode | undefined {
    return findInode(this.volume, path);
  }

  /** Whether the host's view of an absolute path may differ from the real machine's. Reads no real files. */
  isChanged(path: string): boolean {
    if (!this.files.hasChanges) return false;
    for (let each = path; each !== dirname(each); each = dirname(each))
      if (this.volume.changedNames.has(each)) return true;
    return this.volume.wasWritten(path);
  }

  /** The times of an inode, for a program. */
  timesOf(inode: Inode): Record<'atime' | 'mtime' | 'ctime' | 'birthtime', number> {
    this.#wasStampSeen = true;
    const atime = this.readMicros.get(inode.id) ?? inode.accessedMicros;
    return { atime, mtime: inode.modifiedMicros, ctime: inode.changedMicros, birthtime: inode.createdMicros };
  }

  /** Updates the access time by the rules of `relatime`, the default of Linux. */
  markRead({ id, accessedMicros, modifiedMicros, changedMicros }: Inode): void {
    const now = this.#stamp();
    if ((this.readMicros.get(id) ?? accessedMicros) <= Math.max(modifiedMicros, changedMicros, now - DAY_MICROS))
      this.readMicros.set(id, now);
  }

  #nowMicros(): number {
    return (currentProcess() ?? this.#machine).wallClockMicros();
  }

  /**
   * Returns a file timestamp. As in Linux 6.13 and later, timestamps are coarse, but a change after a `stat` always
   * gets a newer timestamp.
   */
  #stamp(): number {
    const tick = 1000 * Math.floor(this.#nowMicros() / 1000);
    if (this.#lastStamp < tick || this.#lastStamp >= tick + 1000) this.#lastStamp = tick;
    else if (this.#wasStampSeen) this.#lastStamp++;
    this.#wasStampSeen = false;
    return this.#lastStamp;
  }
}
