import { dirname } from 'node:path';
import type { Inode, InodeId } from '../../../../simulation/files/inode.ts';
import { Volume } from '../../../../simulation/files/volume.ts';
import { currentProcess, type Hardware, type ProcessContext } from '../../process/context.ts';
import { Errno } from './errors.ts';
import { type Contents, noteLosses } from './file-events.ts';
import { locate } from './lookup.ts';
import { DAY_MICROS, realFiles } from './real-files.ts';

/** Linux writes dirty pages back after 30 seconds. */
const WRITE_BACK_MICROS = 30_000_000;

const mounts = new WeakMap<Hardware, Mount>();
const lastMounts = new WeakMap<Hardware['disk'], Mount>();

export function mountOf({ machine, options }: ProcessContext): Mount {
  if (!mounts.has(machine)) mounts.set(machine, new Mount(machine, options.cwd));
  return mounts.get(machine)!;
}

/** The file system of a machine's current boot: its simulated disk, laid over a read-only view of the real one. */
export class Mount {
  readonly volume: Volume;
  /** The paths that this boot or an earlier one has changed. */
  readonly changedPaths: Set<string>;
  /** The access times that reads have set. They are not on the disk, so that a read is no write to its faults. */
  readonly readMicros: Map<InodeId, number>;
  readonly #machine: Hardware;
  #lastContents: Contents = new Map();
  #lastStamp = 0;
  #wasStampSeen = false;
  #lastChangeMicros = 0;
  #hasChangedTwiceAtOnce = false;

  constructor(machine: Hardware, folder: string) {
    this.#machine = machine;
    this.volume = new Volume({
      disk: { read: (log) => machine.disk.read(log), append: (log, record) => this.#append(log, record) },
      nowMicros: () => this.#stamp(),
      base: realFiles(() => machine.noteLimit('node-system-files')),
    });
    const previous = lastMounts.get(machine.disk);
    lastMounts.set(machine.disk, this);
    this.changedPaths = previous?.changedPaths ?? new Set();
    this.readMicros = previous?.readMicros ?? new Map<InodeId, number>();
    // Also without a trace: reading a damaged log changes it, and a trace must not change the run.
    if (previous !== undefined) noteLosses(machine, previous.#lastContents, this.#contents(), folder);
    machine.onStop((reason) => {
      if (reason === 'end-of-run') return;
      this.#lastContents = this.#contents();
      if (this.#hasChangedTwiceAtOnce) machine.noteLimit('node-blocking-writes');
      if (reason === 'power-loss' && this.volume.unsynced.size > 0) machine.noteLimit('node-unsynced-files');
    });
  }

  /** The file or directory at an absolute path. */
  find(path: string): Inode | undefined {
    try {
      return locate(this.volume, '/', path, true).inode;
    } catch (error) {
      if (error instanceof Errno) return undefined;
      throw error;
    }
  }

  /** Whether the host may have something else at an absolute path than the real machine. It reads no real file. */
  isChanged(path: string): boolean {
    if (this.changedPaths.size === 0) return false;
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

  /** As since Linux 6.13, times are coarse, but a change after a `stat` always gets a new one. */
  #stamp(): number {
    const tick = 1000 * Math.floor(this.#nowMicros() / 1000);
    if (this.#lastStamp < tick || this.#lastStamp >= tick + 1000) this.#lastStamp = tick;
    else if (this.#wasStampSeen) this.#lastStamp++;
    this.#wasStampSeen = false;
    return this.#lastStamp;
  }

  #append(log: string, record: unknown): void {
    const { disk } = this.#machine;
    // Each event of a process has a time of its own.
    this.#hasChangedTwiceAtOnce ||= this.#lastChangeMicros === this.#nowMicros();
    this.#lastChangeMicros = this.#nowMicros();
    if (disk.fullListeners.size > 0) this.#machine.noteLimit('node-full-disk');
    disk.beginWriteBack(WRITE_BACK_MICROS);
    disk.append(log, record);
  }

  #contents(): Contents {
    return new Map([...this.changedPaths].map((path) => [path, this.find(path)]));
  }
}
