import { chmodSync, closeSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { DataFile } from '../../hosts/files/damage.ts';
import { type Image, readImage } from '../../support/folder-image.ts';
import { type Change, isBytecode, readChanges } from './host-changes.ts';

const NOT_DATA = /\/\.cache\/|\/hsperfdata_|^\/var\/log\//;
const OWNER_MAY_WRITE = 0o200;

/**
 * The files that a host has written, except for caches.
 *
 * @param prepared the data folder before the first start. Its unchanged files are left out, since they include the configuration.
 */
export function readDataFiles(root: string, dataFolder: string, prepared: Image | undefined): readonly DataFile[] {
  const filesOf = ([path, image]: Change, before?: Image): readonly DataFile[] => {
    if (image === undefined || 'target' in image) return [];
    if ('entries' in image) {
      const earlier = before !== undefined && 'entries' in before ? before.entries : undefined;
      return [...image.entries].flatMap(([name, entry]) => filesOf([join(path, name), entry], earlier?.get(name)));
    }
    if (before !== undefined && 'bytes' in before && before.bytes.equals(image.bytes)) return [];
    const change = (action: (fd: number) => void): void => {
      chmodSync(root + path, image.mode | OWNER_MAY_WRITE);
      const fd = openSync(root + path, 'r+');
      action(fd);
      closeSync(fd);
      chmodSync(root + path, image.mode);
    };
    return [
      {
        path,
        bytes: image.bytes,
        overwrite: (offset, bytes) =>
          change((fd) => writeSync(fd, bytes, 0, Math.min(bytes.length, image.bytes.length - offset), offset)),
        resize: (size) => change((fd) => ftruncateSync(fd, size)),
      },
    ];
  };
  const written = readChanges(root, (path) => !isBytecode([path]) && !NOT_DATA.test(path));
  return [
    ...filesOf([dataFolder, readImage(root + dataFolder)], prepared),
    ...written.flatMap((change) => filesOf(change)),
  ];
}
