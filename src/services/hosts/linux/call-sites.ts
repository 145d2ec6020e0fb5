// Puts the place at which a thread has stopped into words.
import { basename } from 'node:path';
import { demangle, symbolAt } from './symbols.ts';

/** The calls at which servers usually stop, by their numbers on x86-64. */
const CALL_NAMES: Readonly<Record<number, string>> = {
  [-1]: 'clock',
  0: 'read',
  1: 'write',
  3: 'close',
  7: 'poll',
  17: 'pread',
  18: 'pwrite',
  20: 'writev',
  21: 'access',
  24: 'sched_yield',
  35: 'nanosleep',
  42: 'connect',
  43: 'accept',
  44: 'sendto',
  45: 'recvfrom',
  46: 'sendmsg',
  47: 'recvmsg',
  48: 'shutdown',
  51: 'getsockname',
  60: 'exit',
  74: 'fsync',
  75: 'fdatasync',
  82: 'rename',
  202: 'futex',
  230: 'clock_nanosleep',
  232: 'epoll_wait',
  257: 'openat',
  262: 'fstatat',
  281: 'epoll_pwait',
  288: 'accept4',
  332: 'statx',
};
/** The parts of the libraries of Rust, C++ and Go through which programs make system calls. */
const STANDARD_LIBRARY =
  /^<?&?(std|core|alloc)::|^(bufio|context|crypto|encoding|fmt|internal|io|log|net|os|runtime|sync|syscall|time)[./]/;
const CALL_WRAPPER = /syscall|nanotime|futex/i;

export function nameOfCall(call: number): string {
  return CALL_NAMES[call] ?? `system call ${call}`;
}

/**
 * Names the callers of a `stall` report, and picks the nearest one that is not in a standard library.
 *
 * @param root the host's root folder
 * @param reported the hexadecimal address and the file of each caller
 */
export function describeCallers(
  root: string,
  reported: readonly string[],
): { readonly callers: readonly string[]; readonly function: string | undefined } {
  const callers = Array.from({ length: reported.length / 2 }, (_, i) => {
    const [address, file] = reported.slice(2 * i);
    const symbol = symbolAt(root, file!, Number.parseInt(address!, 16));
    return symbol === undefined ? `${basename(file!)}+0x${address}` : demangle(symbol);
  });
  const own = callers.find((name) => !STANDARD_LIBRARY.test(name));
  return { callers, function: own ?? callers.find((name) => !CALL_WRAPPER.test(name)) };
}
