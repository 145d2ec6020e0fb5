import realFs from 'node:fs';
import { sep } from 'node:path';
import { Volume } from '../../../../simulation/volume.ts';
import type { Hardware, ProcessContext } from '../../process/context.ts';
import { type Contents, contentsOf, noteLosses } from './file-events.ts';

/** Linux writes dirty pages back after 30 seconds. */
const WRITE_BACK_MICROS = 30_000_000;
/** Real folders that describe the real machine. */
const HIDDEN = /^\/(proc|sys|dev)(\/|$)/;

const volumes = new WeakMap<Hardware, Volume>();
const lastSeen = new WeakMap<Hardware['disk'], Contents>();

/** The file system of a machine's current boot: its simulated disk, laid over a read-only view of the real one. */
export function volumeOf({ machine, options }: ProcessContext): Volume {
  const known = volumes.get(machine);
  if (known !== undefined) return known;
  const volume = mount(machine);
  volumes.set(machine, volume);
  // Also without a trace: reading a damaged log changes it, and a trace must not change the run.
  noteLosses(machine, lastSeen.get(machine.disk) ?? new Map(), volume, options.cwd);
  machine.onStop((reason) => reason !== 'end-of-run' && lastSeen.set(machine.disk, contentsOf(volume)));
  return volume;
}

/** The status of a real file or directory, unless the simulated disk hides it. */
export function realStats(volume: Volume, path: string): realFs.Stats | undefined {
  return volume.isChanged(path) || !isVisible(path) ? undefined : realFs.statSync(path);
}

function isVisible(path: string): boolean {
  return !HIDDEN.test(path) && realFs.existsSync(path);
}

function mount(machine: Hardware): Volume {
  const { disk } = machine;
  return new Volume({
    disk: {
      read: (log) => disk.read(log),
      append(log, record) {
        disk.beginWriteBack(WRITE_BACK_MICROS);
        disk.append(log, record);
      },
    },
    nowMs: () => Math.floor(machine.wallClockMicros() / 1000),
    separator: sep,
    base: {
      find(path) {
        if (!isVisible(path)) return undefined;
        return realFs.statSync(path).isDirectory() ? 'directory' : 'real-file';
      },
      list: (directory) => (isVisible(directory) ? realFs.readdirSync(directory) : []),
      copy(path, file) {
        file.write(0, realFs.readFileSync(path));
        // The real contents were durable before.
        disk.syncNow(file.log);
      },
    },
  });
}
