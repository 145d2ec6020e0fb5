import type { Inode } from '../../../files/inode.ts';
import type { ProcessContext } from '../../process/context.ts';
import { DescriptorCalls } from './descriptor-calls.ts';
import { NameCalls } from './name-calls.ts';
import { StepRunner } from './step-runner.ts';
import { type Steps, systemCall } from './steps.ts';

/** A simulated process's view of the file system, with the building blocks shared by several `fs` functions. */
export class FileSystem {
  readonly process: ProcessContext;
  readonly names: NameCalls;
  readonly descriptors: DescriptorCalls;
  readonly runner: StepRunner;

  constructor(process: ProcessContext) {
    this.process = process;
    this.names = new NameCalls(process);
    this.descriptors = new DescriptorCalls(process, this.names);
    this.runner = new StepRunner(process);
  }

  find(path: string, follows: boolean): Steps<Inode> {
    return systemCall(follows ? 'stat' : 'lstat', [path], () => this.names.find(path, follows));
  }

  list(path: string): Steps<[name: string, inode: Inode][]> {
    return systemCall('scandir', [path], () => this.names.list(this.names.directory(path)));
  }

  unlink(path: string): Steps {
    return systemCall('unlink', [path], () => this.names.unlink(path));
  }

  rmdir(path: string): Steps {
    return systemCall('rmdir', [path], () => this.names.rmdir(path));
  }

  open(path: string, flags: number, mode: number): Steps<number> {
    return systemCall('open', [path], () => this.descriptors.open(path, flags, mode));
  }

  close(fd: number): Steps {
    return systemCall('close', [], () => this.descriptors.close(fd));
  }

  read(fd: number, target: Buffer, position?: number): Steps<number> {
    return systemCall('read', [], () => this.descriptors.read(fd, target, position));
  }

  /**
   * Reads `buffers` only when the system call runs, so a program that reuses a buffer too early writes the wrong bytes.
   */
  write(fd: number, buffers: readonly Buffer[], position?: number): Steps<number> {
    return systemCall('write', [], () => this.descriptors.write(fd, Buffer.concat(buffers), position));
  }

  truncate(fd: number, size: number): Steps {
    return systemCall('ftruncate', [], () => this.descriptors.truncate(fd, size));
  }

  sync(fd: number, name = 'fsync'): Steps {
    return systemCall(name, [], () => this.descriptors.sync(fd));
  }

  /** Runs `use` with a file descriptor. If `file` is a path, opens the file first and closes it afterwards. */
  *using<T>(file: string | number, flags: number, mode: number, use: (fd: number) => Steps<T>): Steps<T> {
    if (typeof file === 'number') return yield* use(file);
    const fd = yield* this.open(file, flags, mode);
    try {
      return yield* use(fd);
    } finally {
      yield* this.close(fd);
    }
  }
}
