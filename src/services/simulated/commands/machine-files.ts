import { readFileSync } from 'node:fs';
import { cpus, release } from 'node:os';

/** Must match what the supervisor's `c/machine.c` reports. */
const PROCESSORS = [0, 1];
const MEMORY_BYTES = 8 * 2 ** 30;

const lines = (...texts: readonly string[]): string => texts.map((text) => `${text}\n`).join('');

/** Describes the properties of the real machine that supervised programs can still detect. */
export function describeMachine(): Readonly<Record<string, string>> {
  return { Linux: release(), 'the processor': cpus()[0]?.model ?? 'unknown' };
}

function describeProcessors(): string {
  const [first = ''] = readFileSync('/proc/cpuinfo', 'utf8').split('\n\n');
  const constant = first.match(/^(vendor_id|cpu family|model|stepping|cache size|flags).*/gm) ?? [];
  const describe = (id: number): string =>
    lines(`processor\t: ${id}`, ...constant, 'cpu MHz\t\t: 1000.000', 'physical id\t: 0', `core id\t\t: ${id}`, '');
  return PROCESSORS.map(describe).join('');
}

/**
 * Builds the host's /etc/passwd. Some runtimes, such as Java, read the home folder from that file instead of from
 * `HOME`.
 */
function describeUsers(home: string): string {
  const others = readFileSync('/etc/passwd', 'utf8').match(/^(?!nobody:).+/gm) ?? [];
  return lines(...others, `nobody:x:65534:65534:nobody:${home}:/bin/sh`);
}

/**
 * The files that describe a host's machine, keyed by path in the supervisor's host folder. The /proc and /sys files
 * show an idle machine. Programs see nothing else in those folders, except what `c/proc.c` provides.
 *
 * @param addresses the address of each host name
 */
export function machineFiles(
  name: string,
  addresses: ReadonlyMap<string, string>,
  home = '/nonexistent',
): Readonly<Record<string, string>> {
  const processors = lines(PROCESSORS.join('-'));
  const memory = ['MemTotal', 'MemFree', 'MemAvailable'].map((field) => `${field}: ${MEMORY_BYTES / 1024} kB`);
  const unused = ['Buffers', 'Cached', 'Active', 'Inactive', 'Shmem', 'SwapTotal', 'SwapFree'].map(
    (field) => `${field}: 0 kB`,
  );
  const mounts = lines('root / rootfs ro 0 0', 'disk /run tmpfs rw 0 0', 'disk /tmp tmpfs rw 0 0');
  return {
    hostname: lines(name),
    hosts: lines(
      '127.0.0.1 localhost',
      '::1 ip6-localhost',
      ...[...addresses].map(([host, address]) => `${address} ${host}`),
    ),
    'nsswitch.conf': lines(
      'hosts: files dns',
      ...['passwd', 'group', 'protocols', 'services'].map((kind) => `${kind}: files`),
    ),
    // The supervisor's `c/udp.c` answers at this address.
    'resolv.conf': lines('nameserver 192.0.2.53'),
    'proc/net/if_inet6': lines(`${'1'.padStart(32, '0')} 01 80 10 80       lo`),
    passwd: describeUsers(home),
    'proc/cpuinfo': describeProcessors(),
    'proc/meminfo': lines(...memory, ...unused),
    'proc/mounts': mounts,
    'proc/loadavg': lines('0.00 0.00 0.00 1/1 1'),
    'proc/cgroups': lines('#subsys_name\thierarchy\tnum_cgroups\tenabled'),
    'proc/swaps': lines('Filename\tType\tSize\tUsed\tPriority'),
    'proc/sys/fs/file-nr': lines('0\t0\t1048576'),
    'proc/sys/kernel/random/entropy_avail': lines('256'),
    // These describe the supervisor itself. Other processes show their real values.
    'proc/self/cmdline': 'capcheck\0',
    'proc/self/comm': lines('capcheck'),
    'proc/self/mounts': mounts,
    'proc/self/mountinfo': lines(
      '1 1 0:1 / / ro - rootfs root ro',
      '2 1 0:2 / /run rw - tmpfs disk rw',
      '3 1 0:2 / /tmp rw - tmpfs disk rw',
    ),
    'proc/self/cgroup': lines('0::/'),
    'proc/self/cpuset': lines('/'),
    'proc/self/coredump_filter': lines('00000033'),
    'proc/self/oom_score_adj': lines('0'),
    'proc/self/statm': lines('16384 16384 0 0 0 0 0'),
    'sys/devices/system/cpu/online': processors,
    'sys/devices/system/cpu/possible': processors,
    'sys/devices/system/cpu/present': processors,
  };
}
