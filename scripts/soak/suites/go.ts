import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cacheFolder } from '../../../src/support/build-cache.ts';
import { programModule } from './program-module.ts';
import type { Result, Results, Suite } from './suite.ts';

const FLAGS = ['-test.short', '-test.v', '-test.parallel=1'];

/** A test counts once, however many subtests it has. */
export const go: Suite = {
  name: 'go',
  modules: ['os', 'net', 'time', 'sync'],
  open(module, installation) {
    const tool = installation === undefined ? 'go' : resolve(installation, 'bin/go');
    const [root = '', version = ''] = execFileSync(tool, ['env', 'GOROOT', 'GOVERSION']).toString().split('\n');
    const program = join(cacheFolder(), 'suites', version, `${module}.test`);
    if (!existsSync(program)) execFileSync(tool, ['test', '-c', '-o', program, module]);
    const folder = join(root, 'src', module);
    return programModule({
      version: [version, ...FLAGS].join(' '),
      list: () =>
        execFileSync(program, ['-test.list=^Test'], { cwd: folder })
          .toString()
          .match(/^Test\w*$/gm) ?? [],
      programFor: (tests) => ({ argv: [program, ...FLAGS, `-test.run=^(${tests.join('|')})$`], folder }),
      parse,
    });
  },
};

function parse(output: string): { results: Results; last: string | undefined } {
  const results = new Map<string, Result>();
  const logs = new Map<string | undefined, string>();
  let last: string | undefined;
  for (const line of output.split('\n')) {
    last = /^=== (?:RUN|CONT|NAME) +(\w+)/.exec(line)?.[1] ?? last;
    const [, state, test] = /^--- (PASS|FAIL|SKIP): (\w+) /.exec(line) ?? [];
    if (test !== undefined)
      results.set(test, { state: state!.toLowerCase() as Result['state'], details: logs.get(test) ?? '' });
    else if (!/^\s*(===|---) /.test(line)) logs.set(last, `${logs.get(last) ?? ''}${line.trim()}\n`);
  }
  return { results, last };
}
