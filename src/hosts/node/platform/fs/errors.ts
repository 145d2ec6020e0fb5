import { constants } from 'node:os';

const DESCRIPTIONS = {
  EBADF: 'bad file descriptor',
  EEXIST: 'file already exists',
  EINVAL: 'invalid argument',
  EISDIR: 'illegal operation on a directory',
  ENOENT: 'no such file or directory',
  ENOTDIR: 'not a directory',
  ENOTEMPTY: 'directory not empty',
} as const;

/** An error with the message and the fields of Node's. */
export function fileError(code: keyof typeof DESCRIPTIONS, syscall: string, path?: string): Error {
  const message = `${code}: ${DESCRIPTIONS[code]}, ${syscall}${path === undefined ? '' : ` '${path}'`}`;
  return Object.assign(new Error(message), { errno: -constants.errno[code], code, syscall, path });
}
