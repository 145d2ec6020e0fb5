import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { programModule } from './program-module.ts';
import type { Result, Suite } from './suite.ts';

const DRIVER = resolve('scripts/soak/suites/cpython.py');
const DESCRIBE = `import importlib.util, sys
if not importlib.util.find_spec('test.test_os'): sys.exit('This Python lacks its tests; Debian has them in libpython3.N-testsuite.')
print(sys.executable, sys.version, sep='\\n')`;

const MODULES = {
  sockets: 'socket socketserver select selectors poll epoll httpservers',
  files: 'os posix fcntl mmap shutil fileio file file_eintr tempfile pathlib glob stat',
  time: 'time sched resource',
  threads: 'thread threading threading_local threadedtempfile queue',
  signals: 'signal threadsignals',
  subprocesses: 'subprocess popen fork1 wait3 wait4',
};
/** Those that use the operating system. Most others use a mock of the event loop. */
const ASYNCIO = 'streams sock_lowlevel events unix_events subprocess sendfile server timeouts waitfor threads';

const linesOf = (program: string, ...args: readonly string[]): readonly string[] =>
  execFileSync(program, args, { encoding: 'utf8' }).trimEnd().split('\n');

export const cpython: Suite = {
  name: 'cpython',
  modules: [
    ...Object.values(MODULES).flatMap((names) => names.split(' ').map((name) => `test_${name}`)),
    ...ASYNCIO.split(' ').map((name) => `test_asyncio.test_${name}`),
  ],
  open(module, folder) {
    const launcher = folder === undefined ? 'python3' : resolve(folder, 'bin/python3');
    const [python = '', version] = linesOf(launcher, '-c', DESCRIBE);
    return programModule({
      version: `${python} ${version} ${readFileSync(DRIVER, 'utf8')}`,
      list: () => linesOf(python, DRIVER, module),
      programFor: (tests) => ({ argv: [python, DRIVER, module, ...tests], folder: dirname(DRIVER) }),
      parse(output) {
        const reports = [...output.matchAll(/^REPORT (\{.*\})$/gm)].map(
          ([, json]) => JSON.parse(json!) as { test: string; result?: Result },
        );
        const results = new Map(reports.flatMap(({ test, result }) => (result ? [[test, result] as const] : [])));
        return { results, last: reports.at(-1)?.test };
      },
    });
  },
};
