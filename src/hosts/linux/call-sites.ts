// Puts the place at which a thread has stopped into words.
import { basename } from 'node:path';
import { functionAt } from './symbols.ts';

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
  74: 'fsync',
  75: 'fdatasync',
  82: 'rename',
  202: 'futex',
  230: 'clock_nanosleep',
  232: 'epoll_wait',
  257: 'openat',
  281: 'epoll_pwait',
  288: 'accept4',
};
/** Rust, C++ and Go. Only Go's standard packages and `main` have no dot in the first part of their paths. */
const STANDARD_LIBRARY = /^<?&?(std|core|alloc)::|^(?!main\.)[a-z]+(\/[\w/]+)?\.[\w(*).[\]]+$/;
/** The suffixes that GCC gives to copies and parts of a function. */
const CLONE_SUFFIX = /(\.(part|isra|constprop|cold|lto_priv|llvm)(\.\d+)?)+$/;
const RUST_ESCAPES: Readonly<Record<string, string>> = { LT: '<', GT: '>', RF: '&', BP: '*', LP: '(', RP: ')', C: ',' };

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
    const symbol = functionAt(root, file!, Number.parseInt(address!, 16));
    return symbol === undefined ? `${basename(file!)}+0x${address}` : demangle(symbol.replace(CLONE_SUFFIX, ''));
  });
  return { callers, function: callers.find((name) => !STANDARD_LIBRARY.test(name)) ?? callers[0] };
}

/** Decodes the path of a C++ or Rust function, up to its first template argument. Other names are kept. */
function demangle(symbol: string): string {
  const [prefix, standard] = /^_ZN?[KL]?(St)?/.exec(symbol) ?? [];
  if (prefix === undefined) return symbol;
  const parts = standard === undefined ? [] : ['std'];
  let rest = symbol.slice(prefix.length);
  for (let digits; (digits = /^\d+/.exec(rest)?.[0]) !== undefined;) {
    const end = digits.length + Number(digits);
    parts.push(rest.slice(digits.length, end));
    rest = rest.slice(end);
    // Only a nested name has several parts. What follows another is its parameters.
    if (!prefix.startsWith('_ZN')) break;
  }
  const path = parts.filter((part) => !/^h[\da-f]{16}$/.test(part)).map(unescapeRust);
  return path.length === 0 ? symbol : path.join('::');
}

function unescapeRust(part: string): string {
  return part
    .replace(/^_\$/, '$')
    .replaceAll('..', '::')
    .replace(/\$u([\da-f]{2})\$/g, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 16)))
    .replace(/\$([A-Z]+)\$/g, (escape, name: string) => RUST_ESCAPES[name] ?? escape);
}
