import { type Limit, unsupported } from './limit.ts';

/** The supervisor reports these by name, with `report_limit`. */
export const LINUX_LIMITS: Readonly<Record<string, Limit>> = {
  threads: {
    feature: 'threads',
    difference: 'they switch only at system calls, so a race between two plain memory accesses stays hidden',
  },
  'shared-memory': {
    feature: 'memory that several processes share',
    difference: 'they switch only at system calls, so a race between two plain memory accesses stays hidden',
  },
  'mapped-writes': {
    feature: 'mprotect to make a file mapping writable',
    difference: 'writes through the mapping survive a power loss, so a missing msync stays hidden',
  },
  'mapped-file-times': {
    feature: 'the status of a file that has a writable mapping',
    difference: "a write through the mapping may not update the file's timestamps until the next msync",
  },
  'real-files': {
    feature: 'files in a Maelstrom node',
    difference: 'their timestamps use the real clock, and a crash never loses their unsynced writes',
  },
  'read-only': {
    feature: 'a path outside its own disk for writing',
    difference: 'the call fails with EROFS; use $CAPCHECK_DATA, $HOME, /tmp or /var/lib',
    fails: true,
  },
  'cross-device': {
    feature: 'a rename or link between two mounts, or the rename of a real folder',
    difference: 'the call fails with EXDEV, as in a container',
    fails: true,
  },
  'cpu-timer': {
    feature: 'a CPU-time timer',
    difference: 'computing takes no time, so the timer does not measure it',
  },
  'cancel-on-set': {
    feature: 'TFD_TIMER_CANCEL_ON_SET',
    difference: 'a clock jump does not cancel the timer',
  },
  'memory-use': {
    feature: 'the memory statistics of a process',
    difference: 'each process appears to use 64 MiB',
  },
  'job-control': { feature: 'a signal that stops a process, such as SIGTSTP', difference: 'the process continues' },
  splice: {
    feature: 'splice with a socket, a device or its output',
    difference: 'the call fails with EINVAL, after which most runtimes copy the data themselves',
  },
  'proc-tables': {
    feature: 'an uncommon /proc file, such as the socket, lock or I/O tables',
    difference: 'the file is empty',
  },
  pseudoterminal: unsupported('a pseudoterminal'),
  sigstop: unsupported('the signal SIGSTOP'),
  'mq-open': unsupported('the system call mq_open'),
  ptrace: unsupported('the system call ptrace'),
  'linux-aio': unsupported('Linux AIO'),
  'rare-call': unsupported('adjtimex, vmsplice, tee or a rare futex operation'),
};
