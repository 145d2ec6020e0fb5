import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { describeLimit, LINUX_LIMITS } from '../../src/services/definition/limits.ts';
import { openSupervisorEngine } from '../../src/services/maelstrom/engines/supervisor-engine.ts';
import { requireHosts } from '../helpers/programs.ts';
import { SteppedProcess } from '../helpers/stepped-process.ts';
import { python, runHosts } from '../helpers/supervised-hosts.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3'));

const LIBC = 'import ctypes; libc = ctypes.CDLL(None)';
const mapping = (path: string): string =>
  `import mmap; fd = os.open('${path}', os.O_CREAT | os.O_RDWR); os.ftruncate(fd, 9); kept = mmap.mmap(fd, 9)`;

const TRIGGERS: Readonly<Record<string, string>> = {
  threads: 'import _thread; _thread.start_new_thread(int, ())',
  'shared-memory': 'import mmap; kept = mmap.mmap(-1, 9); os.fork()',
  'mapped-writes': `${LIBC}; libc.mmap.restype = ctypes.c_long; libc.mprotect(ctypes.c_long(libc.mmap(None, 9, 1, 1, os.open('file', os.O_CREAT | os.O_RDWR), None)), 9, 3)`,
  'mapped-file-times': `${mapping('/dev/shm/file')}; os.stat('/dev/shm/file')`,
  'read-only': "outcome(lambda: os.mkdir('/usr/new'))",
  'cross-device': "outcome(lambda: os.rename('real', 'new'))",
  'cpu-timer': 'signal.setitimer(signal.ITIMER_PROF, 99)',
  'cancel-on-set': `${LIBC}; libc.timerfd_settime(libc.timerfd_create(0, 0), 3, bytes(32), None)`,
  'memory-use': "open('/proc/self/statm')",
  'job-control': 'os.kill(os.getpid(), signal.SIGTSTP)',
  splice: 'outcome(lambda: os.splice(os.pipe()[0], 1, 1))',
  'proc-tables': "outcome(lambda: open('/proc/net/tcp'))",
  pseudoterminal: 'outcome(os.openpty)',
  sigstop: 'outcome(lambda: os.kill(os.getpid(), signal.SIGSTOP))',
  'mq-open': `${LIBC}; libc.syscall(240)`,
  ptrace: `${LIBC}; libc.ptrace(0, 0, 0, 0)`,
  'linux-aio': `${LIBC}; libc.syscall(206)`,
  'rare-call': `${LIBC}; libc.tee(0, 1, 1, 0)`,
};
const CAREFUL = `fd = os.open('file', os.O_CREAT | os.O_WRONLY); os.write(fd, bytes(9999)); os.fsync(fd); os.fsync(os.open('.', 0))`;

test('each limit gives a note to the host that reaches it, and to no other', async () => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'real'));
  const hosts = Object.entries({ ...TRIGGERS, careful: CAREFUL }).map(([name, code]) => [name, python(code)] as const);
  const { notes } = await runHosts(Object.fromEntries(hosts), {
    folder,
    script(simulation, until) {
      until(1);
      for (const node of simulation.nodes) simulation.losePower(node);
    },
  });
  const names = Object.keys(LINUX_LIMITS).filter((name) => name !== 'real-files');
  expect(notes).toEqual(names.sort().map((name) => describeLimit(name, [name])));
});

test('a Maelstrom node reports that its files are real', () => {
  const { process } = new SteppedProcess(openSupervisorEngine({ path: '/bin/sh', args: ['-c', 'echo > file'] }));
  expect(process.step({ monotonicMicros: 0, wallMicros: 0 }, '').limits).toEqual(['real-files']);
});
