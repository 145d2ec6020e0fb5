// Searches for a seed with which the model leaves the files that ext4 has left. It drives the disk of a Node host without a
// process, since a rare state takes thousands of attempts.
import type { ByteRange } from '../../../src/services/hosts/files/file-changes.ts';
import { Directory, type File, type Inode } from '../../../src/services/hosts/files/inode.ts';
import type { Volume, VolumeBase } from '../../../src/services/hosts/files/volume.ts';
import { locatePath, type Location } from '../../../src/services/hosts/node/platform/fs/lookup.ts';
import { NodeDisk } from '../../../src/services/hosts/node/platform/fs/node-disk.ts';
import { type FileSystemName, SECTOR_BYTES } from '../../../src/simulation/disk-files.ts';
import { Host } from '../../../src/simulation/host.ts';
import { Simulation } from '../../../src/simulation/simulation.ts';
import { zonePlace } from '../../../src/simulation/topology.ts';
import { isEvent, type Observed } from './programs.ts';

const MAX_ATTEMPTS = 20_000;
const DESCRIPTOR = 3;
const EMPTY: VolumeBase = {
  join: (folder, name) => folder + name,
  find: (path) => (path === '/' ? new Directory(path, 0o755, 0) : undefined),
  list: () => [],
};

/** Given the names, the model decides on each file by itself. So each may have its real contents in another attempt. */
export function canLeave({ steps, ending, state }: Observed, fileSystem: FileSystemName): boolean {
  const effective = steps.filter(
    ({ call, result }) => !isEvent(call) && /^$|short|EIO|(write|dsync|allocate): ENOSPC/.test(result),
  );
  const real = state.split(' ');
  const foundByNames = new Map<string, Set<number>>();
  for (let seed = 0; seed < MAX_ATTEMPTS; seed++) {
    const simulation = new Simulation(seed);
    const node = simulation.addNode('db', zonePlace(0), 'server', () => ({ start() {}, receive() {} }));
    const { disk } = node;
    disk.fileSystem = fileSystem;
    const files = new NodeDisk({ disk, host: new Host(simulation, node) }, '/', { base: EMPTY, nowMicros: () => 0 });
    for (const step of effective) {
      if (step.result.endsWith('EIO')) disk.syncErrors.add(() => true);
      perform(files, step);
      disk.syncErrors.clear();
    }
    if (ending === 'reboot') files.evictFailedPages();
    else files.losePower(seed);
    const { volume } = files;
    const entries = show(volume, volume.root, contentsOf).split(' ');
    if (entries.length !== real.length) continue;
    const names = show(volume, volume.root, ({ id }) => String(id));
    const found = foundByNames.get(names) ?? new Set();
    for (const [i, entry] of entries.entries()) if (entry === real[i]) found.add(i);
    if (found.size === real.length) return true;
    foundByNames.set(names, found);
  }
  return false;
}

/** Makes the change that a call has made on ext4. */
function perform(files: NodeDisk, { call, result, size }: Observed['steps'][number]): void {
  const { volume } = files;
  const [name, path = '', first = '', second = ''] = call.split(' ');
  const place = locatePath(volume, '/', path, false);
  const file = (place.inode ?? create(files, place, name === 'mkdir' ? 'directory' : 'file')) as File;
  const [from, length] = [SECTOR_BYTES * Number(first), SECTOR_BYTES * Number(second)];
  const sync = (range?: ByteRange): void => void files.finishSync(files.sync(path, file, DESCRIPTOR, range));
  if (name === 'sync') sync();
  else if (name === 'truncate' || name === 'allocate') files.truncate(path, file, size);
  else if (name === 'punch' && from < file.size)
    files.write(path, file, DESCRIPTOR, from, Buffer.alloc(Math.min(length, file.size - from)));
  else if ((name === 'write' || name === 'dsync') && !result.endsWith('ENOSPC')) {
    const sectors = Number(/short write: (\d+)/.exec(result)?.[1] ?? second.length);
    // The error of a synchronous write hides that it was short.
    const to =
      from +
      files.write(path, file, DESCRIPTOR, from, Buffer.alloc(Math.min(SECTOR_BYTES * sectors, size - from), second));
    if (name === 'dsync') sync({ from, to });
  } else if (name === 'unlink' || name === 'rmdir') {
    volume.remove(place);
    files.recordMove(file, place, undefined);
  } else if (name === 'rename' || name === 'link') {
    const target = locatePath(volume, '/', first, false);
    if (target.inode === file) return;
    if (name === 'link') volume.link(target, file);
    else volume.rename(place, target);
    files.recordMove(file, name === 'link' ? undefined : place, target);
  }
}

function create(files: NodeDisk, place: Location, kind: 'file' | 'directory'): Inode {
  const inode = files.volume.create(place, { kind, mode: 0o755 });
  files.recordMove(inode, undefined, place);
  return inode;
}

/** The format of test/helpers/file-scripts.ts. */
function show(volume: Volume, parent: Inode, showFile: (file: File) => string): string {
  if (!(parent instanceof Directory)) return showFile(parent as File);
  return `(${volume
    .list(parent)
    .map((name) => `${name}=${show(volume, volume.find({ parent, name })!, showFile)}`)
    .join(' ')})`;
}

function contentsOf({ bytes }: File): string {
  const text = bytes.toString('latin1');
  return text
    .replaceAll(/.{1,512}/gs, (sector) => (sector === sector[0]!.repeat(SECTOR_BYTES) ? sector[0]! : '?'))
    .replaceAll('\0', '0');
}
