// The functions of `fs` that get and set attributes.
import realFs from 'node:fs';
import { relative } from 'node:path';
import { hashText } from '../../../../../../simulation/hash.ts';
import { type Attributes, Directory, File, type Inode, SymbolicLink } from '../../../../files/inode.ts';
import type { ProcessContext } from '../../../process/context.ts';
import { integerOf } from '../../node-errors.ts';
import { descriptorOf, fileTimeMicros, modeOf, type Options, pathOf } from '../arguments.ts';
import type { FileSystem } from '../file-system.ts';
import { mountOf } from '../mount.ts';
import { type FileOperations, ignoring, type Steps, systemCall } from '../steps.ts';
import type { Form } from './contents.ts';

const { S_IFCHR, S_IFDIR, S_IFLNK, S_IFREG } = realFs.constants;
const BLOCK_BYTES = 4096;
/** An ext4 of 64 GiB that is half full. */
const SPACE = {
  type: 0xef53,
  bsize: BLOCK_BYTES,
  blocks: 2 ** 24,
  bfree: 2 ** 23,
  bavail: 2 ** 23,
  files: 2 ** 22,
  ffree: 2 ** 21,
};
/** Node doesn't export this class. */
const BIGINT_STATS = Object.getPrototypeOf(realFs.statSync(process.execPath, { bigint: true })) as object;

function shapeOf(inode: Inode): { type: number; size: number; nlink: number } {
  const nlink = inode.links;
  if (inode instanceof File) return { type: S_IFREG, size: inode.size, nlink };
  if (inode instanceof SymbolicLink) return { type: S_IFLNK, size: Buffer.byteLength(inode.target), nlink };
  if (!(inode instanceof Directory)) return { type: S_IFCHR, size: 0, nlink };
  // A directory from the real file system reports one link. As in overlayfs, that means an unknown number of
  // subdirectories.
  const dots =
    typeof inode.id === 'string'
      ? 0
      : 1 + [...inode.entries.values()].filter((each) => each instanceof Directory).length;
  return { type: S_IFDIR, size: BLOCK_BYTES, nlink: nlink && nlink + dots };
}

function numbersOf(fields: Readonly<Record<string, number>>, isBig: boolean): Record<string, unknown> {
  return isBig
    ? Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, BigInt(value)]))
    : { ...fields };
}

function statsOf(process: ProcessContext, inode: Inode, isBig: boolean): object {
  const { id, mode, uid, gid } = inode;
  const { type, size, nlink } = shapeOf(inode);
  const ino = typeof id === 'number' ? id : 2 ** 32 + (hashText(relative(process.options.cwd, id)) >>> 0);
  const blocks = type === S_IFLNK ? 0 : (Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES) / 512;
  const stats = numbersOf(
    { dev: 1, mode: type | mode, nlink, uid, gid, rdev: 0, blksize: BLOCK_BYTES, ino, size, blocks },
    isBig,
  );
  for (const [name, micros] of Object.entries(mountOf(process).timesOf(inode))) {
    stats[`${name}Ms`] = isBig ? BigInt(micros) / 1000n : micros / 1000;
    if (isBig) stats[`${name}Ns`] = BigInt(micros) * 1000n;
    stats[name] = new Date(Math.round(Number(stats[`${name}Ms`])));
    // Node's getter reads a private field.
    const get = (): Temporal.Instant => new Temporal.Instant(BigInt(micros) * 1000n);
    Object.defineProperty(stats, `${name}Instant`, { get, configurable: true });
  }
  return Object.setPrototypeOf(stats, isBig ? BIGINT_STATS : realFs.Stats.prototype) as object;
}

/** Parses `chown` arguments. An id of -1 means unchanged. */
function ownerOf(uid: unknown, gid: unknown): Attributes {
  return Object.fromEntries(
    Object.entries({ uid, gid }).filter(([name, id]) => integerOf(name, id, -1, 2 ** 32 - 1) >= 0),
  );
}

const optionOf = (options: unknown, name: string): unknown => (options as Options | undefined)?.[name];

export function attributeOperations({ process, names, descriptors }: FileSystem, form: Form): FileOperations {
  /** Builds one family of functions: `stat` and friends for paths, `lstat` for links, or `fstat` for descriptors. */
  function family(prefix: '' | 'l' | 'f'): FileOperations {
    function withInode(name: string, given: unknown, use: (inode: Inode) => unknown): Steps<unknown> {
      const file = prefix === 'f' ? descriptorOf(given) : pathOf(given);
      return typeof file === 'number'
        ? systemCall(prefix + name, [], () => use(descriptors.inodeOf(file)))
        : systemCall(prefix + name, [file], () => use(names.find(file, prefix === '')));
    }
    const set = (name: string, file: unknown, attributes: Attributes): Steps<unknown> =>
      withInode(name, file, (inode) => names.setAttributes(inode, attributes));
    return {
      [`${prefix}stat`](file, options) {
        const steps = withInode('stat', file, (inode) => statsOf(process, inode, optionOf(options, 'bigint') === true));
        const mayBeMissing = (form === 'blocking' || prefix === '') && optionOf(options, 'throwIfNoEntry') === false;
        return mayBeMissing ? ignoring(['ENOENT', 'ENOTDIR'], steps) : steps;
      },
      [`${prefix}chown`]: (file, uid, gid) => set('chown', file, ownerOf(uid, gid)),
      [`${prefix}utimes`]: (file, atime, mtime) =>
        set('utime', file, { accessedMicros: fileTimeMicros(atime), modifiedMicros: fileTimeMicros(mtime) }),
      ...(prefix !== 'l' && {
        [`${prefix}chmod`]: (file, mode) => set('chmod', file, { mode: modeOf(mode) & 0o7777 }),
      }),
    };
  }
  return {
    ...family(''),
    ...family('l'),
    ...family('f'),
    access(given, mode) {
      const path = pathOf(given);
      const wanted = integerOf('mode', mode ?? 0, 0, 7);
      return systemCall('access', [path], () => names.access(path, wanted));
    },
    *statfs(given, options) {
      const path = pathOf(given);
      yield* systemCall('statfs', [path], () => names.find(path));
      process.machine.noteLimit('node-disk-space');
      const { freePages } = process.machine.disk;
      const space = freePages === undefined ? SPACE : { ...SPACE, bfree: freePages, bavail: freePages };
      return numbersOf(space, optionOf(options, 'bigint') === true);
    },
  };
}
